package sdk

import (
	"context"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/net/origin"
	"github.com/chatnode/chatnode/service/session"
	"github.com/chatnode/chatnode/service/session/sessiontest"
	"github.com/chatnode/chatnode/ws"
)

const room chat.ConvID = "room"

// server is a node without Raft whose connections are in memory. ann, bob and cy are the members of its conversation.
type server struct {
	*sessiontest.Cluster
	t     *testing.T
	conns chan net.Conn
	done  chan struct{}

	afterRead atomic.Pointer[func()] // runs once, between the next read and its response
}

func (s *server) Accept() (net.Conn, error) {
	select {
	case c := <-s.conns:
		return c, nil
	case <-s.done:
		return nil, net.ErrClosed
	}
}

func (s *server) Close() error   { close(s.done); return nil }
func (s *server) Addr() net.Addr { return &net.UnixAddr{} }

func (s *server) Read(ctx context.Context, req []byte) ([]byte, error) {
	answer, err := s.Cluster.Read(ctx, req)
	if hook := s.afterRead.Swap(nil); hook != nil {
		(*hook)()
	}
	return answer, err
}

// run runs a test in virtual time.
func run(t *testing.T, test func(*testing.T, *server)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(time.UnixMilli(1_760_000_000_000))) // the time at which the state machine's clock starts
		s := &server{Cluster: sessiontest.New(t), t: t, conns: make(chan net.Conn), done: make(chan struct{})}
		s.Do(t, fsm.RaiseLevel{To: fsm.LevelMax})
		s.Room(t, room, "bob", "cy")
		cfg, deps, log := session.DefaultConfig(), s.Deps(), slog.New(slog.DiscardHandler)
		sessiontest.UseBackend(deps, s)
		handler, err := ws.New(context.WithoutCancel(t.Context()), ws.DefaultConfig(), ws.Deps{
			Session: deps, SessionConfig: &cfg, Origins: origin.NewGuard(origin.Rules{}, false, log), Logger: log,
		})
		check(t, err)
		h, served := &http.Server{Handler: handler, ReadHeaderTimeout: time.Minute}, make(chan error)
		go func() { served <- h.Serve(s) }()
		t.Cleanup(func() {
			handler.Close()
			check(t, h.Close())
			<-served
		})
		test(t, s)
	})
}

// user is a connected client.
type user struct {
	*client.Client
	received atomic.Int64 // bytes from the server, including the handshake, WebSocket framing and pings
}

type countingConn struct {
	net.Conn
	received *atomic.Int64
}

func (c countingConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	c.received.Add(int64(n))
	return n, err
}

func (s *server) connect(name string) *user {
	s.t.Helper()
	u, cfg := new(user), client.DefaultConfig()
	cfg.NetDial = func(context.Context, string, string) (net.Conn, error) {
		here, there := net.Pipe()
		s.conns <- there
		return countingConn{here, &u.received}, nil
	}
	u.Client = must(client.Dial(s.t.Context(), []string{"http://localhost"}, client.StaticToken(name), cfg))(s.t)
	s.t.Cleanup(func() { _ = u.Close() })
	return u
}

// settled returns the state of a timeline after everything in transit has arrived.
func settled(timeline *client.Timeline) client.TimelineState {
	time.Sleep(time.Second)
	synctest.Wait()
	return timeline.Snapshot()
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func must[T any](v T, err error) func(*testing.T) T {
	return func(t *testing.T) T {
		t.Helper()
		check(t, err)
		return v
	}
}

func wantCode(t *testing.T, what string, err error, code chat.Code, mention string) {
	t.Helper()
	if chat.CodeOf(err) != code || !strings.Contains(err.Error(), mention) {
		t.Errorf("%s: got %v, want the code %s and a message that mentions %q", what, err, code, mention)
	}
}
