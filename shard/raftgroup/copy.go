package raftgroup

import (
	"context"
	"encoding/binary"
	"fmt"

	"github.com/hashicorp/raft"

	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// Position gives an entry that the state of any replica of g has to contain to show all that
// was acknowledged before the call. Only the leader can tell.
func (h *Host) Position(ctx context.Context, g shard.GroupID) (index uint64, err error) {
	if err := h.ReadIndex(ctx, g); err != nil {
		return 0, err
	}
	return h.Applied(g), nil
}

// Snapshot takes the local state of g as a stream. It must be closed before the state is.
func (h *Host) Snapshot(g shard.GroupID) (*store.Snapshot, error) {
	gr := h.group(g)
	if gr == nil {
		return nil, errNoGroup
	}
	if gr.machine.applied.Load() == 0 {
		return nil, errEmpty
	}
	return gr.machine.state.Snapshot()
}

// Adopt makes a state that came from another cluster that of a group whose only member is self, durably. The
// group goes on in the term of the state, which its new log has to know: Raft would begin
// with the first, and no entry of that may follow.
func Adopt(logs store.Log, state *store.GroupState, self shard.NodeID) error {
	index, term := state.Applied()
	if index == 0 || term == 0 {
		return fmt.Errorf("group %d has no stored state: %w", state.ID(), store.ErrIncomplete)
	}
	c, err := configuration(self, []Server{{ID: self, Voter: true}})
	if err != nil {
		return err
	}
	b := state.Begin()
	defer b.Close()
	if err := b.SetConfiguration(index, raft.EncodeConfiguration(c)); err != nil {
		return err
	}
	if err := b.Commit(index, term); err != nil {
		return err
	}
	if err := state.Barrier(); err != nil {
		return err
	}
	log, err := logs.Group(state.ID())
	if err != nil {
		return err
	}
	return log.Set(termKey, binary.BigEndian.AppendUint64(nil, term))
}
