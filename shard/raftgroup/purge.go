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

// LastErasure calls [store.GroupState.LastErasure] for the local replica of g.
func (h *Host) LastErasure(g shard.GroupID, match func(index uint64, at time.Time) bool) uint64 {
	if gr := h.group(g); gr != nil {
		return gr.machine.state.LastErasure(match)
	}
	return 0
}

// Purge removes the data that was erased up to the given log index from the local replica's tables. The caller must
// first truncate and purge the Raft log. After the duration `paced`, compactions run at full speed.
func (h *Host) Purge(ctx context.Context, g shard.GroupID, index uint64, paced time.Duration) error {
	if gr := h.group(g); gr != nil {
		return gr.machine.state.PurgePaced(ctx, index, paced)
	}
	return nil
}

// CutBehind truncates the local replica's log up to and including the given index, even if the group is idle, but keeps the entries that
// another replica or a backup still needs. It returns the index that it has reached.
//
// The entries up to `due` are removed in any case. Whoever lacks one of them needs a snapshot and the log that follows it, so only the
// entries after `old` are kept for them.
func (h *Host) CutBehind(g shard.GroupID, index, due, old uint64) (uint64, error) {
	gr := h.group(g)
	if gr == nil {
		return index, nil
	}
	log := gr.logs.log
	if log.FirstIndex() > index || log.LastIndex() == 0 {
		return index, nil
	}
	if err := gr.extendBeyond(index); err != nil {
		return 0, err
	}
	for _, unneeded := range gr.unneeded() {
		if unneeded < due {
			unneeded = max(due, old)
		}
		index = min(index, max(unneeded, log.FirstIndex()-1))
	}
	if log.FirstIndex() > index {
		return index, nil
	}
	if err := gr.compact(index + 1); err != nil || log.FirstIndex() > index {
		return index, err
	}
	return index, gr.cutResting(index)
}

// unneeded returns the last entry that each backup and each other replica can do without. A replica's own last entry is still needed,
// because the leader reads its term in order to send the next one.
func (g *group) unneeded() (indexes []uint64) {
	for has := range g.archives {
		indexes = append(indexes, has)
	}
	others := g.others()
	if others == nil {
		return append(indexes, max(g.heard.Load(), 1)-1)
	}
	for _, p := range others {
		indexes = append(indexes, max(p.Has(), 1)-1)
	}
	return indexes
}

// extendBeyond ensures that the log has an entry after the given index, because Raft requires at least one entry to remain.
func (g *group) extendBeyond(index uint64) error {
	switch r := g.raft.Load(); {
	case r == nil:
		return errStopping
	case g.logs.log.LastIndex() > index:
	case r.State() == raft.Leader:
		if err := g.appendEmpty(r, 0); err != nil {
			return proposeError(err)
		}
	default:
		// The leader may have nothing left to purge: a deletion has the last index of its batch, and replicas apply different batches.
		if leader, trans := g.leader(), g.trans.Load(); leader != "" && trans != nil {
			trans.Tell(leader, binary.BigEndian.AppendUint64([]byte{memoAppend}, index))
		}
		return chat.E("truncate log", chat.Busy, "the Raft log cannot be truncated until the leader appends a newer entry", nil)
	}
	return nil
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
