package convlist

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/internal/net/rtt"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

// TestUnreadOfAllGroups: who reads one group again still tells what is unread in all.
func TestUnreadOfAllGroups(t *testing.T) {
	known, left := groupIndexes{}, unread{}
	read := func(g shard.GroupID, n, want uint64) {
		t.Helper()
		if f := (groupFeeds{g: {Index: 9, Unread: n}}).merge(known, 1, left, 0); f.TotalUnread != want {
			t.Errorf("%d are unread, want %d", f.TotalUnread, want)
		}
	}
	read(1, 5, 5)
	read(2, 2, 7)
	read(1, 0, 2)
}

// movedSlots reports the same slot moves between any two maps.
type movedSlots struct {
	Backend
	moves     []router.Handover
	forgotten bool
}

func (b movedSlots) Handovers(_, _ uint64) ([]router.Handover, bool) { return b.moves, !b.forgotten }

func TestMovedSlotsAreReadWithTheirOtherGroup(t *testing.T) {
	type groups = []shard.GroupID
	var all []shard.Group
	for g := range shard.GroupID(8) {
		all = append(all, shard.Group{ID: g})
	}
	m, err := shard.New(shard.Map{Cluster: "c", Groups: all}, shard.Spread(6))
	if err != nil {
		t.Fatal(err)
	}
	sums := unreadSums{unread: unread{7: 3}}
	for i, tt := range []struct {
		movedSlots
		changed, want groups
	}{
		{movedSlots{moves: []router.Handover{{From: 1, To: 2}, {From: 2, To: 3}, {From: 7, To: 4}}}, groups{5}, groups{5}},
		{movedSlots{}, groups{3}, groups{1, 2, 3}},
		{movedSlots{}, groups{1}, groups{1}},
		{movedSlots{}, groups{4}, groups{4, 7}},
		{movedSlots{forgotten: true}, groups{5}, nil},
		{movedSlots{moves: make([]router.Handover, handoversMax+1)}, groups{5}, nil},
	} {
		m.Epoch++
		got := slices.Compact(slices.Sorted(slices.Values(sums.prepare(tt.movedSlots, m, tt.changed))))
		if _, counted := sums.unread[7]; !slices.Equal(got, tt.want) || counted != (i < 3) {
			t.Errorf("step %d: reads %v, want %v; the emptied group is counted: %v", i, got, tt.want, counted)
		}
	}
}

func TestPageEndsWithAShortAnswer(t *testing.T) {
	short := reads.Feed{More: true, Rows: []reads.FeedRow{{Conv: "b", TimeMS: 8}}}
	whole := reads.Feed{Rows: []reads.FeedRow{{Conv: "a", TimeMS: 9}, {Conv: "z", TimeMS: 1}}}
	f := groupFeeds{1: short, 2: whole}.merge(groupIndexes{}, 10, unread{}, 0)
	if len(f.Rows) != 2 || f.Before != placeText(short.Rows[0].Place()) {
		t.Errorf("got %+v, want a and b, and the next page after b", f)
	}
}

// groupLogs answers reads of several groups, and counts the rounds.
type groupLogs struct {
	Backend
	logs   map[shard.GroupID]*fsmtest.Log
	rounds int
}

func (*groupLogs) RoundTrip() *rtt.Estimate { return nil }

func (b *groupLogs) ReadEach(_ context.Context, parts []router.GroupRead, _ time.Duration) (err error) {
	b.rounds++
	for i := 0; i < len(parts) && err == nil; i++ {
		p := &parts[i]
		p.Answer, err = reads.Answer(nil, fsmtest.View{Reader: b.logs[p.Group].Store, Applied: 1}, uint32(p.Group), p.Request)
		p.Answered = true
	}
	return err
}

func TestPageIsFullHoweverGroupsShareIt(t *testing.T) {
	const convs, limit = 400, 50
	groups := []shard.GroupID{1, 2, 3, 4, 5, 6, 7, 8}
	for run, rounds := range map[int]int{1: 1, 25: 2, convs: 2} { // so many conversations in a row are in one group
		b := &groupLogs{logs: make(map[shard.GroupID]*fsmtest.Log)}
		apply := func(g shard.GroupID, ms int, c fsm.Command) {
			if _, err := b.logs[g].Apply(fsmtest.Epoch+int64(ms), c); err != nil {
				t.Fatal(err)
			}
		}
		for _, g := range groups {
			b.logs[g] = &fsmtest.Log{Machine: fsm.New(uint32(g), conv.New()), Store: fsmtest.NewStore()}
			apply(g, 0, fsm.RaiseLevel{To: fsm.LevelMax})
		}
		var want []chat.ConvID
		for i := range convs {
			want = append(want, chat.ConvID(fmt.Sprint("room", i)))
			apply(groups[i/run%len(groups)], i, fsmtest.Group(want[i], "ann", fsmtest.ID(fsmtest.Epoch, 1)))
		}
		slices.Reverse(want)
		answers, _, err := gatherFeed(t.Context(), b, groups, feedBounds{}, reads.FeedQuery{User: "ann", Limit: limit})
		f := answers.merge(groupIndexes{}, limit, unread{}, 0)
		same := slices.EqualFunc(f.Rows, want[:limit], func(r wire.FeedRow, id chat.ConvID) bool { return r.Conv == id })
		if err != nil || !same || f.Before == "" || b.rounds != rounds {
			t.Errorf("runs of %d: got %d rows in %d rounds, %v; want the newest %d in %d", run, len(f.Rows), b.rounds, err, limit, rounds)
		}
	}
}

func TestMuteThatHasEndedIsLeftOut(t *testing.T) {
	past, future := time.Now().Add(-time.Hour).UnixMilli(), time.Now().Add(time.Hour).UnixMilli()
	for until, want := range map[int64]int64{past: 0, future: future} {
		if got := feedRow(&reads.FeedRow{MutedUntilMS: until}, time.Now().UnixMilli()).MutedUntilMS; got != want {
			t.Errorf("muted until %d shows as %d, want %d", until, got, want)
		}
	}
}
