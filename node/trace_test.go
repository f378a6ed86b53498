package node

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	collector "go.opentelemetry.io/proto/otlp/collector/trace/v1"
	otlp "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/grpc"

	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/node/admin"
)

// receiver takes traces as a collector does.
type receiver struct {
	collector.UnimplementedTraceServiceServer
	mu    sync.Mutex
	spans map[string]*otlp.Span // by their ids
	all   string                // that came, as text
}

func (r *receiver) Export(_ context.Context, req *collector.ExportTraceServiceRequest) (*collector.ExportTraceServiceResponse, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.all += req.String()
	for _, process := range req.GetResourceSpans() {
		for _, scope := range process.GetScopeSpans() {
			for _, span := range scope.GetSpans() {
				r.spans[string(span.GetSpanId())] = span
			}
		}
	}
	return &collector.ExportTraceServiceResponse{}, nil
}

// paths gives each span of a trace behind its ancestors.
func (r *receiver) paths(traceID string) (all []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, span := range r.spans {
		if hex.EncodeToString(span.GetTraceId()) == traceID {
			path := span.GetName()
			for up := r.spans[string(span.GetParentSpanId())]; up != nil; up = r.spans[string(up.GetParentSpanId())] {
				path = up.GetName() + " > " + path
			}
			all = append(all, path)
		}
	}
	return all
}

// TestTraces follows requests from a front-end to the node. The collector comes late, and nobody waits for it.
func TestTraces(t *testing.T) {
	require.Long(t)
	t.Parallel()
	port, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	r, server := &receiver{spans: make(map[string]*otlp.Span)}, grpc.NewServer()
	collector.RegisterTraceServiceServer(server, r)
	t.Cleanup(server.Stop)
	c := valid(t)
	c.Cluster.Groups, c.Cluster.Replicas = 1, 1
	c.Trace.Endpoint, c.Trace.OneIn = "http://"+port.Addr().String(), 1<<30
	n := start(t, c)
	stopLater(t, n)
	f := startFrontend(t, c, n.Addresses().Peer)
	listener := visit(t, n, "ann")
	listener.create("hidden-room", `"kind":"group"`)
	listener.ask(`"subscribe","conv":"hidden-room"`)
	ann := &person{t: t, base: f.Addresses().ClientURL(), token: newUser(t, n, c).token}
	traceID := func(n int) string { return fmt.Sprintf("%032x", n) }
	parent := func(n int) string { return "00-" + traceID(n) + "-00f067aa0ba902b7-01" }
	post := func(traceparent string) string {
		res, body := ann.do("POST", "/v1/conversations/hidden-room/messages", `{"text":"hidden-text"}`,
			"Idempotency-Key", client.NewID().String(), "traceparent", traceparent)
		var ack struct{ Seq json.Number }
		if err := json.Unmarshal([]byte(body), &ack); err != nil || res.StatusCode/100 != 2 { // 200 when a slow node was asked twice
			t.Fatalf("%s: %s", res.Status, body)
		}
		return ack.Seq.String()
	}
	post(parent(9))
	go server.Serve(port)

	socket, _, err := websocket.DefaultDialer.Dial(f.addrs.socketOf(f.addrs.Client), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer socket.Close()
	v := &visitor{t: t, socket: socket}
	v.ask(`"hello","device":"e","token":"` + ann.token + `","traceparent":"` + parent(2) + `"`)
	const write = " > forward > serve > propose > commit > apply"
	for _, tt := range []struct {
		trace int
		ask   func()
		want  []string
	}{
		{1, func() { post(parent(1)) }, []string{"POST /v1/conversations/:conv/messages" + write}},
		{2, func() {
			v.ask(`"send","id":"` + client.NewID().String() + `","conv":"hidden-room","text":"hidden-text"`)
		},
			[]string{"send" + write, "send > forward > serve > fan-out"}},
		{2, func() { // each time another message: one that is pinned already is refused
			v.ask(`"pin","id":"` + client.NewID().String() + `","conv":"hidden-room","target":` + post(""))
		}, []string{"pin" + write}},
		{2, func() { v.ask(`"history","conv":"hidden-room"`) }, []string{"history > forward read > serve read"}},
	} {
		post("00-" + traceID(3) + "-00f067aa0ba902b7-00") // not sampled
		post("nonsense")
		var asked time.Time
		wait.True(t, strings.Join(tt.want, ", "), func() bool {
			if time.Since(asked) > 5*time.Second { // an export that takes too long is dropped
				asked = time.Now()
				tt.ask()
			}
			got := r.paths(traceID(tt.trace))
			return !slices.ContainsFunc(tt.want, func(path string) bool { return !slices.Contains(got, path) })
		})
	}
	if got := r.paths(traceID(3)); got != nil {
		t.Errorf("a request that is not sampled has the spans %q", got)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if strings.Contains(r.all, "hidden") || strings.Contains(r.all, `"ann"`) || !strings.Contains(r.all, string(f.self)) {
		t.Errorf("want the name of the front-end, and nothing of the conversation: %s", r.all)
	}
}

// A port that answers, and is no collector.
func TestTracesWithoutCollector(t *testing.T) {
	require.Long(t)
	t.Parallel()
	other, _ := served(t)
	c := valid(t)
	c.Cluster.Groups, c.Cluster.Replicas = 1, 1
	c.Trace.Endpoint, c.Trace.OneIn = other.Addresses().ClientURL(), 1
	n, err := New(t.Context(), c, Options{Bootstrap: true}, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	stopLater(t, n)
	ann := newUser(t, n, c)
	ann.do("GET", "/v1/feed", "")
	wait.True(t, "a warning", func() bool {
		return slices.ContainsFunc(n.past.Events.Since(time.Time{}), func(e admin.Event) bool { return strings.Contains(e.Text, "cannot export traces") })
	})
}
