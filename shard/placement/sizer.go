package placement

import (
	"context"
	"log/slog"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

const measureSlotsEvery = 20 * time.Second

// Sizer measures the slots of the local replicas, so that the rebalancer can weigh them.
type Sizer struct {
	Meter  *Meter
	Map    func() *shard.Map      // returns the latest placement map, or nil
	Groups func() []shard.GroupID // returns the Raft groups that have a replica on this node
	State  *store.State
	Logger *slog.Logger
}

// Run periodically updates the recorded data size of each slot (hash range of IDs) until ctx is canceled.
func (s Sizer) Run(ctx context.Context) {
	size := func(g shard.GroupID, first, last shard.Slot) int64 {
		state, err := s.State.Group(g)
		if err != nil || ctx.Err() != nil {
			return 0
		}
		bytes, _ := state.HistoryBytes(first, last) // corruption is detected and reported when the rows are read
		return bytes
	}
	had, counted := make(map[shard.GroupID]shard.SlotSet), make(map[shard.GroupID]int64)
	for {
		if m := s.Map(); m != nil {
			s.recount(ctx, m, had)
			s.recountOverwritten(ctx, counted)
			s.Meter.MeasureSizes(m, s.Groups(), size)
		}
		if !mono.Sleep(ctx, measureSlotsEvery) {
			return
		}
	}
}

// recount recalculates the size of each Raft group from which slots were moved away, once no moves are running. The
// store's size estimate counts only writes, so replica placement would otherwise reserve space for data that is gone.
// The argument `had` tracks the slots that each group has owned since the group's last recount.
func (s Sizer) recount(ctx context.Context, m *shard.Map, had map[shard.GroupID]shard.SlotSet) {
	for _, g := range s.Groups() {
		has, before := m.SlotsOf(g), had[g]
		had[g] = before.Union(has)
		if had[g] == has || m.Balance.Wanted || len(m.Moves) > 0 {
			continue
		}
		had[g] = has
		state, err := s.State.Group(g)
		if err == nil {
			err = state.Recount(ctx)
		}
		if err != nil && ctx.Err() == nil {
			s.Logger.Warn("failed to recalculate the size of a Raft group", "group", uint32(g), "err", err)
		}
	}
}

// recountOverwritten recalculates the size of each Raft group whose estimate has grown far beyond its tables, because rows were overwritten.
// The argument `counted` has the results, so that a group that merely compresses well is not read again until it has doubled.
func (s Sizer) recountOverwritten(ctx context.Context, counted map[shard.GroupID]int64) {
	for _, g := range s.Groups() {
		state, err := s.State.Group(g)
		if err != nil || state.Bytes() < 2*counted[g] {
			continue
		}
		loose, err := state.Overestimates(uint64(state.Bytes()))
		if loose {
			err = state.Recount(ctx)
			counted[g] = state.Bytes()
		}
		if err != nil && ctx.Err() == nil {
			s.Logger.Warn("failed to recalculate the size of a Raft group", "group", uint32(g), "err", err)
		}
	}
}
