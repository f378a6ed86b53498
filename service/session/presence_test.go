package session_test

import (
	"context"
	"slices"
	"testing"

	"github.com/chatnode/chatnode/service/session/sessiontest"
	"github.com/chatnode/chatnode/service/subscription"
	"github.com/chatnode/chatnode/wire"
)

// heldReads is a cluster whose reads wait until they are released.
type heldReads struct {
	*sessiontest.Cluster
	begun    chan struct{} // has room for one
	released chan struct{}
}

func (h *heldReads) Read(ctx context.Context, req []byte) ([]byte, error) {
	select {
	case h.begun <- struct{}{}:
	default:
	}
	select {
	case <-h.released:
		return h.Cluster.Read(ctx, req)
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// TestStrangerHearsNobodyWrite: who subscribes is told who writes once the log has let him in, not before.
func TestStrangerHearsNobodyWrite(t *testing.T) {
	c := sessiontest.New(t)
	c.Room(t, "a", "bob")
	held := &heldReads{Cluster: c, begun: make(chan struct{}, 1), released: make(chan struct{})}
	deps := c.Deps()
	sessiontest.UseBackend(deps, held)
	deps.Subscriptions.Accesses = subscription.NewAccesses(held, nil)
	writes := func(r wire.Reply) bool { return r.Type == wire.Typing }
	bob, eve := sessiontest.Login(t, sessiontest.Config(), deps, "bob", "phone"), sessiontest.Login(t, sessiontest.Config(), deps, "eve", "phone")
	for _, d := range []*sessiontest.Device{bob, eve} {
		d.Send(`{"type":"presence","ref":1,"state":"online"}`)
		d.Answer(1)
	}
	eve.Send(`{"type":"subscribe","ref":2,"conv":"a"}`)
	<-held.begun
	c.Bus.Typing("a", "ann")
	close(held.released)
	if r := eve.Answer(2); r.Type != wire.Error {
		t.Errorf("eve's subscription is answered by %+v", r)
	}
	if got := eve.Got(); slices.ContainsFunc(got, writes) {
		t.Errorf("eve, who is no member, is told who writes: %+v", got)
	}
	bob.Send(`{"type":"subscribe","ref":2,"conv":"a"}`)
	bob.Answer(2)
	c.Bus.Typing("a", "ann")
	bob.Find("that ann writes", func(r *wire.Reply) bool { return writes(*r) && r.User == "ann" })
}
