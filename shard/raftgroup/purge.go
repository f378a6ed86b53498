package raftgroup

import (
	"context"

	"github.com/hashicorp/raft"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// Erasures says what the local replica of g has still to get out of its files.
func (h *Host) Erasures(g shard.GroupID) store.Erasures {
	if gr := h.group(g); gr != nil {
		return gr.machine.state.Erasures()
	}
	return store.Erasures{}
}

// Purge gets the texts that were erased up to the log entry index out of the tables of the
// local replica. Its log has to be cut and purged before.
func (h *Host) Purge(ctx context.Context, g shard.GroupID, index uint64) error {
	if gr := h.group(g); gr != nil {
		return gr.machine.state.Purge(ctx, index)
	}
	return nil
}

// CutBehind removes the entries up to index from the log of the local replica, also where a
// group has nothing else to do. Who lacks one of them will need a snapshot, so a patient
// caller is refused while somebody does.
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
	case r.State() == raft.Leader: // Raft wants an entry to remain
		if err := endWith(r.Barrier(0), *gr.gone.Load()).Error(); err != nil {
			return proposeError(err)
		}
	default:
		return chat.E("truncate log", chat.Busy, "the leader has not appended a newer log entry yet", nil)
	}
	if err := gr.compact(index + 1); err != nil {
		return err
	}
	if log.FirstIndex() > index {
		return nil
	}
	return gr.cutResting(index)
}

// cutResting removes entries up to index of a log from which nothing was applied since the
// start: for Raft there is nothing new to compact, as the state had them all on disk then.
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
