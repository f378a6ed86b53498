package peer

import (
	"context"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc/test/bufconn"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/rtt"
	"github.com/chatnode/chatnode/service/fanout"
)

const ocean = 330 * time.Millisecond

// delayedConn delivers its writes in order, each after the current delay.
type delayedConn struct {
	net.Conn
	delay    func() time.Duration
	previous chan struct{} // closed when the previous write has been delivered
}

func (c *delayedConn) Write(b []byte) (int, error) {
	data, previous, done := string(b), c.previous, make(chan struct{})
	c.previous = done
	time.AfterFunc(c.delay(), func() {
		if previous != nil {
			<-previous
		}
		c.Conn.Write([]byte(data))
		close(done)
	})
	return len(b), nil
}

// connectFar connects a front-end to a node in virtual time, and waits until the node responds.
func connectFar(t *testing.T, delay func() time.Duration) *Pool {
	t.Helper()
	t.Cleanup(func() { time.Sleep(time.Minute) }) // for the writes in flight
	l, bus := bufconn.Listen(1<<20), fanout.NewBus(func(chat.ConvID) bool { return true })
	t.Cleanup(bus.Close)
	node, front := identity("s", "test"), identity("c", "test")
	front.Frontend = true
	node.Prover = func() Prover { return shared("right") }
	front.Prover = node.Prover
	serveOn(t, l, ServerDeps{Identity: node, Backend: &backend{}, Feed: bus})
	p := connect(t, FrontendConfig(), "s:1", PoolDeps{Identity: front, Dial: func(ctx context.Context, _ string) (net.Conn, error) {
		c, err := l.DialContext(ctx)
		return &delayedConn{Conn: c, delay: delay}, err
	}})
	for begun := time.Now(); !p.Up("s"); synctest.Wait() {
		time.Sleep(time.Millisecond)
		if time.Since(begun) > 5*time.Second {
			t.Fatal("the node does not respond")
		}
	}
	return p
}

func TestRoundTripFollowsDistanceButNotPauses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		delay := rtt.Of(ocean)
		var pausedUntil atomic.Int64
		p := connectFar(t, func() time.Duration { return max(delay.Get(), time.Until(time.Unix(0, pausedUntil.Load()))) })
		expect := func(when string, want time.Duration) {
			t.Helper()
			if got := p.RoundTrip().Get(); got != want {
				t.Fatalf("%s: the round-trip time is %v, want %v", when, got, want)
			}
		}
		readBriefly := func() {
			ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
			defer cancel()
			p.Read(ctx, "s", 1, nil)
		}
		expect("at the start", ocean)
		delay.Set(time.Millisecond)
		time.Sleep(time.Minute)
		expect("on a LAN", time.Millisecond)

		for _, pause := range []time.Duration{900 * time.Millisecond, 2500 * time.Millisecond, 8 * time.Second} {
			for end := time.Now().Add(pause); time.Since(end) < 5*time.Second; time.Sleep(10 * time.Millisecond) {
				pausedUntil.Store(end.UnixNano())
				readBriefly()
				expect("around a pause of "+pause.String(), time.Millisecond)
			}
		}

		delay.Set(ocean)
		readBriefly()
		time.Sleep(3*ocean + time.Millisecond)
		expect("after a timeout", ocean)
	})
}

func TestBusyDistantStreamTakesOneRoundTrip(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := connectFar(t, rtt.Of(ocean).Get)
		var reads sync.WaitGroup
		for range 500 {
			time.Sleep(time.Millisecond) // each read gets its own frame
			reads.Go(func() {
				begun := time.Now()
				if _, err := p.Read(t.Context(), "s", 1, nil); !t.Failed() && (err != nil || time.Since(begun) != ocean) {
					t.Errorf("a read took %v: %v", time.Since(begun), err)
				}
			})
		}
		reads.Wait()
	})
}
