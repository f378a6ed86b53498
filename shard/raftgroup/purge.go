package raftgroup

import (
	"context"
	"encoding/binary"
	"time"

	"github.com/hashicorp/raft"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// Erasures reports the erased data that the local replica of g has not yet purged from its files.
func (h *Host) Erasures(g shard.GroupID) store.Erasures {
	if gr := h.group(g); gr != nil {
		return gr.machine.state.Erasures()
	}
	return store.Erasures{}
}

// Purge removes the data that was erased up to the given log index from the local replica's tables. The caller must
// first truncate and purge the Raft log. After the duration `paced`, compactions run at full speed.
func (h *Host) Purge(ctx context.Context, g shard.GroupID, index uint64, paced time.Duration) error {
	if gr := h.group(g); gr != nil {
		return gr.machine.state.PurgePaced(ctx, index, paced)
	}
	return nil
}

// CutBehind truncates the local replica's log up to and including the given index, even if the group is idle. A replica
// that is missing one of those entries will need a snapshot. To avoid that, set `patient` to true: CutBehind then fails
// with the code `busy` while a replica or a backup still needs those entries.
func (h *Host) CutBehind(g shard.GroupID, index uint64, patient bool) error {
	gr := h.group(g)
	if gr == nil {
		return nil
	}
	log, r := gr.logs.log, gr.raft.Load()
	switch {
	case r == nil:
		return errStopping
	case log.FirstIndex() > index || log.LastIndex() == 0:
		return nil
	case patient && gr.shared() < index:
		return chat.E("truncate log", chat.Busy, "a replica of the Raft group has not received all log entries yet", nil)
	case patient && gr.archived() < index:
		return chat.E("truncate log", chat.Busy, "a backup has not read all log entries yet", nil)
	case log.LastIndex() > index:
	case r.State() == raft.Leader: // Raft requires at least one entry to remain, so append one
		if err := gr.appendEmpty(r, 0); err != nil {
			return proposeError(err)
		}
	default:
		// The leader may have nothing left to purge: a deletion has the last index of its batch, and replicas apply different batches.
		if leader, trans := gr.leader(), gr.trans.Load(); leader != "" && trans != nil {
			trans.Tell(leader, binary.BigEndian.AppendUint64([]byte{memoAppend}, index))
		}
		return chat.E("truncate log", chat.Busy, "the Raft log cannot be truncated until the leader appends a newer entry", nil)
	}
	if err := gr.compact(index + 1); err != nil {
		return err
	}
	if log.FirstIndex() > index {
		return nil
	}
	return gr.cutResting(index)
}

// appendAfter appends an empty entry if this replica leads, and its log ends at the given index. It does not block.
func (g *group) appendAfter(index uint64) {
	if r := g.raft.Load(); r != nil && g.leads() && g.logs.log.LastIndex() == index {
		g.host.wg.Go(func() { _ = g.appendEmpty(r, g.host.cfg.Heartbeat) }) // the follower asks again if this fails
	}
}

// appendEmpty appends a barrier entry, and waits for it. The state machine never receives such an entry, so reads that wait for its index
// have to be released here.
func (g *group) appendEmpty(r *raft.Raft, timeout time.Duration) error {
	gone := *g.gone.Load()
	f := endWith(r.Barrier(timeout), gone)
	err := f.Error()
	if i, ok := f.(raft.IndexFuture); ok && err == nil && !g.machine.hasHalted() {
		g.machine.passBarrier(i.Index())
	}
	return err
}

// cutResting truncates the log up to the given index, for a group that has applied no entries since the node started.
// Raft does not compact such a log itself, because the on-disk state already included all its entries at startup.
func (g *group) cutResting(index uint64) error {
	select {
	case g.compacting <- struct{}{}:
		defer func() { <-g.compacting }()
	default:
		return errInstalling
	}
	g.logs.floor.Store(index + 1)
	defer g.logs.floor.Store(0)
	return g.logs.DeleteRange(g.logs.log.FirstIndex(), index)
}
