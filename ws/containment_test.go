package ws_test

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/gorilla/websocket"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/contain"
	"github.com/chatnode/chatnode/internal/net/backlog"
	"github.com/chatnode/chatnode/internal/net/connlimit"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/service/session"
	"github.com/chatnode/chatnode/service/session/sessiontest"
	"github.com/chatnode/chatnode/wire"
	"github.com/chatnode/chatnode/ws"
)

// faultyPort accepts connections that have small buffers. If a fault is set, the next connection gets it.
type faultyPort struct {
	net.Listener
	fault atomic.Pointer[func(net.Conn) net.Conn]
}

func (p *faultyPort) Accept() (net.Conn, error) {
	c, err := p.Listener.Accept()
	if err != nil {
		return nil, err
	}
	_ = c.(*net.TCPConn).SetWriteBuffer(16 << 10)
	if fault := p.fault.Swap(nil); fault != nil {
		c = (*fault)(c)
	}
	return c, nil
}

// panicsOnWrite is written by a goroutine of its own, as TLS is. It panics at the first text frame.
type panicsOnWrite struct{ net.Conn }

func (c panicsOnWrite) Write(p []byte) (int, error) {
	if p[0] == 0x80|websocket.TextMessage {
		panic("injected")
	}
	return c.Conn.Write(p)
}

// panicsInShard is written by the goroutine of a shard, and panics there.
type panicsInShard struct{ *net.TCPConn }

type panickingSocket struct{ syscall.RawConn }

func (panickingSocket) Control(func(uintptr)) error { panic("injected") }

func (c panicsInShard) SyscallConn() (syscall.RawConn, error) {
	raw, err := c.TCPConn.SyscallConn()
	return panickingSocket{raw}, err
}

// startLimited starts a server with one shard. The token "panic" makes it panic, and the token "app" is an application's.
func startLimited(t *testing.T, deps ws.Deps) (*node, *faultyPort) {
	t.Helper()
	c, cfg, sc := sessiontest.New(t), ws.DefaultConfig(), session.DefaultConfig()
	c.Do(t, fsm.RaiseLevel{To: fsm.LevelMax})
	cfg.Shards, cfg.CloseWait = 1, sessiontest.Wait
	deps.Session, deps.SessionConfig, deps.Origins, deps.Logger = c.Deps(), &sc, pages(t), slog.New(slog.DiscardHandler)
	deps.Session.Verify = func(token string) (auth.Principal, error) {
		who, err := sessiontest.Verify(token)
		switch token {
		case "panic":
			panic("injected")
		case "app":
			who.Roles = auth.RoleApp
		}
		return who, err
	}
	s, err := ws.New(context.WithoutCancel(t.Context()), cfg, deps)
	if err != nil {
		t.Fatal(err)
	}
	h := httptest.NewUnstartedServer(s)
	port := &faultyPort{Listener: h.Listener}
	h.Listener = port
	h.Start()
	t.Cleanup(func() {
		s.Close()
		h.Close()
	})
	return &node{Cluster: c, t: t, ws: s, http: h, url: "ws" + strings.TrimPrefix(h.URL, "http")}, port
}

// Each goroutine that works for a connection panics. That connection ends, and another on the same shard is still served.
func TestPanicEndsOnlyItsConnection(t *testing.T) {
	n, port := startLimited(t, ws.Deps{})
	other := n.login("bob", "d")
	for _, tt := range []struct {
		name, token string
		kind        contain.Kind
		fault       func(net.Conn) net.Conn
	}{
		{"reading", "panic", contain.Request, func(c net.Conn) net.Conn { return c }},
		{"writing", "ann", contain.WebSocket, func(c net.Conn) net.Conn { return panicsOnWrite{c} }},
		{"shard", "ann", contain.WebSocket, func(c net.Conn) net.Conn { return panicsInShard{c.(*net.TCPConn)} }},
	} {
		before := tt.kind.Panics()
		port.fault.Store(&tt.fault)
		c := n.dial(nil)
		c.write(fmt.Sprintf(`{"type":"hello","ref":1,"token":%q}`, tt.token))
		for c.read() {
		}
		if tt.name == "reading" && !websocket.IsCloseError(c.bye, wire.FaultOf(chat.Internal).Close) {
			t.Errorf("the connection ended with %v, want the close code of an internal error", c.bye)
		}
		_ = c.conn.Close()
		wait.True(t, "the connection is released", func() bool { return n.ws.Len() == 1 })
		if panics := tt.kind.Panics() - before; panics != 1 {
			t.Errorf("%s: %d panics are counted, want 1", tt.name, panics)
		}
		other.got = nil
		other.write(`{"type":"ping","ref":2}`)
		other.answer(2)
	}
}

// Each user may have one connection. Bob's second gets an error instead of a welcome until the first has closed. An application has no limit.
func TestUserLimit(t *testing.T) {
	n, _ := startLimited(t, ws.Deps{Users: connlimit.NewUsers(1)})
	first, second := n.login("bob", "first"), n.dial(nil)
	second.write(`{"type":"hello","ref":1,"token":"bob"}`)
	if r := second.answer(1); r.Code != chat.RateLimited || !strings.Contains(r.Message, "limits.user_connections") {
		t.Errorf("got %+v, want an error that names the limit", r)
	}
	if code := second.closeCode(); code != wire.FaultOf(chat.RateLimited).Close {
		t.Errorf("the close code is %d", code)
	}
	_, _ = first.conn.Close(), second.conn.Close()
	wait.True(t, "the connections are released", func() bool { return n.ws.Len() == 0 })
	n.login("bob", "third")
	n.login("app", "first")
	n.login("app", "second")
}

// A phone changes networks while its user is at the limit. Its old connection, which the node still counts, does not lock it out.
func TestReplacementAtTheUserLimit(t *testing.T) {
	users := connlimit.NewUsers(1)
	n, _ := startLimited(t, ws.Deps{Users: users})
	stale := n.login("bob", "phone")
	n.login("bob", "phone")
	if code := stale.closeCode(); code != wire.FaultOf(chat.Replaced).Close {
		t.Errorf("the old connection has the close code %d", code)
	}
	_ = stale.conn.Close()
	wait.True(t, "the old connection is released", func() bool { return n.ws.Len() == 1 })
	if users.Acquire("bob") == nil {
		t.Error("the new connection does not count")
	}
	if users.AcquireReplacement("bob") != nil || users.AcquireReplacement("bob") == nil {
		t.Error("replacements do not stop at twice the limit")
	}
}

// Eight clients ask for a large page and read nothing. The budget holds four of them, and a client that reads is served meanwhile.
func TestStalledSocketsShareABudget(t *testing.T) {
	budget := backlog.New(256<<10, slog.New(slog.DiscardHandler))
	n, _ := startLimited(t, ws.Deps{Backlogs: budget})
	n.Room(t, "r", "bob")
	for i := range uint64(2) {
		n.Say(t, "r", i+1, strings.Repeat("🙂", chat.TextRunesMax))
	}
	const history = `{"type":"history","ref":2,"conv":"r"}`
	for i := range 8 {
		c := n.dial(nil)
		_ = c.conn.NetConn().(*net.TCPConn).SetReadBuffer(16 << 10)
		c.write(fmt.Sprintf(`[{"type":"hello","ref":1,"token":"bob","device":"d%d"},%s]`, i, history))
	}
	wait.True(t, "four clients are disconnected", func() bool { return budget.Stats().Closed == 4 && n.ws.Len() == 4 })
	reader := n.login("bob", "reader")
	reader.write(history)
	if r := reader.answer(2); r.Type == wire.Error {
		t.Errorf("a client that reads got %+v", r)
	}
}
