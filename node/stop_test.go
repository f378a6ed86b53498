package node

import (
	"context"
	"encoding/json"
	"io"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/shard"
)

// person calls a node's client port as ann.
type person struct {
	t     *testing.T
	base  string
	token string
}

func newUser(t *testing.T, n *Node, c Config) *person {
	t.Helper()
	scheme, err := auth.NewHS256([]byte(c.Auth.Secret), "")
	if err != nil {
		t.Fatal(err)
	}
	token, err := scheme.Mint(auth.Principal{User: "ann", Admin: true}, time.Now(), time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	return &person{t: t, base: n.Addresses().ClientURL(), token: token}
}

// do sends a request; headers are pairs.
func (u *person) do(method, path, body string, headers ...string) (*http.Response, string) {
	u.t.Helper()
	r, err := http.NewRequestWithContext(u.t.Context(), method, u.base+path, strings.NewReader(body))
	if err != nil {
		u.t.Fatal(err)
	}
	r.Header.Set("Authorization", "Bearer "+u.token)
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	// A redirect is an answer, and no connection outlives its request.
	one := http.Client{Transport: &http.Transport{DisableKeepAlives: true}, CheckRedirect: func(*http.Request, []*http.Request) error {
		return http.ErrUseLastResponse
	}}
	resp, err := one.Do(r)
	if err != nil {
		u.t.Errorf("%s %s: %v", method, path, err)
		return &http.Response{Header: http.Header{}}, ""
	}
	defer resp.Body.Close()
	b, err := io.ReadAll(resp.Body)
	if err != nil {
		u.t.Errorf("%s %s: %v", method, path, err)
	}
	return resp, string(b)
}

// TestStopAnswersLongPolls stops a node while somebody waits at it.
func TestStopAnswersLongPolls(t *testing.T) {
	t.Parallel()
	c := valid(t)
	c.Cluster.Groups, c.Cluster.Replicas = 1, 1
	n := start(t, c)
	ann := newUser(t, n, c)
	if resp, body := ann.do("POST", "/v1/conversations", `{"conv":"room","kind":"group"}`,
		"Idempotency-Key", "00000000-0000-4000-8000-000000000001"); resp.StatusCode != http.StatusCreated {
		t.Fatalf("create: %d %s", resp.StatusCode, body)
	}
	type answer struct {
		resp *http.Response
		body string
	}
	polled := make(chan answer)
	go func() {
		resp, body := ann.do("GET", "/v1/conversations/room/entries?after=1&wait=60s", "")
		polled <- answer{resp, body}
	}()
	for n.hub.Len() == 0 { // the poll follows the conversation before it waits
		select {
		case a := <-polled:
			t.Fatalf("the poll did not wait: %s", a.body)
		default:
			runtime.Gosched()
		}
	}
	if s, err := n.agent.Control().Status(t.Context()); err != nil || s.Stopping || !s.Ready {
		t.Errorf("before the stop: %+v, %v", s, err)
	}
	stopped := make(chan error, 1)
	ctx, cancel := context.WithTimeout(t.Context(), 45*time.Second) // less than the poll would wait
	defer cancel()
	go func() { stopped <- n.Stop(ctx) }()
	got := <-polled
	var p struct{ Code chat.Code }
	if err := json.Unmarshal([]byte(got.body), &p); err != nil || p.Code != chat.ShuttingDn ||
		got.resp.StatusCode != http.StatusServiceUnavailable || got.resp.Header.Get("Retry-After") == "" {
		t.Errorf("the poll was answered %d %v %q, want shutting_down", got.resp.StatusCode, got.resp.Header, got.body)
	}
	if err := <-stopped; err != nil {
		t.Errorf("stop: %v", err)
	}
	n.ready.Store(true) // by who waited for a quorum, and was late
	if s, err := n.agent.Control().Status(t.Context()); err != nil || !s.Stopping || s.Ready {
		t.Errorf("after the stop: %+v, %v: want it stopping and not ready", s, err)
	}
}

// TestServingComesWithTheQuorum: a node that went on without one says when it is
// there.
func TestServingComesWithTheQuorum(t *testing.T) {
	require.Long(t)
	t.Parallel()
	c := valid(t)
	c.Cluster.Groups, c.Cluster.Replicas = 1, 1
	n := opened(t, c)
	n.background("readiness", n.awaitQuorum)
	select {
	case <-n.Serving():
		t.Fatal("it serves without a map")
	default:
	}
	if err := n.found(t.Context(), &datadir.Plan{Cluster: n.cluster, Groups: 1, Token: strings.Repeat("t", datadir.JoinTokenMin)}); err != nil {
		t.Fatal(err)
	}
	n.background("agent", n.agent.Run)
	select {
	case <-n.Serving():
	case <-time.After(patience):
		t.Fatal("nothing is said of the quorum")
	}
	if !n.Ready() {
		t.Error("not ready")
	}
}

// TestStopWithoutRunFile: who has tidied up run.json gets no failed stop for it.
func TestStopWithoutRunFile(t *testing.T) {
	t.Parallel()
	c := valid(t)
	c.Cluster.Groups, c.Cluster.Replicas = 1, 1
	startsReady(t, c, Options{Bootstrap: true}) // its clean-up fails on an error of the stop
	if err := os.Remove(filepath.Join(c.DataDir, RunFile)); err != nil {
		t.Fatal(err)
	}
}

// partialOutage is the view of a cluster in which some Raft groups have a leader and others have lost their quorum.
type partialOutage struct{}

func (partialOutage) Map() *shard.Map             { return &shard.Map{Level: uint32(fsm.LevelMax)} }
func (partialOutage) Serves() bool                { return false }
func (partialOutage) Reaches() bool               { return true }
func (partialOutage) TellMissing(context.Context) {}

func TestOneLostRaftGroupDoesNotKeepARestartedNodeUnready(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := &base{view: partialOutage{}, log: slog.New(slog.DiscardHandler), serving: make(chan struct{})}
		start := time.Now()
		if err := n.awaitService(t.Context()); err != nil {
			t.Fatal(err)
		}
		select {
		case <-n.Serving():
			if waited := time.Since(start); waited < serviceTimeout {
				t.Errorf("the node was ready after %v, without waiting for the other Raft groups", waited)
			}
		case <-time.After(time.Minute):
			t.Error("the node never became ready")
		}
		if err := n.stopParts(t.Context()); err != nil {
			t.Error(err)
		}
	})
}

func TestAbortStopsRaftFirst(t *testing.T) {
	t.Parallel()
	c := valid(t)
	c.Cluster.Groups, c.Cluster.Replicas = 1, 1
	n, err := New(t.Context(), c, Options{Bootstrap: true}, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	wait.True(t, "the node leads", func() bool { return n.Leads(1) })
	n.onStop("a component that may be stuck", func() {
		if n.Leads(1) {
			t.Error("the node still leads")
		}
	})
	if err := n.abort(t.Context(), nil); err != nil {
		t.Error(err)
	}
}
