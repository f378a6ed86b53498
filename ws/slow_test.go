package ws_test

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gorilla/websocket"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/backlog"
	"github.com/chatnode/chatnode/service/session"
	"github.com/chatnode/chatnode/service/session/sessiontest"
	"github.com/chatnode/chatnode/wire"
	"github.com/chatnode/chatnode/ws"
)

// line is the client's end of a connection, over which it may take little at a
// time.
type line struct {
	net.Conn
	bytesPerSec atomic.Int64 // 0 for as much as there is
}

func (l *line) Read(p []byte) (int, error) {
	if n := int(l.bytesPerSec.Load()); n > 0 {
		<-time.After(time.Second)
		p = p[:min(n, len(p))]
	}
	return l.Conn.Read(p)
}

// pipes is a listener for connections within this process, whose time a test
// bends.
type pipes struct {
	conns chan net.Conn
	done  chan struct{}
}

func (p *pipes) Accept() (net.Conn, error) {
	select {
	case c := <-p.conns:
		return c, nil
	case <-p.done:
		return nil, net.ErrClosed
	}
}

func (p *pipes) Close() error   { close(p.done); return nil }
func (p *pipes) Addr() net.Addr { return &net.UnixAddr{} }

func (p *pipes) dial(context.Context, string, string) (net.Conn, error) {
	here, there := net.Pipe()
	p.conns <- there
	return &line{Conn: here}, nil
}

// piped starts a server in a bubble, with bob in the conversation r. The function that it returns logs bob in on another device.
func piped(t *testing.T, budget *backlog.Budget) (*sessiontest.Cluster, func(device string) *client) {
	t.Helper()
	cluster := sessiontest.New(t)
	sc, deps := session.DefaultConfig(), cluster.Deps()
	deps.Backlogs, deps.Subscriptions.Backlogs = budget, budget
	s, err := ws.New(context.WithoutCancel(t.Context()), ws.DefaultConfig(), ws.Deps{
		Session: deps, SessionConfig: &sc, Origins: pages(t), Logger: slog.New(slog.DiscardHandler), Backlogs: budget,
	})
	if err != nil {
		t.Fatal(err)
	}
	port := &pipes{conns: make(chan net.Conn), done: make(chan struct{})}
	h := &http.Server{Handler: s, ReadHeaderTimeout: time.Minute}
	served := make(chan error)
	go func() { served <- h.Serve(port) }()
	t.Cleanup(func() {
		s.Close()
		_ = h.Close() // it ends with ErrServerClosed
		<-served
	})
	cluster.Room(t, "r", "bob")
	return cluster, func(device string) *client {
		d := websocket.Dialer{NetDialContext: port.dial}
		conn, resp, err := d.Dial("ws://node/v1/ws", nil)
		if err != nil {
			t.Fatal(err)
		}
		_ = resp.Body.Close()
		t.Cleanup(func() { _ = conn.Close() }) // it may be closed already
		c := &client{t: t, conn: conn, patient: true}
		c.write(fmt.Sprintf(`{"type":"hello","ref":1,"token":"bob","device":%q}`, device))
		c.answer(1)
		return c
	}
}

// paced runs a test with the limits of a node in a bubble; bob is logged in and
// belongs to the conversation r, whose last entry is large.
func paced(t *testing.T, test func(c *client, l *line)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		cluster, login := piped(t, nil)
		cluster.Say(t, "r", 1, strings.Repeat("🙂", chat.TextRunesMax))
		c := login("d")
		l, _ := c.conn.NetConn().(*line)
		test(c, l)
	})
}

// Sixty clients get a large message at once, which is far more than the budget. Each takes half a second to begin reading, and none is
// disconnected.
func TestCrowdOfReadersStays(t *testing.T) {
	const subscribe = `{"type":"subscribe","ref":2,"conv":"r"}`
	for name, request := range map[string]string{
		"new message": subscribe,
		"history":     `{"type":"history","ref":2,"conv":"r"}`,
		"catch-up":    `{"type":"subscribe","ref":2,"conv":"r","from":1}`,
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				budget := backlog.New(512<<10, slog.New(slog.DiscardHandler))
				cluster, login := piped(t, budget)
				text := strings.Repeat("x", chat.TextRunesMax)
				if request != subscribe {
					cluster.Say(t, "r", 1, text)
				}
				var reading sync.WaitGroup
				for i := range 60 {
					c := login(fmt.Sprint("d", i))
					c.write(request)
					if request == subscribe {
						c.answer(2)
					}
					synctest.Wait()
					reading.Go(func() {
						<-time.After(500 * time.Millisecond)
						c.find(func(r *wire.Reply) bool { return len(r.Entries) > 0 && r.Entries[len(r.Entries)-1].Body.Text == text })
					})
				}
				if request == subscribe {
					cluster.Say(t, "r", 1, text)
				}
				reading.Wait()
				synctest.Wait()
				if got := budget.Stats(); got.Closed != 0 || got.Bytes != 0 {
					t.Errorf("got %+v, want no closed reader and no bytes", got)
				}
			})
		})
	}
}

// TestSlowLine: who takes a large frame slowly stands still no more than one who
// takes many small ones, and would never get it otherwise.
func TestSlowLine(t *testing.T) {
	paced(t, func(c *client, l *line) {
		l.bytesPerSec.Store(4 << 10) // nearly two minutes for the large entry
		c.write(`{"type":"subscribe","ref":2,"conv":"r","from":1}`)
		c.find(func(r *wire.Reply) bool {
			return r.Type == wire.Entries && r.Entries[len(r.Entries)-1].Seq == 2
		})
	})
}

// TestPingOverSlowLine: a ping is answered behind the large frame that is on its way.
func TestPingOverSlowLine(t *testing.T) {
	paced(t, func(c *client, l *line) {
		var pongs []string
		c.conn.SetPongHandler(func(text string) error {
			pongs = append(pongs, text)
			return nil
		})
		l.bytesPerSec.Store(4 << 10)
		c.write(`{"type":"history","ref":2,"conv":"r"}`)
		synctest.Wait()
		for _, text := range []string{"one", "two"} {
			if err := c.conn.WriteControl(websocket.PingMessage, []byte(text), time.Now().Add(time.Minute)); err != nil {
				c.t.Fatal(err)
			}
			<-time.After(5 * time.Second)
		}
		c.answer(2)
		c.write(`{"type":"ping","ref":3}`)
		c.answer(3)
		if len(pongs) == 0 || pongs[len(pongs)-1] != "two" {
			c.t.Errorf("pongs %q", pongs)
		}
	})
}

// TestSlowLineIsListenedTo: what comes in while the queue is full is not read, and
// the time of that is no silence.
func TestSlowLineIsListenedTo(t *testing.T) {
	paced(t, func(c *client, l *line) {
		c.conn.SetPingHandler(func(string) error { return nil }) // a pipe holds no answer for who does not listen
		l.bytesPerSec.Store(4 << 10)
		for ref := 2; ref < 4; ref++ { // one page on its way, one in the queue
			c.write(fmt.Sprintf(`{"type":"history","ref":%d,"conv":"r"}`, ref))
			synctest.Wait()
		}
		c.write(`{"type":"ping","ref":9}`)
		if r := c.answer(9); r.Type != wire.Pong {
			c.t.Errorf("ping got %+v", r)
		}
	})
}

func TestSilence(t *testing.T) {
	t.Run("who sends frames is not silent", func(t *testing.T) {
		paced(t, func(c *client, _ *line) {
			c.conn.SetPingHandler(func(string) error { return nil })
			for ref := range uint64(10) {
				c.write(fmt.Sprintf(`{"type":"ping","ref":%d}`, 100+ref))
				c.answer(100 + ref)
				<-time.After(20 * time.Second)
			}
		})
	})
	t.Run("who sends nothing is", func(t *testing.T) {
		paced(t, func(c *client, _ *line) {
			c.conn.SetPingHandler(func(string) error { return nil })
			began := time.Now()
			for c.read() {
			}
			if took := time.Since(began); took < 59*time.Second || took > 63*time.Second {
				c.t.Errorf("the connection was dropped after %v of silence, want 60 s", took)
			}
		})
	})
	t.Run("who takes nothing stands still", func(t *testing.T) {
		paced(t, func(c *client, _ *line) {
			c.write(`{"type":"subscribe","ref":2,"conv":"r","from":1}`)
			<-time.After(50 * time.Second) // longer than one write may take
			for c.read() {
			}
			if n := len(sessiontest.Seqs(c.got, "r")); n > 1 {
				c.t.Errorf("%d entries came through", n)
			}
		})
	})
}
