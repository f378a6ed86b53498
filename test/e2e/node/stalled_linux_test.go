//go:build e2e

package nodetest

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"golang.org/x/sync/errgroup"
	"golang.org/x/sys/unix"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

const (
	stalledReaders   = 5000
	stalledMemoryMiB = 512
	openingAtOnce    = 250 // more than the memory has room for, if the node built all their pages at once
	longMessages     = 10  // they fill a page of history
)

// TestStalledReadersLeaveSendsWorking gives a node 512 MiB. On each transport, 5,000 clients ask for a megabyte, and read
// none of it. Then 5,000 clients that wait for new messages stop reading. Meanwhile, two other users must be able to talk.
func TestStalledReadersLeaveSendsWorking(t *testing.T) {
	require.Extended(t)
	group, err := launch.NewMemoryCgroup(stalledMemoryMiB)
	if err != nil {
		t.Skip("SKIPPED: the memory limit cannot be enforced:", err)
	}
	t.Cleanup(func() { os.Remove(group) })
	c := clustertest.Start(t, clustertest.Config{Groups: 1, Under: []string{"sh", "-c", `echo $$ > "$0/cgroup.procs" && exec "$@"`, group}})
	s := &stalling{room: newRoom(t, c), node: c.Nodes[0], ann: dialAs(t, c, c.Token(t, "ann"))}
	for i := range stalledReaders {
		s.tokens = append(s.tokens, c.Token(t, fmt.Sprint("reader", i)))
	}
	s.create("tea", "ann", "bob")
	s.channel("reports")
	s.fill("reports")
	const reports = "/v1/conversations/reports"
	history := strings.Repeat(`,{"type":"history","ref":2,"conv":"reports"}`, 4)[1:]
	s.phase("history pages", "", s.get(reports+"/entries"))
	s.phase("event streams", "", s.get(reports+"/events?after=0"))
	s.phase("live views", "", s.get(reports+"/live"))
	s.phase("WebSocket subscriptions", "", s.socket(`{"type":"subscribe","ref":2,"conv":"reports","from":1}`))
	s.phase("WebSocket history pages", "", s.socket("["+history+"]"))
	newMessages := func(conv string, open opener) {
		s.channel(conv)
		s.phase("new messages to "+conv, conv, open)
	}
	newMessages("events", s.get("/v1/conversations/events/events"))
	newMessages("views", s.get("/v1/conversations/views/live"))
	newMessages("sockets", s.socket(`{"type":"subscribe","ref":2,"conv":"sockets"}`))
}

// stalling is a node with clients that stop reading.
type stalling struct {
	*room
	node   *clustertest.Node
	ann    *client.Client
	tokens []string
}

// opener makes a request on a new connection, and returns once the response has begun.
type opener func(conn net.Conn, token string) error

func (s *stalling) channel(conv string) {
	s.post("/v1/conversations", map[string]any{"conv": conv, "kind": "channel", "listed": true, "policy": "all"})
}

func (s *stalling) post(path string, body any) {
	key := fmt.Sprintf("00000000-0000-4000-8000-%012x", mono.Now()%(1<<48))
	if status, answer, err := s.try(http.MethodPost, s.node, path, "ann", key, body); status != http.StatusCreated {
		s.t.Errorf("POST %s: %d %s, %v", path, status, answer, err)
	}
}

func (s *stalling) fill(conv string) {
	for range longMessages {
		if _, err := s.ann.Send(s.t.Context(), client.Message{Conv: chat.ConvID(conv), Text: strings.Repeat("a finding ", 9900)}); err != nil {
			s.t.Error(err)
		}
	}
}

func (s *stalling) get(path string) opener {
	return func(conn net.Conn, token string) error {
		fmt.Fprintf(conn, "GET %s HTTP/1.1\r\nHost: %s\r\nAuthorization: Bearer %s\r\n\r\n", path, s.node.Client, token)
		line, err := bufio.NewReaderSize(conn, 64).ReadString('\n')
		if !strings.Contains(line, " 200 ") {
			return fmt.Errorf("got %q: %w", line, err)
		}
		return nil
	}
}

func (s *stalling) socket(request string) opener {
	return func(conn net.Conn, token string) error {
		dialer := websocket.Dialer{NetDial: func(string, string) (net.Conn, error) { return conn, nil }}
		ws, _, err := dialer.Dial("ws://"+s.node.Client+"/v1/ws", nil)
		if err != nil {
			return err
		}
		for _, frame := range []string{fmt.Sprintf(`{"type":"hello","ref":1,"token":%q}`, token), request} {
			if err := ws.WriteMessage(websocket.TextMessage, []byte(frame)); err != nil {
				return err
			}
			if err := awaitAnswer(ws, strings.Count(frame, `"ref"`)); err != nil {
				return err
			}
		}
		return nil
	}
}

// awaitAnswer reads the beginning of the first answer that is not an error. It fails if all requests were rejected.
func awaitAnswer(ws *websocket.Conn, requests int) error {
	for {
		_, frame, err := ws.NextReader()
		if err != nil {
			return err
		}
		head, _ := io.ReadAll(io.LimitReader(frame, 2<<10))
		rejected := strings.Count(string(head), `"type":"error"`)
		if rejected < strings.Count(string(head), `"type":`) {
			return nil
		}
		if requests -= rejected; requests == 0 {
			return fmt.Errorf("got %s", head)
		}
	}
}

// stall connects one reader, again if the node is busy. Its socket has the buffers of a network, not those of loopback.
func (s *stalling) stall(ctx context.Context, open opener, token string) (conn net.Conn, err error) {
	dialer := net.Dialer{Control: func(_, _ string, raw syscall.RawConn) error {
		return raw.Control(func(fd uintptr) {
			_ = unix.SetsockoptInt(int(fd), unix.SOL_SOCKET, unix.SO_RCVBUF, 16<<10)
			_ = unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_MAXSEG, 1400)
		})
	}}
	for {
		if conn, err = dialer.DialContext(ctx, "tcp", s.node.Client); err == nil {
			_ = conn.SetDeadline(time.Now().Add(time.Minute))
			if err = open(conn, token); err == nil {
				return conn, nil
			}
			conn.Close()
		}
		if !mono.Sleep(ctx, 3*time.Second) {
			return nil, err
		}
	}
}

func (s *stalling) phase(name, later string, open opener) {
	parent := s.t
	ok := parent.Run(name, func(t *testing.T) {
		s.t = t
		s.stallAll(later, open)
	})
	s.t = parent
	if !ok {
		parent.FailNow()
	}
}

// stallAll stalls all readers, and then fills the conversation `later`, if there is one.
func (s *stalling) stallAll(later string, open opener) {
	t, began, closedBefore := s.t, time.Now(), s.closedReaders()
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	var opening errgroup.Group
	opening.SetLimit(openingAtOnce)
	var talking sync.WaitGroup
	var sends int
	var slowest time.Duration
	talking.Go(func() {
		defer cancel()
		for ; !t.Failed() && mono.Sleep(ctx, 100*time.Millisecond); sends += 2 {
			slowest = max(slowest, s.talk())
		}
	})
	conns, errs := make([]net.Conn, stalledReaders), make([]error, stalledReaders)
	for i, token := range s.tokens {
		opening.Go(func() error {
			conns[i], errs[i] = s.stall(ctx, open, token)
			return nil
		})
	}
	_ = opening.Wait() // errs has the errors
	if later != "" && !t.Failed() {
		s.fill(later)
	}
	for !t.Failed() && s.closedReaders()-closedBefore < stalledReaders/2 && mono.Sleep(ctx, time.Second) {
	}
	if ctx.Err() != nil {
		t.Errorf("only %d readers were closed", s.closedReaders()-closedBefore)
	}
	cancel()
	talking.Wait()
	for i, conn := range conns {
		if conn != nil {
			conn.Close()
		} else if !t.Failed() {
			t.Errorf("a reader was never served: %v", errs[i])
		}
	}
	if t.Failed() {
		return
	}
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", s.node.PID()))
	_, peak, _ := strings.Cut(string(status), "VmHWM:")
	t.Logf("in %v, %d readers were closed, the slowest of %d sends took %v, and the peak resident size is %s KiB",
		time.Since(began).Round(time.Second), s.closedReaders()-closedBefore, sends, slowest.Round(time.Millisecond), strings.Fields(peak)[0])
}

// talk sends one message over WebSocket and one over HTTP, and returns the longer of their times.
func (s *stalling) talk() time.Duration {
	ctx, cancel := context.WithTimeout(s.t.Context(), 30*time.Second)
	defer cancel()
	began := time.Now()
	if _, err := s.ann.Send(ctx, client.Message{Conv: "tea", Text: "oolong"}); err != nil {
		s.t.Error(err)
	}
	sent := time.Now()
	s.post("/v1/conversations/tea/messages", json.RawMessage(`{"text":"sencha"}`))
	return max(sent.Sub(began), time.Since(sent))
}

func (s *stalling) closedReaders() (n int) {
	metrics, _ := s.c.Get(s.node.URL()+"/metrics", s.c.AdminToken(s.t))
	_, line, _ := strings.Cut(string(metrics), "\nchatnode_slow_readers_closed_total ")
	_, _ = fmt.Sscan(line, &n) // a node that has died shows in the sends
	return n
}
