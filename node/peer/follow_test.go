package peer

import (
	"context"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/service/fanout"
	"github.com/chatnode/chatnode/shard"
)

// tea is the only conversation, with everybody in it.
type tea struct{}

func (tea) Conversations(_ shard.GroupID, users []chat.UserID, fn func(user int, conv []byte)) error {
	for i := range users {
		fn(i, []byte("tea"))
	}
	return nil
}

func (tea) Lacks(shard.GroupID, fsm.UserKey, uint64) bool { return false }

func (tea) WaitApplied(context.Context, shard.GroupID, uint64) error { return nil }

// TestFollowedFeedsAreTold: whoever follows a feed before the nodes are connected, and
// after, hears of it from the other node; one of the first version is not asked.
func TestFollowedFeedsAreTold(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	moves := fanout.NewMoves(tea{})
	sink := moves.Group(1)
	moves.Lead(1)
	done := make(chan struct{})
	go func() {
		defer close(done)
		moves.Run(ctx)
	}()
	defer func() { cancel(); <-done }()

	own := fanout.NewMoves(nil)
	var pool *Pool
	follows := fanout.NewFollows(own, func(u chat.UserID, interest fanout.Interest) {
		if pool != nil {
			pool.Follow(u, interest)
		}
	})
	heard := make(chan chat.UserID, 64)
	follow := func(u chat.UserID) (stop func()) { return follows.Open(u, func(shard.GroupID) { heard <- u }) }
	expect := func(want chat.UserID) {
		t.Helper()
		wait.True(t, string(want)+" hears", func() bool {
			select {
			case u := <-heard:
				return u == want
			default:
				return false
			}
		})
	}
	stopAnn := follow("ann")

	server := identity("s", "test")
	old, _ := serveAs(t, ServerDeps{Identity: server, Backend: &backend{}, Feed: newSource(), Moves: fanout.NewMoves(nil)}, nil)
	addr, _ := serveAs(t, ServerDeps{Identity: server, Backend: &backend{}, Feed: newSource(), Control: &backend{}, Moves: moves}, nil)
	client := identity("c", "test")
	pool = connect(t, calm(), old, PoolDeps{Identity: client, Follows: func() *fanout.Follows { return follows }})
	wait.True(t, "the node is connected at its previous address", func() bool { return pool.Up("s") })
	pool.SetMap(testMap("s", addr))
	expect("ann") // looks at once
	stopBob := follow("bob")
	defer stopBob()
	expect("bob") // from the other node
	stopAnn()
	sink.Moved(1, "tea", 1)
	expect("bob")
	if len(heard) != 0 {
		t.Errorf("%s hears, who has stopped", <-heard)
	}
}
