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
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
)

// members is a group as [Moves] reads it: what is applied and what is in its log.
type members struct {
	mu      sync.Mutex
	in      map[chat.ConvID][]chat.UserID
	reads   int
	reading func() // once, when the next read has taken its view
}

func (s *members) Conversations(_ shard.GroupID, users []chat.UserID, fn func(user int, conv []byte)) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.reads++
	for i, u := range users {
		for conv, in := range s.in {
			if slices.Contains(in, u) {
				fn(i, []byte(conv))
			}
		}
	}
	if s.reading != nil {
		s.reading()
		s.reading = nil
	}
	return nil
}

func (*members) Lacks(shard.GroupID, fsm.UserKey, uint64) bool { return false }

func (*members) WaitApplied(context.Context, shard.GroupID, uint64) error { return nil }

// ear is a follower that keeps of whom it hears.
type ear struct{ users map[chat.UserID]bool }

func (e *ear) FeedMoved(u chat.UserID, _ shard.GroupID, _ *Update) { e.users[u] = true }

// heard gives what was told since the last call.
func (e *ear) heard(t *testing.T, m *Moves, g *ledGroup) []chat.UserID {
	t.Helper()
	for range 3 { // what is read is told in the next pass
		g.rested = mono.Now()
		m.tell(t.Context(), g)
		m.read(t.Context(), g)
	}
	users := slices.Sorted(maps.Keys(e.users))
	clear(e.users)
	return users
}

// TestFollowersHearOfTheirConversations: each user hears of his own, until he stops, and a
// follower that comes later looks at once.
func TestFollowersHearOfTheirConversations(t *testing.T) {
	moves := NewMoves(&members{in: map[chat.ConvID][]chat.UserID{"tea": {"ann", "bob"}, "work": {"ann"}}})
	sink := moves.Group(1)
	moves.Lead(1)
	told := map[bool][]chat.UserID{}
	follows := NewFollows(moves, func(u chat.UserID, i Interest) { told[i != Unfollowed] = append(told[i != Unfollowed], u) })
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() {
		defer close(done)
		moves.Run(ctx)
	}()
	defer func() { cancel(); <-done }()

	heard := make(chan chat.UserID, 16)
	next := func(want chat.UserID) {
		t.Helper()
		select {
		case got := <-heard:
			if got != want {
				t.Errorf("%s hears, want %s", got, want)
			}
		case <-time.After(time.Minute):
			t.Fatalf("%s hears nothing", want)
		}
	}
	stop := follows.Open("bob", func(shard.GroupID) { heard <- "bob" })
	next("bob") // nothing is missed from now on
	sink.Moved(1, "work", 1)
	sink.Moved(1, "tea", 1)
	next("bob")
	stop()
	stop = follows.Open("ann", func(shard.GroupID) { heard <- "ann" })
	defer stop()
	next("ann")
	sink.Moved(2, "tea", 2)
	next("ann")
	sink.Marked(3, "tea", "ann", 2, 2)
	next("ann")
	if len(heard) != 0 || len(told[true]) != 2 || len(told[false]) != 1 {
		t.Errorf("%d hear too much; other nodes were told %v", len(heard), told)
	}
}

// TestMembershipIsFollowed: who joins and leaves is told and then hears of the conversation or not,
// also when it happens while his conversations are read; and a new leader reads them again.
func TestMembershipIsFollowed(t *testing.T) {
	source := &members{in: map[chat.ConvID][]chat.UserID{"tea": {"ann"}}}
	m, e := NewMoves(source), &ear{make(map[chat.UserID]bool)}
	sink := m.Group(1)
	m.Lead(1)
	expect := func(when string, want ...chat.UserID) {
		t.Helper()
		if got := e.heard(t, m, sink.g); !slices.Equal(got, want) {
			t.Errorf("%s: %v hear, want %v", when, got, want)
		}
	}
	change := func(conv chat.ConvID, role chat.Role, u chat.UserID) {
		sink.MembersChanged(1, conv, []chat.Change{{User: u, Role: role}})
	}
	m.Follow("ann", e, Signals)
	m.Follow("bob", e, Signals)
	expect("at first", "ann", "bob")
	sink.Moved(1, "tea", 2)
	expect("a message", "ann")
	change("tea", chat.Writer, "bob")
	expect("joined", "bob")
	sink.Moved(1, "tea", 3)
	expect("a message to both", "ann", "bob")
	change("tea", chat.NoRole, "ann")
	expect("left", "ann")
	sink.Moved(1, "tea", 4)
	expect("a message after it", "bob")

	source.in = map[chat.ConvID][]chat.UserID{"tea": {"cy"}, "work": {"bob"}}
	source.reading = func() { change("tea", chat.NoRole, "cy"); source.in["tea"] = nil }
	m.Follow("cy", e, Signals)
	expect("left while it was read", "cy")
	sink.Moved(1, "tea", 5)
	expect("a message after that", "bob")

	m.Resign(1)
	sink = m.Group(1)
	m.Lead(1)
	expect("a new leader", "ann", "bob", "cy")
	sink.Moved(1, "tea", 6)
	sink.Moved(1, "work", 6)
	expect("messages there", "bob")
	m.Unfollow("bob", e)
	sink.Moved(1, "work", 7)
	expect("a message to who has gone")
	reads := source.reads
	m.Follow("bob", e, Signals)
	expect("he comes back", "bob")
	if source.reads != reads {
		t.Error("his conversations were read again")
	}
	m.Unfollow("bob", e)
	m.forget(mono.Now() + int64(time.Hour))
	if len(m.users) != 2 || len(sink.g.members.of) != 0 {
		t.Errorf("after an hour %v and %v are kept", m.users, sink.g.members.of)
	}
}

// TestManyConversationsAreAddedInSteps: whoever applies entries waits for the lock, and may take it in
// between, also to say that the user has left one of the conversations.
func TestManyConversationsAreAddedInSteps(t *testing.T) {
	m, e := NewMoves(&members{in: map[chat.ConvID][]chat.UserID{"tea": {"ann"}}}), &ear{make(map[chat.UserID]bool)}
	sink := m.Group(1)
	m.Lead(1)
	m.Follow("ann", e, Signals)
	e.heard(t, m, sink.g)
	many := make([]uint64, 2*addAtOnce+1)
	for i := range many {
		many[i] = uint64(i)
	}
	rest := m.add(sink.g, m.users["ann"], many, false)
	if len(rest) != addAtOnce+1 {
		t.Fatalf("%d are left after one step, want %d", len(rest), addAtOnce+1)
	}
	sink.MembersChanged(1, "work", []chat.Change{{User: "ann", Role: chat.NoRole}})
	if rest = m.add(sink.g, m.users["ann"], rest, false); len(rest) != 0 || len(sink.g.unread) != 1 {
		t.Errorf("after ann has left a conversation %d are added and %d users read again", len(rest), len(sink.g.unread))
	}
	e.heard(t, m, sink.g)
	if n := len(sink.g.members.of[0]); n != 1 {
		t.Errorf("ann is in %d conversations, want 1", n)
	}
}

// TestLargeConversationsRest: many followers are told once, and again after a while; so is who has
// more conversations than there is room for.
func TestLargeConversationsRest(t *testing.T) { synctest.Test(t, largeConversationsRest) }

func largeConversationsRest(t *testing.T) {
	t.Helper()
	source := &members{in: map[chat.ConvID][]chat.UserID{"small": {"ann"}}}
	m, e := NewMoves(source), &ear{make(map[chat.UserID]bool)}
	sink := m.Group(1)
	m.Lead(1)
	for i := range largeFollows + 1 {
		u := chat.UserID(rune('0' + i))
		m.Follow(u, e, Signals)
		source.in["large"] = append(source.in["large"], u)
	}
	for range largeFollows/readAtOnce + 1 {
		e.heard(t, m, sink.g)
	}
	sink.g.members.most = sink.g.members.pairs
	m.Follow("ann", e, Signals)
	e.heard(t, m, sink.g)
	inASecond := func() (users []chat.UserID) {
		for range 10 {
			users = append(users, e.heard(t, m, sink.g)...)
			time.Sleep(time.Second / 10)
		}
		return users
	}
	sink.Moved(1, "large", 1)
	if n := len(inASecond()); n != largeFollows+2 {
		t.Errorf("%d users hear, want all", n)
	}
	sink.Moved(1, "large", 2)
	if list := inASecond(); len(list) != 0 {
		t.Errorf("%d hear again at once", len(list))
	}
	time.Sleep(largeRest)
	if n := len(inASecond()); n != largeFollows+2 {
		t.Errorf("%d users hear after the rest, want all", n)
	}
}
