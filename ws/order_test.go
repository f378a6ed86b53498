package ws_test

import (
	"bytes"
	"context"
	"crypto/tls"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/service/session/sessiontest"
	"github.com/chatnode/chatnode/wire"
)

const narrowBytes = 16 << 10

// narrow gives connections that take little at once, so that frames are written in parts.
type narrow struct{ net.Listener }

func (l narrow) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err == nil {
		err = c.(*net.TCPConn).SetWriteBuffer(narrowBytes)
	}
	return c, err
}

// TestOrderOverFullSockets: whatever a socket takes at once, and whoever else writes to it,
// each subscriber gets whole frames with all entries in their order.
func TestOrderOverFullSockets(t *testing.T) {
	require.Long(t)
	t.Parallel()
	for _, secure := range []bool{false, true} {
		t.Run(fmt.Sprintf("tls=%v", secure), func(t *testing.T) {
			seed := rand.Uint64()
			t.Logf("seed %d", seed)
			n := start(t, nil)
			h := httptest.NewUnstartedServer(n.ws)
			h.Listener = narrow{h.Listener}
			if secure {
				h.StartTLS()
				n.url = "wss" + strings.TrimPrefix(h.URL, "https")
			} else {
				h.Start()
				n.url = "ws" + strings.TrimPrefix(h.URL, "http")
			}
			t.Cleanup(h.Close)
			testOrder(t, n, seed)
		})
	}
}

const orderEntries = 400

func testOrder(t *testing.T, n *node, seed uint64) {
	t.Helper()
	n.Room(t, "r", "bob")
	r := &appended{moved: make(chan struct{})}
	var wg sync.WaitGroup
	for i := range 12 {
		rnd := rand.New(rand.NewPCG(seed, uint64(i)))
		c := n.narrowClient(fmt.Sprint("d", i))
		c.write(`{"type":"subscribe","ref":1,"conv":"r","from":1}`)
		wg.Go(func() { c.follow(rnd, r) })
	}
	rnd := rand.New(rand.NewPCG(seed, 99))
	for i := range uint64(orderEntries) {
		size := 1 + rnd.IntN(300)
		if rnd.IntN(20) == 0 {
			size += rnd.IntN(2 * narrowBytes)
		}
		r.set(n.Say(t, "r", i, strings.Repeat("x", size)).Seq)
	}
	wg.Wait()
}

// appended is how far a conversation has come.
type appended struct {
	mu    sync.Mutex
	seq   chat.Seq
	moved chan struct{} // closed and replaced by set
}

func (a *appended) set(seq chat.Seq) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.seq = seq
	close(a.moved)
	a.moved = make(chan struct{})
}

// await waits until seq has been appended, or all.
func (a *appended) await(seq chat.Seq) {
	for {
		a.mu.Lock()
		at, moved := a.seq, a.moved
		a.mu.Unlock()
		if at >= min(seq, orderEntries) {
			return
		}
		<-moved
	}
}

// narrowClient logs in over a connection that takes little.
func (n *node) narrowClient(device string) *client {
	n.t.Helper()
	d := websocket.Dialer{
		TLSClientConfig: &tls.Config{InsecureSkipVerify: true},
		NetDialContext: func(ctx context.Context, network, addr string) (net.Conn, error) {
			c, err := new(net.Dialer).DialContext(ctx, network, addr)
			if err == nil {
				err = c.(*net.TCPConn).SetReadBuffer(narrowBytes)
			}
			return c, err
		},
	}
	conn, resp, err := d.Dial(n.url, nil)
	if err != nil {
		n.t.Fatal(err)
	}
	_ = resp.Body.Close()
	n.t.Cleanup(func() { _ = conn.Close() })
	c := &client{t: n.t, conn: conn}
	c.write(fmt.Sprintf(`{"type":"hello","token":"bob","device":%q}`, device))
	return c
}

// follow reads all entries, now and then only after others have come, while the node has
// pings to answer. Some leave early.
func (c *client) follow(rnd *rand.Rand, r *appended) {
	pongs, sent := 0, 0
	c.conn.SetPongHandler(func(text string) error {
		if !strings.HasPrefix(text, "ping ") {
			c.t.Errorf("a pong of %q", text)
		}
		pongs++
		return nil
	})
	leave := chat.Seq(orderEntries)
	if rnd.IntN(4) == 0 {
		leave = chat.Seq(rnd.IntN(orderEntries))
	}
	for next := chat.Seq(1); next <= leave; {
		switch rnd.IntN(10) {
		case 0:
			r.await(next + chat.Seq(rnd.IntN(orderEntries/4)))
		case 1, 2:
			sent++
			if err := c.conn.WriteControl(websocket.PingMessage, fmt.Appendf(nil, "ping %d", sent), time.Now().Add(sessiontest.Wait)); err != nil {
				c.t.Errorf("ping: %v", err)
				return
			}
		}
		_, text, err := c.conn.ReadMessage()
		if err != nil {
			c.t.Errorf("after entry %d: %v", next-1, err)
			return
		}
		next = c.take(text, next)
	}
	if rnd.IntN(2) == 0 { // in the middle of a frame, perhaps
		_ = c.conn.Close()
	}
}

// take checks the entries of a frame, of which next is the first to come.
func (c *client) take(text []byte, next chat.Seq) chat.Seq {
	if bytes.Contains(text, []byte(`"type":"error"`)) {
		c.t.Errorf("got %.200s", text)
	}
	for d := wire.NewDecoder(string(text)); d.Next(); {
		var r wire.Reply
		if err := d.Reply(&r); err != nil {
			c.t.Errorf("frame %.200q: %v", text, err)
			return orderEntries + 1
		}
		for i := range r.Entries {
			if r.Entries[i].Seq != next {
				c.t.Errorf("entry %d came instead of %d", r.Entries[i].Seq, next)
			}
			next++
		}
	}
	return next
}
