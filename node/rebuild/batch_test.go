package rebuild

import (
	"context"
	"fmt"
	"io"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/changes"
	"github.com/chatnode/chatnode/fsm/conv/verify"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/fsm/webhook"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// roundTrips counts the requests to a node.
type roundTrips struct {
	node caller
	n    int
}

func (r *roundTrips) call(ctx context.Context, req *Request, stream io.Writer) (Reply, error) {
	r.n++
	return r.node.call(ctx, req, stream)
}

func TestReconcileTakesFewRoundTrips(t *testing.T) {
	t.Parallel()
	state, err := store.OpenState(t.TempDir(), store.StateOptions{})
	check(t, err)
	t.Cleanup(func() { check(t, state.Close()) })
	groups, err := groupsOf(state, 2)
	check(t, err)
	w := &world{groups: []replayer{newReplayer(groups[0]), newReplayer(groups[1])}}
	w.everywhere(t, fsm.RaiseLevel{To: fsm.Level4})
	for i := range 200 {
		u, address := chat.UserID(fmt.Sprint("user", i)), fmt.Sprintf("user%d@example.org", i)
		w.do(t, fsmtest.Epoch, user.Register{User: u}, user.SetHandle{User: u, Handle: address})
		if i%2 == 0 {
			w.do(t, fsmtest.Epoch, user.ClaimHandle{User: u, Handle: address})
		}
	}
	ahead := make([]changes.Offset, shard.Slots)
	for s := range ahead {
		ahead[s] = 9
	}
	w.index++
	w.in(t, 1, fsmtest.Epoch, webhook.Put{Name: "a", Settings: webhook.Settings{URL: "u"}, ID: 7, Secret: "s", Offsets: ahead})

	b := &builder{stores: datadir.Stores{State: state}}
	far := &roundTrips{node: b}
	b.nodes = []caller{b, far}
	want, _, err := b.reconcile(t.Context(), 1, &Layout{Slots: shard.Spread(2), Nodes: []int{0, 0}})
	check(t, err)
	got, _, err := b.reconcile(t.Context(), 1, &Layout{Slots: shard.Spread(2), Nodes: []int{0, 1}})
	check(t, err)
	if diff := cmp.Diff(want, got); diff != "" || len(want) < 50 {
		t.Errorf("%d writes (-on one node +on two):\n%s", len(want), diff)
	}
	if far.n == 0 || far.n > 4 {
		t.Errorf("%d round trips, want 1 to 4", far.n)
	}
}

func TestForkTakesFewRoundTrips(t *testing.T) {
	t.Parallel()
	const conversations = 1500
	a, b := newWorld(t, 1, fsm.Level3), newWorld(t, 1, fsm.Level3)
	for i := range uint64(conversations) {
		create := fsmtest.Group(chat.ConvID(fmt.Sprint("g", i)), "ann", newID(i))
		a.do(t, fsmtest.Epoch, create)
		b.do(t, fsmtest.Epoch, create)
	}
	a.do(t, fsmtest.Epoch, fsmtest.Send("g1", "ann", newID(1<<20), "only here"), fsmtest.Group("a", "ann", newID(1<<21)))
	b.do(t, fsmtest.Epoch, fsmtest.Send("g2", "ann", newID(1<<20), "only there"), fsmtest.Group("b", "ann", newID(1<<21)))
	for _, want := range []chat.ConvID{"", "g1"} {
		trips := 0
		got, err := verify.ForkFrom(view(t, a.states()[0]), 1, func(wanted []verify.Root) ([]verify.Root, error) {
			trips++
			return verify.Roots(view(t, b.states()[0]), 1, wanted)
		})
		check(t, err)
		if got != want || trips > 2 {
			t.Errorf("found %q in %d round trips, want %q in at most 2", got, trips, want)
		}
		b.do(t, fsmtest.Epoch, fsmtest.Send("g1", "ann", newID(1<<22), "different"))
	}
}
