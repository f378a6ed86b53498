package fanout

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/net/ratelimit"
	"github.com/chatnode/chatnode/shard"
)

const (
	movesGather  = 5 * time.Millisecond // the sustained interval between two passes; the changes in between are combined
	movesBurst   = 16                   // passes that may follow each other without a pause
	keepFollowed = time.Minute          // how long to keep a user without subscribers, in case the user reconnects
)

// Follower is notified that a user's conversation list (feed) may have changed in a Raft group. The group [shard.Meta] stands for any
// group. The update is nil unless the follower's [Interest] asks for it, and may be nil even then. FeedMoved must not block.
type Follower interface {
	FeedMoved(user chat.UserID, g shard.GroupID, update *Update)
}

// following is a follower's subscription to one user.
type following struct {
	Follower
	interest Interest
}

// Source reads the Raft groups that this node leads.
type Source interface {
	// Conversations calls fn for each conversation in the Raft group that has one of the given users as a member. It passes that user's
	// index in `users`. It includes the conversations that a slot move is copying to the group. The callback must not retain conv.
	Conversations(g shard.GroupID, users []chat.UserID, fn func(user int, conv []byte)) error
	// Lacks reports whether the group has applied the given log index, and certainly has no conversation of the user, not even
	// one that the user has left. It must not block.
	Lacks(g shard.GroupID, user fsm.UserKey, index uint64) bool
	// WaitApplied blocks until the Raft log entry at index is visible to reads of the group.
	WaitApplied(ctx context.Context, g shard.GroupID, index uint64) error
}

// Moves notifies subscribers when a user's conversation list (feed) changes in a Raft group that this node leads. It loads a user's
// memberships on the first subscription, and then keeps them current from join and leave events.
type Moves struct {
	source Source
	wake   chan struct{} // holds one token while there is work

	readLed    ReadLed         // nil if only signals are sent
	updateRate *ratelimit.Rate // by user

	mu       sync.Mutex // guards the fields below and everything that they reference
	users    map[chat.UserID]*followed
	byNumber []*followed // indexed by user number; nil for an unused number
	free     []uint32
	idle     []idleUser // users without subscribers, longest idle first
	groups   map[shard.GroupID]*ledGroup
	pending  []*ledGroup // the groups that may have work
}

// followed is a user whose conversation list (feed) has subscribers, or had them recently.
type followed struct {
	id        chat.UserID
	key       fsm.UserKey
	number    uint32
	followers []following // copied when an element changes, so that it can be read without the lock
	idle      int64       // when the last subscriber left, from mono.Now
}

type idleUser struct {
	u     *followed
	since int64
}

// NewMoves returns the [Moves] for a node, which reports changes to users' conversation lists.
func NewMoves(s Source) *Moves {
	return &Moves{
		source: s, wake: make(chan struct{}, 1), updateRate: ratelimit.New(1, UpdateEvery, UpdateBurst),
		users: make(map[chat.UserID]*followed), groups: make(map[shard.GroupID]*ledGroup),
	}
}

// Follow subscribes f to a user's conversation list (feed). For each Raft group that may have conversations of the user, it notifies f
// when change tracking has started. It then notifies f after each change in any group. A further call replaces the interest.
func (m *Moves) Follow(user chat.UserID, f Follower, interest Interest) {
	m.mu.Lock()
	defer m.mu.Unlock()
	u, loaded := m.users[user]
	if !loaded {
		u = m.enter(user)
	}
	for _, g := range m.groups {
		if m.lacks(g, u) {
			continue
		}
		if loaded {
			g.told.add(u.number, false)
		} else {
			g.unread = append(g.unread, u)
		}
		m.schedule(g)
	}
	u.followers = append(u.followersBut(f), following{f, interest})
}

// followersBut returns a copy of the user's followers, without f.
func (u *followed) followersBut(f Follower) []following {
	return slices.DeleteFunc(slices.Clone(u.followers), func(other following) bool { return other.Follower == f })
}

// lacks reports whether a Raft group has nothing to load or report for a user. If the user joins a conversation later, an event reports it.
// The caller must hold m.mu.
func (m *Moves) lacks(g *ledGroup, u *followed) bool {
	_, isIndex := userOfIndex(u.id)
	return u.id != ChangeStream && !isIndex && m.source.Lacks(g.id, u.key, g.index)
}

// schedule makes [Moves.Run] look at a Raft group. The caller must hold m.mu.
func (m *Moves) schedule(g *ledGroup) {
	if !g.pending {
		g.pending, m.pending = true, append(m.pending, g)
		signal(m.wake)
	}
}

// scheduleAfter calls [Moves.schedule] after a delay.
func (m *Moves) scheduleAfter(delay time.Duration, g *ledGroup) {
	time.AfterFunc(delay, func() {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.schedule(g)
	})
}

// takePending returns the scheduled groups that this node still leads.
func (m *Moves) takePending() []*ledGroup {
	m.mu.Lock()
	defer m.mu.Unlock()
	due := m.pending
	m.pending = nil
	for _, g := range due {
		g.pending = false
	}
	return slices.DeleteFunc(due, func(g *ledGroup) bool { return m.groups[g.id] != g })
}

// Unfollow cancels the subscription of f to a user's conversation list (feed).
func (m *Moves) Unfollow(user chat.UserID, f Follower) {
	m.mu.Lock()
	defer m.mu.Unlock()
	u := m.users[user]
	if u == nil || len(u.followers) == 0 {
		return
	}
	u.followers = u.followersBut(f)
	if len(u.followers) == 0 {
		u.idle = mono.Now()
		m.idle = append(m.idle, idleUser{u, u.idle})
		signal(m.wake) // lets Run drop the users who have been idle for long enough, even if no group has work
	}
}

func (m *Moves) enter(user chat.UserID) *followed {
	u := &followed{id: user, key: fsm.KeyOfUser(user)}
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

// forget drops the users who have had no subscribers for keepFollowed.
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
			delete(g.toldAt, u.number)
		}
		delete(m.users, u.id)
		m.byNumber[u.number] = nil
		m.free = append(m.free, u.number)
	}
}

// Run notifies subscribers until ctx is canceled.
func (m *Moves) Run(ctx context.Context) {
	var passes ratelimit.Pacer
	for {
		select {
		case <-ctx.Done():
			return
		case <-m.wake:
		}
		m.forget(mono.Now())
		for _, g := range m.takePending() {
			m.sweepGained(g)
			m.tell(ctx, g)
			m.read(ctx, g)
		}
		if pause := passes.Pause(movesGather, movesBurst); pause > 0 && !mono.Sleep(ctx, pause) {
			return
		}
	}
}
