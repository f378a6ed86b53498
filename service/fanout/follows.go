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

// After a change of leaders every follower looks again, so many of them at a time.
const (
	renewAtOnce = 100
	renewPause  = 100 * time.Millisecond
)

// Follows knows which users of this node follow their feeds, and has all nodes tell of
// them: each may lead some of their conversations.
type Follows struct {
	local  *Moves
	others func(user chat.UserID, on bool) // tells the other nodes; it must not block
	again  chan struct{}

	mu    sync.Mutex // guards users; held while nodes are told, so that they hear it in order
	users map[chat.UserID]map[*func(shard.GroupID)]struct{}
}

// NewFollows makes the follows of a node.
func NewFollows(local *Moves, others func(user chat.UserID, on bool)) *Follows {
	return &Follows{local: local, others: others, again: make(chan struct{}, 1), users: make(map[chat.UserID]map[*func(shard.GroupID)]struct{})}
}

// Open calls moved, which must not block, now and whenever the feed of a user may have
// changed in a group, or with [shard.Meta] in any, until stop is called.
func (f *Follows) Open(user chat.UserID, moved func(shard.GroupID)) (stop func()) {
	f.mu.Lock()
	if f.users[user] == nil {
		f.users[user] = make(map[*func(shard.GroupID)]struct{})
		f.local.Follow(user, f)
		f.others(user, true)
	}
	f.users[user][&moved] = struct{}{}
	f.mu.Unlock()
	moved(shard.Meta) // what has changed before this is told by nobody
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

// Users are those who follow their feeds.
func (f *Follows) Users() []chat.UserID {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Collect(maps.Keys(f.users))
}

// Renew lets all followers look again: a leader may have gone before it told of a move.
func (f *Follows) Renew() { signal(f.again) }

// Run does what Renew asks for until ctx ends.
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
