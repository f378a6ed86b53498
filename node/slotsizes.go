package node

import (
	"context"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
)

const measureSlotsEvery = 20 * time.Second

// measureSlots periodically updates the recorded data size of each slot (hash range of IDs) until ctx is canceled.
func (n *Node) measureSlots(ctx context.Context) {
	size := func(g shard.GroupID, first, last shard.Slot) int64 {
		state, err := n.stores.State.Group(g)
		if err != nil || ctx.Err() != nil {
			return 0
		}
		bytes, _ := state.HistoryBytes(first, last) // corruption is detected and reported when the rows are read
		return bytes
	}
	had := make(map[shard.GroupID]shard.SlotSet)
	for {
		if m := n.agent.Map(); m != nil {
			n.recount(ctx, m, had)
			n.meter.MeasureSizes(m, n.host.Groups(), size)
		}
		if !mono.Sleep(ctx, measureSlotsEvery) {
			return
		}
	}
}

// recount recalculates the size of each Raft group from which slots were moved away, once no moves are running. The
// store's size estimate counts only writes, so replica placement would otherwise reserve space for data that is gone.
// The argument `had` tracks the slots that each group has owned since the group's last recount.
func (n *Node) recount(ctx context.Context, m *shard.Map, had map[shard.GroupID]shard.SlotSet) {
	for _, g := range n.host.Groups() {
		has, before := m.SlotsOf(g), had[g]
		had[g] = before.Union(has)
		if had[g] == has || m.Balance.Wanted || len(m.Moves) > 0 {
			continue
		}
		had[g] = has
		state, err := n.stores.State.Group(g)
		if err == nil {
			err = state.Recount(ctx)
		}
		if err != nil && ctx.Err() == nil {
			n.log.Warn("failed to recalculate the size of a Raft group", "group", uint32(g), "err", err)
		}
	}
}
