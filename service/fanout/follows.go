package fanout

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
)

// After a leader change, all subscribers refresh their conversation lists, in batches of renewAtOnce users.
const (
	renewAtOnce = 100
	renewPause  = 100 * time.Millisecond
)

// Follows tracks which users on this node are subscribed to their conversation list (feed). It registers each subscription with
// all nodes, because any node may lead some of the user's conversations.
type Follows struct {
	local  *Moves
	others func(user chat.UserID, on bool) // updates the subscription on the other nodes; must not block
	again  chan struct{}

	mu    sync.Mutex // guards users; held while notifying nodes, so that they see changes in order
	users map[chat.UserID]map[*func(shard.GroupID)]struct{}
}

// NewFollows returns the [Follows] for a node, which tracks the subscriptions to users' conversation lists.
func NewFollows(local *Moves, others func(user chat.UserID, on bool)) *Follows {
	return &Follows{local: local, others: others, again: make(chan struct{}, 1), users: make(map[chat.UserID]map[*func(shard.GroupID)]struct{})}
}

// Open subscribes to a user's conversation list (feed) until the returned function `stop` is called. It calls the callback `moved`
// immediately, and then whenever the feed may have changed in a Raft group. If the callback receives [shard.Meta], the feed may have
// changed in any group. The callback must not block.
func (f *Follows) Open(user chat.UserID, moved func(shard.GroupID)) (stop func()) {
	f.mu.Lock()
	if f.users[user] == nil {
		f.users[user] = make(map[*func(shard.GroupID)]struct{})
		f.local.Follow(user, f)
		f.others(user, true)
	}
	f.users[user][&moved] = struct{}{}
	f.mu.Unlock()
	moved(shard.Meta) // changes before the subscription are not reported, so ask for a full refresh
	return func() {
		f.mu.Lock()
		defer f.mu.Unlock()
		delete(f.users[user], &moved)
		if all, ok := f.users[user]; ok && len(all) == 0 {
			delete(f.users, user)
			f.local.Unfollow(user, f)
			f.others(user, false)
		}
	}
}

// FeedMoved implements [Follower].
func (f *Follows) FeedMoved(user chat.UserID, g shard.GroupID) {
	f.mu.Lock()
	all := make([]*func(shard.GroupID), 0, len(f.users[user]))
	for moved := range f.users[user] {
		all = append(all, moved)
	}
	f.mu.Unlock()
	for _, moved := range all {
		(*moved)(g)
	}
}

// Users returns the users who are subscribed to their conversation lists (feeds).
func (f *Follows) Users() []chat.UserID {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Collect(maps.Keys(f.users))
}

// Renew makes all subscribers refresh their conversation lists (feeds), because a leader may have failed before it reported a change.
func (f *Follows) Renew() { signal(f.again) }

// Run performs the refreshes that Renew requests, until ctx is canceled.
func (f *Follows) Run(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-f.again:
		}
		for i, u := range f.Users() {
			if i%renewAtOnce == 0 && !mono.Sleep(ctx, renewPause) {
				return
			}
			f.FeedMoved(u, shard.Meta)
		}
	}
}
