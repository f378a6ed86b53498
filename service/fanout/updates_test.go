package fanout

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/wire"
)

// inbox is a follower that keeps its notifications, with nil for a signal.
type inbox struct{ got []*Update }

func (b *inbox) FeedMoved(_ chat.UserID, _ shard.GroupID, u *Update) { b.got = append(b.got, u) }

func (b *inbox) take() (updates []*Update, signals int) {
	for _, u := range b.got {
		if u == nil {
			signals++
		} else {
			updates = append(updates, u)
		}
	}
	b.got = nil
	return updates, signals
}

// teaRoom is a led group with one conversation, whose members have had their first notification at the log index 1. Each response is a
// copy of its request.
func teaRoom(t *testing.T, size int, interest Interest) (m *Moves, sink GroupMoves, b *inbox) {
	t.Helper()
	source := &members{in: map[chat.ConvID][]chat.UserID{}}
	m, b = NewMoves(source), new(inbox)
	m.SendUpdates(func(_ shard.GroupID, requests [][]byte) ([][]byte, uint64, uint64) { return requests, 7, 1000 })
	sink = m.Group(1)
	m.Lead(1)
	sink.Moved(1, "elsewhere", 1)
	for i := range size {
		user := chat.UserID(fmt.Sprint("user", i))
		source.in["tea"] = append(source.in["tea"], user)
		m.Follow(user, b, interest)
	}
	for len(sink.g.unread) > 0 {
		m.read(t.Context(), sink.g)
		m.tell(t.Context(), sink.g)
	}
	if updates, signals := b.take(); len(updates) > 0 || signals != size {
		t.Fatalf("the first notifications are %d updates and %d signals", len(updates), signals)
	}
	return m, sink, b
}

// Each update continues the one before, until the list changes faster than a session sends it.
func TestUpdatesFormAChain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := reads.FeedQuery{User: "user0", Details: true}
		m, sink, b := teaRoom(t, 1, InterestOf(&q))
		change := func(index uint64) (updates []*Update, signals int) {
			sink.Moved(index, "tea", 1)
			m.tell(t.Context(), sink.g)
			return b.take()
		}
		for q.After = 1; q.After <= UpdateBurst; q.After++ {
			want, err := q.Request()
			if updates, _ := change(q.After + 1); err != nil || len(updates) != 1 || string(updates[0].Response) != string(want) {
				t.Fatalf("after the index %d, the updates are %v: %v", q.After, updates, err)
			}
		}
		if updates, signals := change(10); len(updates) > 0 || signals != 1 {
			t.Errorf("beyond the burst, there are %d updates and %d signals", len(updates), signals)
		}
		time.Sleep(UpdateEvery)
		updates, _ := change(20)
		if len(updates) != 1 {
			t.Fatalf("after a pause, there are %d updates", len(updates))
		}
		if !updates[0].Known(&reads.FeedRow{Version: 1015}, 15) || updates[0].Known(&reads.FeedRow{Version: 1016}, 15) {
			t.Error("after a slot move, the update mistakes which rows a client has")
		}
		for name, tt := range map[string]struct {
			q                 reads.FeedQuery
			position, slotSum uint64
			want              bool
		}{
			"has read after the signal": {q, 10, 7, true},
			"has read a little further": {q, 19, 7, true},
			"has missed the signal":     {q, 9, 7, false},
			"has the change already":    {q, 20, 7, false},
			"has another map":           {q, 10, 8, false},
			"wants no last messages":    {reads.FeedQuery{}, 10, 7, false},
			"lacks encryption":          {reads.FeedQuery{Details: true, OpenOnly: true}, 10, 7, false},
			"has a filter":              {reads.FeedQuery{Details: true, Filter: new(wire.FeedFilter)}, 10, 7, false},
		} {
			if got := updates[0].Answers(&tt.q, tt.position, tt.slotSum); got != tt.want {
				t.Errorf("for a client that %s, Answers returns %v", name, got)
			}
		}
	})
}

func TestSomeFollowersGetOnlySignals(t *testing.T) {
	rows := InterestOf(new(reads.FeedQuery))
	for name, tt := range map[string]struct {
		size             int
		interest         Interest
		updates, signals int
	}{
		"a team":                  {50, rows, 50, 0},
		"followers without lists": {50, Signals, 0, 50},
		"more than one batch":     {largeFollows, rows, updatesAtOnce, largeFollows - updatesAtOnce},
		"a large channel":         {largeFollows + 1, rows, 0, largeBatch},
	} {
		synctest.Test(t, func(t *testing.T) {
			m, sink, b := teaRoom(t, tt.size, tt.interest)
			sink.Moved(2, "tea", 1)
			m.tell(t.Context(), sink.g)
			if updates, signals := b.take(); len(updates) != tt.updates || signals != tt.signals {
				t.Errorf("%s: %d updates and %d signals, want %d and %d", name, len(updates), signals, tt.updates, tt.signals)
			}
		})
	}
}
