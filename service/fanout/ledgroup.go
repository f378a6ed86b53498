package fanout

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
)

// The conversations of users who begin to be followed are read for so many of them at a time, in a
// part of one processor: appends come first.
const (
	readAtOnce = 100
	readShare  = 4   // the reciprocal of the part
	addAtOnce  = 256 // conversations under one lock, for which whoever applies entries may wait
)

// ledGroup is what [Moves] knows of a group that this node leads. It is guarded by its lock.
type ledGroup struct {
	id      shard.GroupID
	index   uint64 // of the newest change that was heard of
	members memberships
	moved   map[uint32]struct{} // the places of conversations
	told    map[uint32]struct{} // the numbers of users who have to hear, besides those of moved
	resting map[uint32]int64    // large conversations, until when

	begun  bool
	gained bool                // slots, since unread was filled
	unread []*followed         // whose conversations are to be read
	left   map[uint32]struct{} // who has left one since that began
	rested int64               // when it may go on
}

// GroupMoves takes the events of one group.
type GroupMoves struct {
	m *Moves
	g *ledGroup
}

// Group gives who takes the events of a group from now on. They begin before [Moves.Lead] says so.
func (m *Moves) Group(id shard.GroupID) GroupMoves {
	m.mu.Lock()
	defer m.mu.Unlock()
	g := &ledGroup{
		id: id, members: newMemberships(), moved: make(map[uint32]struct{}), told: make(map[uint32]struct{}),
		resting: make(map[uint32]int64), left: make(map[uint32]struct{}),
	}
	m.groups[id] = g
	return GroupMoves{m, g}
}

// Lead says that this node leads a group, and hears all that happens in it.
func (m *Moves) Lead(id shard.GroupID) {
	m.mu.Lock()
	defer m.mu.Unlock()
	g := m.groups[id]
	if g == nil || g.begun {
		return
	}
	g.begun = true
	m.readAll(g)
	signal(m.wake)
}

// readAll has the conversations of all users read. The lock is held.
func (m *Moves) readAll(g *ledGroup) {
	g.unread, g.gained = slices.Collect(maps.Values(m.users)), false
}

// Gained says that a group has got slots, and with them conversations of whose members nothing was heard here. All users
// are read again, but only after those who wait already: moves follow each other closely.
func (m *Moves) Gained(id shard.GroupID) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if g := m.groups[id]; g != nil {
		g.gained = true
		signal(m.wake)
	}
}

// Resign says that another node leads a group.
func (m *Moves) Resign(id shard.GroupID) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.groups, id)
}

// Moved implements [fsm.FeedSink].
func (s GroupMoves) Moved(index uint64, conv chat.ConvID, _ chat.Seq) {
	hash := s.g.members.hash([]byte(conv))
	s.m.mu.Lock()
	defer s.m.mu.Unlock()
	s.g.index = index
	if place, ok := s.g.members.places[hash]; ok {
		s.g.moved[place] = struct{}{}
		signal(s.m.wake)
	}
	if len(s.g.members.convs[anyConv].users) > 0 {
		s.g.moved[anyConv] = struct{}{}
		signal(s.m.wake)
	}
}

// MembersChanged implements [fsm.FeedSink].
func (s GroupMoves) MembersChanged(index uint64, conv chat.ConvID, changes []chat.Change) {
	s.m.mu.Lock()
	defer s.m.mu.Unlock()
	s.g.index = index
	for _, c := range changes {
		u := s.m.users[c.User]
		if u == nil {
			continue
		}
		if c.Role != chat.NoRole {
			s.g.members.add(u.number, s.g.members.hash([]byte(conv)))
		} else {
			s.g.members.remove(u.number, s.g.members.hash([]byte(conv)))
			s.g.left[u.number] = struct{}{}
		}
		s.g.told[u.number] = struct{}{}
		signal(s.m.wake)
	}
}

// Marked implements [fsm.FeedSink]: the other devices of a user show what he has read.
func (s GroupMoves) Marked(index uint64, _ chat.ConvID, user chat.UserID, _, _ chat.Seq) {
	s.m.mu.Lock()
	defer s.m.mu.Unlock()
	s.g.index = index
	if u := s.m.users[user]; u != nil {
		s.g.told[u.number] = struct{}{}
		signal(s.m.wake)
	}
}

// take gives the users who have to hear of changes up to index.
func (m *Moves) take(g *ledGroup, now int64) (users map[uint32]struct{}, index uint64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	maps.DeleteFunc(g.resting, func(_ uint32, until int64) bool { return now >= until })
	for place := range g.moved {
		list := g.members.convs[place].users
		if place == anyConv || len(list) > largeFollows {
			if g.resting[place] != 0 {
				continue
			}
			g.resting[place] = now + int64(largeRest)
			time.AfterFunc(largeRest, func() { signal(m.wake) })
		}
		delete(g.moved, place)
		for _, n := range list {
			g.told[n] = struct{}{}
		}
	}
	users, g.told = g.told, make(map[uint32]struct{})
	return users, g.index
}

// tell tells the followers of whom something has changed, once they can read it.
func (m *Moves) tell(ctx context.Context, g *ledGroup) {
	users, index := m.take(g, mono.Now())
	if len(users) == 0 || m.source.WaitApplied(ctx, g.id, index) != nil {
		return // led elsewhere by now: who leads it tells, and followers look again
	}
	for n := range users {
		m.mu.Lock()
		u := m.byNumber[n]
		var followers []Follower
		if u != nil {
			followers = u.followers
		}
		m.mu.Unlock()
		for _, f := range followers {
			f.FeedMoved(u.id, g.id)
		}
	}
}

// read reads the conversations of the next users of whom none is known, and has them told: what has
// moved before is told by nobody.
func (m *Moves) read(ctx context.Context, g *ledGroup) {
	began := mono.Now()
	m.mu.Lock()
	if g.gained && len(g.unread) == 0 {
		m.readAll(g)
	}
	n := min(len(g.unread), readAtOnce)
	if began < g.rested {
		n = 0
	}
	users, index := g.unread[:n:n], g.index
	g.unread = g.unread[n:]
	clear(g.left)
	m.mu.Unlock()
	if n == 0 || m.source.WaitApplied(ctx, g.id, index) != nil {
		return
	}
	ids, convs := make([]chat.UserID, n), make([][]uint64, n)
	for i, u := range users {
		ids[i] = u.id
	}
	err := m.source.Conversations(g.id, ids, func(i int, conv []byte) { convs[i] = append(convs[i], g.members.hash(conv)) })
	for i, u := range users {
		for rest := m.add(g, u, convs[i], err != nil); len(rest) > 0; {
			rest = m.add(g, u, rest, false)
		}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	rest := (readShare - 1) * mono.Since(began)
	g.rested = mono.Now() + int64(rest)
	signal(m.wake)
	time.AfterFunc(rest, func() { signal(m.wake) })
}

// add notes the first of the conversations in which a user is, by their hashes, and gives the others.
// His are read again if that has failed, or if he has left one meanwhile.
func (m *Moves) add(g *ledGroup, u *followed, convs []uint64, failed bool) (rest []uint64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.users[u.id] != u {
		return nil
	}
	if _, left := g.left[u.number]; left || failed {
		g.members.forget(u.number)
		g.unread = append(g.unread, u)
		return nil
	}
	n := min(len(convs), addAtOnce)
	for _, hash := range convs[:n] {
		g.members.add(u.number, hash)
	}
	if n == len(convs) {
		g.told[u.number] = struct{}{}
	}
	return convs[n:]
}
