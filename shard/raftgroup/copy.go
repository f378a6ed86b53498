package raftgroup

import (
	"context"
	"encoding/binary"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// Position returns a log index that covers everything acknowledged in group g before the call. Any replica that has
// applied that index includes those writes. Position succeeds only on the leader.
func (h *Host) Position(ctx context.Context, g shard.GroupID) (index uint64, err error) {
	if err := h.ReadIndex(ctx, g); err != nil {
		return 0, err
	}
	return h.Applied(g), nil
}

// Snapshot returns a snapshot stream of the local state of g. The snapshot must be closed before the state is closed.
func (h *Host) Snapshot(g shard.GroupID) (*store.Snapshot, error) {
	m, err := h.filled(g)
	if err != nil {
		return nil, err
	}
	return m.state.Snapshot()
}

// Tables calls [store.GroupState.Tables] for the local replica of g.
func (h *Host) Tables(g shard.GroupID, rows ...[2][]byte) (*store.TableSnapshot, error) {
	m, err := h.filled(g)
	if err != nil {
		return nil, err
	}
	return m.tables(rows...)
}

// CompactErased calls [store.GroupState.CompactErased] for the local replica of g.
func (h *Host) CompactErased(ctx context.Context, g shard.GroupID, paced time.Duration) error {
	m, err := h.filled(g)
	if err != nil {
		return err
	}
	return m.state.CompactErased(ctx, paced)
}

// filled returns the machine of a local replica that has applied something.
func (h *Host) filled(g shard.GroupID) (*machine, error) {
	gr := h.group(g)
	if gr == nil {
		return nil, errNoGroup
	}
	if gr.machine.applied.Load() == 0 {
		return nil, errEmpty
	}
	return gr.machine, nil
}

// tables takes a snapshot of the table files, once no node can run a release that knows only snapshots of rows.
func (f *machine) tables(rows ...[2][]byte) (*store.TableSnapshot, error) {
	if fsm.Level(f.level.Load()) < fsm.Level8 {
		return nil, fmt.Errorf("%w: the Raft group's feature level is below 8", store.ErrRowsOnly)
	}
	return f.state.Tables(rows...)
}

// Adopt durably turns state that was copied from another cluster into the state of a Raft group with the given voters,
// which include the node `self`. It stores the term of the last applied entry in the new log. Raft would otherwise start at term 1,
// but new entries must not have a lower term than the entries that were already applied.
func Adopt(logs store.Log, state *store.GroupState, self shard.NodeID, voters []shard.NodeID) error {
	index, term := state.Applied()
	if index == 0 || term == 0 {
		return fmt.Errorf("group %d has no stored state: %w", state.ID(), store.ErrIncomplete)
	}
	var servers []Server
	for _, id := range voters {
		servers = append(servers, Server{ID: id, Voter: true})
	}
	c, err := configuration(self, servers)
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
