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

const (
	movesGather  = 10 * time.Millisecond // what moves within it is told together
	largeFollows = 500                   // a conversation that more users follow tells them only every largeRest
	largeRest    = 5 * time.Second
	keepFollowed = time.Minute // a user whom nobody follows any more: he may come back
)

// Follower is told that the feed of a user may have changed in a group, or with [shard.Meta] in
// any. It must not block.
type Follower interface {
	FeedMoved(user chat.UserID, g shard.GroupID)
}

// Source reads the groups that this node leads.
type Source interface {
	// Conversations calls fn with the conversations in a group of which each user is a member, and
	// his place in users. fn does not keep the id.
	Conversations(g shard.GroupID, users []chat.UserID, fn func(user int, conv []byte)) error
	// WaitApplied returns when whoever reads the group sees the entry of its log.
	WaitApplied(ctx context.Context, g shard.GroupID, index uint64) error
}

// Moves tells followers whose feeds the conversations change that this node leads. It reads in which
// conversations a user is when somebody begins to follow him, and then hears who joins and leaves.
type Moves struct {
	source Source
	wake   chan struct{} // holds one token while there is work

	mu       sync.Mutex // guards what follows and all that it holds
	users    map[chat.UserID]*followed
	byNumber []*followed // nil for a free number
	free     []uint32
	idle     []idleUser // the longest first
	groups   map[shard.GroupID]*ledGroup
}

// followed is a user whose feed somebody follows, or has followed lately.
type followed struct {
	id        chat.UserID
	number    uint32
	followers []Follower
	idle      int64 // since when nobody does, as mono.Now
}

type idleUser struct {
	u     *followed
	since int64
}

// NewMoves makes the moves of a node.
func NewMoves(s Source) *Moves {
	return &Moves{source: s, wake: make(chan struct{}, 1), users: make(map[chat.UserID]*followed), groups: make(map[shard.GroupID]*ledGroup)}
}

// Follow tells f of the feed of a user: first as soon as no change is missed any more, then of each.
func (m *Moves) Follow(user chat.UserID, f Follower) {
	m.mu.Lock()
	defer m.mu.Unlock()
	u := m.users[user]
	if u == nil {
		u = m.enter(user)
		for _, g := range m.groups {
			g.unread = append(g.unread, u)
		}
	} else {
		for _, g := range m.groups {
			g.told[u.number] = struct{}{}
		}
	}
	if !slices.Contains(u.followers, f) {
		u.followers = append(u.followers, f)
	}
	signal(m.wake)
}

// Unfollow ends it.
func (m *Moves) Unfollow(user chat.UserID, f Follower) {
	m.mu.Lock()
	defer m.mu.Unlock()
	u := m.users[user]
	if u == nil || !slices.Contains(u.followers, f) {
		return
	}
	u.followers = slices.DeleteFunc(slices.Clone(u.followers), func(g Follower) bool { return g == f })
	if len(u.followers) == 0 {
		u.idle = mono.Now()
		m.idle = append(m.idle, idleUser{u, u.idle})
	}
}

func (m *Moves) enter(user chat.UserID) *followed {
	u := &followed{id: user}
	if n := len(m.free); n > 0 {
		u.number, m.free = m.free[n-1], m.free[:n-1]
		m.byNumber[u.number] = u
	} else {
		u.number = uint32(len(m.byNumber))
		m.byNumber = append(m.byNumber, u)
	}
	m.users[user] = u
	return u
}

// forget drops those whom nobody has followed for long.
func (m *Moves) forget(now int64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for len(m.idle) > 0 && now-m.idle[0].since > int64(keepFollowed) {
		u, since := m.idle[0].u, m.idle[0].since
		m.idle = m.idle[1:]
		if len(u.followers) > 0 || u.idle != since {
			continue
		}
		for _, g := range m.groups {
			g.members.forget(u.number)
		}
		delete(m.users, u.id)
		m.byNumber[u.number] = nil
		m.free = append(m.free, u.number)
	}
}

// Run tells followers until ctx ends.
func (m *Moves) Run(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-m.wake:
		}
		m.forget(mono.Now())
		m.mu.Lock()
		led := maps.Clone(m.groups)
		m.mu.Unlock()
		for _, g := range led {
			m.tell(ctx, g)
			m.read(ctx, g)
		}
		if !mono.Sleep(ctx, movesGather) {
			return
		}
	}
}
