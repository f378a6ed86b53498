package session_test

import (
	"context"
	"sync/atomic"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/session"
	"github.com/chatnode/chatnode/service/session/sessiontest"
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
	deps.Accesses = session.NewAccesses(b)
	d := sessiontest.Login(t, config(), deps, "bob", "d")
	b.pending.Store(true)
	d.Send(`{"type":"subscribe","ref":1,"conv":"r","from":1}`)
	if r := d.Answer(1); r.Type != wire.Subscribed || b.pending.Load() {
		t.Errorf("got %+v; the timeout is still pending: %t", r, b.pending.Load())
	}
}
