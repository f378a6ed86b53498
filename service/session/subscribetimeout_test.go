package session_test

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/net/rtt"
	"github.com/chatnode/chatnode/service/session/sessiontest"
	"github.com/chatnode/chatnode/service/subscription"
	"github.com/chatnode/chatnode/wire"
)

// earlyTimeout is a cluster whose leader reports a timeout for one read, before the caller's own deadline.
type earlyTimeout struct {
	*sessiontest.Cluster
	pending atomic.Bool
}

func (b *earlyTimeout) Read(ctx context.Context, req []byte) ([]byte, error) {
	if b.pending.Swap(false) {
		return nil, chat.E("read", chat.Timeout, "", nil)
	}
	return b.Cluster.Read(ctx, req)
}

func TestSubscriptionRetriesAfterTheLeadersTimeout(t *testing.T) {
	t.Parallel()
	b := &earlyTimeout{Cluster: sessiontest.New(t)}
	b.Room(t, "r", "bob")
	deps := b.Deps()
	sessiontest.UseBackend(deps, b)
	deps.Subscriptions.Accesses = subscription.NewAccesses(b, nil)
	d := sessiontest.Login(t, sessiontest.Config(), deps, "bob", "d")
	b.pending.Store(true)
	d.Send(`{"type":"subscribe","ref":1,"conv":"r","from":1}`)
	if r := d.Answer(1); r.Type != wire.Subscribed || b.pending.Load() {
		t.Errorf("got %+v; the timeout is still pending: %t", r, b.pending.Load())
	}
}

// otherRegion is a cluster that reports a long round-trip time.
type otherRegion struct{ *sessiontest.Cluster }

func (otherRegion) RoundTrip() *rtt.Estimate { return rtt.Of(200 * time.Millisecond) }

// lateStream is a buffer whose stream starts after a delay.
type lateStream struct {
	subscription.Tail
	delay   time.Duration
	awaited *atomic.Bool
}

func (l lateStream) AwaitStream(ctx context.Context) {
	l.awaited.Store(mono.Sleep(ctx, l.delay))
	l.Tail.AwaitStream(ctx)
}

// On a LAN, a subscription waits briefly for its stream, which saves a read. Far from the nodes, waiting would double its latency.
func TestOnlyANearSubscriptionWaitsForTheStream(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		delay     time.Duration
		far, want bool
	}{{time.Millisecond, false, true}, {time.Hour, false, false}, {time.Millisecond, true, false}} {
		delay, want := tc.delay, tc.want
		synctest.Test(t, func(t *testing.T) {
			c := sessiontest.New(t)
			c.Room(t, "r", "bob")
			deps := c.Deps()
			if tc.far {
				sessiontest.UseBackend(deps, otherRegion{c})
			}
			var awaited atomic.Bool
			deps.Subscriptions.Tails = func(id chat.ConvID, live bool, moved func()) subscription.Tail {
				return lateStream{c.Tails(id, live, moved), delay, &awaited}
			}
			d := sessiontest.Login(t, sessiontest.Config(), deps, "bob", "d")
			d.Send(`{"type":"subscribe","ref":1,"conv":"r","from":1}`)
			if r := d.Answer(1); r.Type != wire.Subscribed || awaited.Load() != want {
				t.Errorf("with the stream after %v, got %+v; waited for the stream: %t", delay, r, awaited.Load())
			}
		})
	}
}
