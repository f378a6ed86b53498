package fanout

import (
	"context"
	"maps"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
)

// homes is a [Source] in which each user has one conversation, in the given Raft group.
type homes map[chat.UserID]shard.GroupID

func (h homes) Conversations(g shard.GroupID, users []chat.UserID, fn func(user int, conv []byte)) error {
	for i, u := range users {
		if h[u] == g {
			fn(i, []byte(u))
		}
	}
	return nil
}

func (h homes) Lacks(g shard.GroupID, user fsm.UserKey, _ uint64) bool {
	for u, home := range h {
		if home == g && fsm.KeyOfUser(u) == user {
			return false
		}
	}
	return true
}

func (homes) WaitApplied(context.Context, shard.GroupID, uint64) error { return nil }

func TestOnlyRelevantGroupsNotify(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		moves := NewMoves(homes{"ann": 1, "bob": 2})
		follows := NewFollows(moves, func(chat.UserID, Interest) {})
		var running sync.WaitGroup
		defer running.Wait()
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		running.Go(func() { moves.Run(ctx) })
		running.Go(func() { follows.Run(ctx) })
		lead := func(g shard.GroupID) GroupMoves {
			defer moves.Lead(g)
			return moves.Group(g)
		}
		spread := func(groups int) *shard.Map {
			m, err := shard.New(shard.Map{Cluster: "c", Groups: []shard.Group{{ID: 0}, {ID: 1}, {ID: 2}, {ID: 3}}}, shard.Spread(groups))
			if err != nil {
				t.Fatal(err)
			}
			return m
		}
		follows.SlotsMoved(spread(2))
		time.Sleep(time.Second)
		first := lead(1)
		lead(2)
		third := lead(3)

		type groups = map[chat.UserID][]shard.GroupID
		var mu sync.Mutex
		heard := groups{}
		open := func(u chat.UserID) {
			follows.Open(u, func(g shard.GroupID) {
				mu.Lock()
				defer mu.Unlock()
				heard[u] = append(heard[u], g)
				slices.Sort(heard[u])
			})
		}
		expect := func(when string, want groups) {
			t.Helper()
			time.Sleep(time.Second)
			mu.Lock()
			defer mu.Unlock()
			if !maps.EqualFunc(heard, want, slices.Equal) {
				t.Errorf("%s: got notifications %v, want %v", when, heard, want)
			}
			clear(heard)
		}
		for _, u := range []chat.UserID{"ann", "bob", "cy", ChangeStream} {
			open(u)
		}
		expect("at first", groups{"ann": {1}, "bob": {2}, ChangeStream: {1, 2, 3}})
		third.MembersChanged(1, "tea", []chat.Change{{User: "cy", Role: chat.Writer}})
		expect("after a first membership", groups{"cy": {3}})
		third.Moved(2, "tea", 2)
		expect("after a message", groups{"cy": {3}})
		moves.Resign(2)
		lead(2)
		expect("after an election", groups{"bob": {2}, ChangeStream: {2}})
		follows.LeaderChanged(2, "n2")
		follows.LeaderChanged(1, "")
		follows.LeaderChanged(shard.Meta, "n2")
		expect("when the router learns of it", groups{"bob": {2}, ChangeStream: {2}})
		follows.SlotsMoved(spread(3))
		expect("when a group gets its first slots", groups{"cy": {3}, ChangeStream: {shard.Meta, 3}})
		slot := shard.SlotSetOf(shard.SlotOf("cake"))
		moves.Imported(1, 1, []byte("bob"), []byte("cake"), true)
		moves.Imported(1, 1, []byte("cy"), []byte("cake"), true)
		moves.Imported(1, 2, []byte("cy"), []byte("cake"), false)
		expect("during a slot move", groups{})
		moves.Gained(1, 3, &slot)
		follows.SlotsMoved(spread(3))
		expect("after a slot move", groups{"bob": {1}, ChangeStream: {shard.Meta}})
		first.Moved(4, "cake", 2)
		expect("after a message in the moved conversation", groups{"bob": {1}})
		open("ann")
		expect("on a second device", groups{"ann": {shard.Meta}})
	})
}
