package fanout

import (
	"context"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
)

// The memberships of newly subscribed users are loaded in batches of readAtOnce users. Loading uses only a fraction of one CPU
// core, so that appends take priority.
const (
	readAtOnce = 100
	skipAtOnce = 2000 // users examined per batch, including those who have no conversation in the Raft group
	readShare  = 4    // loading uses at most 1/readShare of a core
	addAtOnce  = 256  // conversations added per lock acquisition, kept small because applying entries waits for the lock
)

// ledGroup is the state that [Moves] keeps for a Raft group that this node leads. It is guarded by Moves.mu.
type ledGroup struct {
	id      shard.GroupID
	index   uint64 // Raft log index of the latest change seen
	members memberships
	moved   map[uint32]struct{} // indexes of the conversations that have changed
	told    dueUsers            // the users to notify, besides the members of the conversations in `moved`
	toldAt  map[uint32]uint64   // by user number, the value of `index` at the user's latest notification
	sweeps  map[uint64]*sweep   // by the hash of the conversation ID
	gained  []shard.SlotSet     // slots that have arrived, and whose members are not in a sweep yet

	pending bool // the group is in Moves.pending
	begun   bool
	unread  []*followed         // users whose memberships still have to be loaded; may contain nil
	left    map[uint32]struct{} // users who left a conversation during the current load
	rested  int64               // when loading may continue, from mono.Now
}

// dueUsers has the numbers of users who are to be notified. The value says whether their notifications may come with an [Update].
type dueUsers map[uint32]bool

func (d dueUsers) add(user uint32, updatable bool) { d[user] = d[user] || updatable }

// GroupMoves receives the events of one Raft group that change users' conversation lists (feeds).
type GroupMoves struct {
	m *Moves
	g *ledGroup
}

// Group returns the sink for a Raft group's future events. Events start to arrive before [Moves.Lead] is called.
func (m *Moves) Group(id shard.GroupID) GroupMoves {
	m.mu.Lock()
	defer m.mu.Unlock()
	g := &ledGroup{
		id: id, members: newMemberships(), moved: make(map[uint32]struct{}), told: make(dueUsers), toldAt: make(map[uint32]uint64),
		sweeps: make(map[uint64]*sweep), left: make(map[uint32]struct{}), rested: mono.Now(),
	}
	m.groups[id] = g
	return GroupMoves{m, g}
}

// Lead records that this node leads a Raft group and now receives all of its events.
func (m *Moves) Lead(id shard.GroupID) {
	m.mu.Lock()
	defer m.mu.Unlock()
	g := m.groups[id]
	if g == nil || g.begun {
		return
	}
	g.begun = true
	g.unread = slices.Clone(m.byNumber) // far faster than iterating over millions of map entries, while applying entries waits for the lock
	m.schedule(g)
}

// Resign records that this node no longer leads a Raft group.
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
		s.m.schedule(s.g)
	}
	if len(s.g.members.convs[anyConv].users) > 0 {
		s.g.moved[anyConv] = struct{}{}
		s.m.schedule(s.g)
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
		s.g.setMember(u, []byte(conv), c.Role != chat.NoRole)
		s.g.told.add(u.number, true)
		s.m.schedule(s.g)
	}
}

// setMember records that a user has joined or left a conversation. The caller must hold Moves.mu.
func (g *ledGroup) setMember(u *followed, conv []byte, member bool) {
	if member {
		g.members.add(u.number, g.members.hash(conv))
		return
	}
	g.members.remove(u.number, g.members.hash(conv))
	g.left[u.number] = struct{}{}
}

// Marked implements [fsm.FeedSink]. It notifies the user, without pacing, of a new read position or mention.
func (s GroupMoves) Marked(index uint64, _ chat.ConvID, user chat.UserID, _, _ chat.Seq) {
	s.m.mu.Lock()
	defer s.m.mu.Unlock()
	s.g.index = index
	if u := s.m.users[user]; u != nil {
		s.g.told.add(u.number, true)
		s.m.schedule(s.g)
	}
}

// ChangeStream is the pseudo user whose subscribers are notified of changes to the change index. It is not a valid user ID.
const ChangeStream chat.UserID = "~changes"

// ChangeIndexMoved notifies the subscribers of [ChangeStream].
func (s GroupMoves) ChangeIndexMoved(index uint64) { s.Marked(index, "", ChangeStream, 0, 0) }

// take returns the users who must be notified, and the Raft log index of the latest change. It clears the set of pending notifications.
func (m *Moves) take(g *ledGroup, now int64) (users dueUsers, index uint64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.sweep(g, now)
	if len(g.told) > 0 {
		users, g.told = g.told, make(dueUsers)
	}
	return users, g.index
}

// read loads the conversation memberships of the next batch of subscribed users. It then schedules a notification for those users, because
// changes to their conversation lists were not reported before the load.
func (m *Moves) read(ctx context.Context, g *ledGroup) {
	began := mono.Now()
	m.mu.Lock()
	var users []*followed
	for seen := 0; began >= g.rested && len(g.unread) > 0 && len(users) < readAtOnce && seen < skipAtOnce; seen++ {
		if u := g.unread[0]; u != nil && !m.lacks(g, u) {
			users = append(users, u)
		}
		g.unread = g.unread[1:]
	}
	n, index := len(users), g.index
	if n == 0 && began >= g.rested && len(g.unread) > 0 {
		m.schedule(g)
	}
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
	m.schedule(g)
	m.scheduleAfter(rest, g)
}

// add records a user's memberships in the first addAtOnce conversations of a list of conversation hashes, and returns the rest of the list.
// If loading failed or the user has left a conversation in the meantime, add queues the user to be loaded again.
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
		g.told.add(u.number, false)
	}
	return convs[n:]
}
