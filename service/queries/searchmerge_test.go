package queries

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/internal/net/rtt"
	"github.com/chatnode/chatnode/service/search"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

var searchedGroups = []shard.GroupID{1, 2, 3, 4, 5, 6, 7, 8}

// searchedLogs searches the state machines of several Raft groups, each with one conversation.
type searchedLogs struct {
	Backend
	logs  map[shard.GroupID]*fsmtest.Log
	want  []search.Place             // all matching messages, in the order of the results
	asked [][]shard.GroupID          // the groups of each round
	down  func(g shard.GroupID) bool // reports whether a group does not respond
}

// newSearchedLogs writes 100 matching messages. The function groupOf chooses the group of each. Three messages share each timestamp.
func newSearchedLogs(t *testing.T, groupOf func() shard.GroupID) *searchedLogs {
	t.Helper()
	b := &searchedLogs{logs: make(map[shard.GroupID]*fsmtest.Log), down: func(shard.GroupID) bool { return false }}
	room := func(g shard.GroupID) chat.ConvID { return chat.ConvID(fmt.Sprint("room", g)) }
	apply := func(g shard.GroupID, ms int64, c fsm.Command) {
		if _, err := b.logs[g].Apply(ms, c); err != nil {
			t.Fatal(err)
		}
	}
	heads := make(map[shard.GroupID]chat.Seq)
	for _, g := range searchedGroups {
		b.logs[g], heads[g] = &fsmtest.Log{Machine: fsm.New(uint32(g), conv.New()), Store: fsmtest.NewStore()}, 1
		apply(g, fsmtest.Epoch, fsm.RaiseLevel{To: fsm.LevelMax})
		apply(g, fsmtest.Epoch, fsmtest.Group(room(g), "ann", fsmtest.ID(fsmtest.Epoch, 1)))
	}
	for i := range uint64(100) {
		g, ms := groupOf(), fsmtest.Epoch+1+int64(i/3)
		apply(g, ms, fsmtest.Send(room(g), "ann", fsmtest.ID(ms, i+2), "kettle"))
		heads[g]++
		b.want = append(b.want, search.Place{TimeMS: ms, Conv: room(g), Seq: heads[g]})
	}
	slices.SortFunc(b.want, search.Place.Compare)
	return b
}

func (*searchedLogs) RoundTrip() *rtt.Estimate { return nil }

func (b *searchedLogs) ReadEach(_ context.Context, reads []router.GroupRead, _ time.Duration) (err error) {
	var groups []shard.GroupID
	for i := 0; i < len(reads) && err == nil; i++ {
		if r := &reads[i]; !b.down(r.Group) {
			r.Answer, err = (*search.Index)(nil).Answer(nil, fsmtest.View{Reader: b.logs[r.Group].Store, Applied: 1}, r.Group, r.Request)
			r.Answered, groups = true, append(groups, r.Group)
		}
	}
	b.asked = append(b.asked, groups)
	if len(groups) == 0 {
		return chat.E("read", chat.Unavailable, "no Raft group has a reachable leader", nil)
	}
	return err
}

// page returns one page of results, and the positions of its hits.
func (b *searchedLogs) page(t *testing.T, limit int, cursor string) (found wire.Found, places []search.Place) {
	t.Helper()
	behind, err := search.ParsePlace(cursor)
	if err != nil {
		t.Fatal(err)
	}
	b.asked = nil
	q := search.Query{Terms: search.Terms{Phrases: []string{"kettle"}}, User: "ann", Limit: limit, Behind: behind}
	if found, err = searchGroups(t.Context(), b, q, searchedGroups); err != nil {
		t.Fatal(err)
	}
	for i := range found.Hits {
		places = append(places, search.PlaceOf(&found.Hits[i]))
	}
	return found, places
}

func TestSearchPagesAreFullHoweverHitsAreSpread(t *testing.T) {
	t.Parallel()
	for seed := range uint64(40) {
		rng := rand.New(rand.NewPCG(seed, 1))
		b := newSearchedLogs(t, func() shard.GroupID { return searchedGroups[rng.IntN(1+int(seed%8))] })
		limit, cursor := 1+rng.IntN(40), ""
		for want := range slices.Chunk(b.want, limit) {
			found, got := b.page(t, limit, cursor)
			if !slices.Equal(got, want) || len(b.asked) > 2 {
				t.Fatalf("seed %d: got %v in %d rounds, want %v in at most 2", seed, got, len(b.asked), want)
			}
			cursor = found.Before
		}
		if cursor == "" {
			continue
		}
		if found, got := b.page(t, limit, cursor); len(got) > 0 || found.Before != "" {
			t.Errorf("seed %d: got %v and the cursor %q after the last hit", seed, got, found.Before)
		}
	}
}

func TestLaterSearchRoundsAskOnlyGroupsThatMayHaveMoreHits(t *testing.T) {
	t.Parallel()
	b := newSearchedLogs(t, func() shard.GroupID { return 3 })
	b.page(t, 20, "")
	if len(b.asked) != 2 || !slices.Equal(b.asked[1], []shard.GroupID{3}) {
		t.Errorf("the rounds asked the groups %v, want all groups and then only group 3", b.asked)
	}
}

func TestSearchLosesNoHitIfAGroupFailsInALaterRound(t *testing.T) {
	t.Parallel()
	b := newSearchedLogs(t, func() shard.GroupID { return 3 })
	b.down = func(shard.GroupID) bool { return len(b.asked) > 0 }
	short, first := b.page(t, 20, "")
	b.down = func(shard.GroupID) bool { return false }
	_, second := b.page(t, 20, short.Before)
	if got := slices.Concat(first, second); len(first) == 0 || short.Partial || !slices.Equal(got, b.want[:len(first)+20]) {
		t.Errorf("got the pages %v (partial: %t) and %v, want a short page and a full one without a gap", first, short.Partial, second)
	}
}

func TestSearchIsPartialIfAGroupNeverResponds(t *testing.T) {
	t.Parallel()
	b := newSearchedLogs(t, func() shard.GroupID { return 3 })
	b.down = func(g shard.GroupID) bool { return g == 5 }
	if found, got := b.page(t, 20, ""); !found.Partial || !slices.Equal(got, b.want[:20]) {
		t.Errorf("got %v (partial: %t), want the hits of the other groups, marked as partial", got, found.Partial)
	}
}
