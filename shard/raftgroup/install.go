package raftgroup

import (
	"context"
	"errors"
	"fmt"

	"github.com/hashicorp/raft"

	"github.com/chatnode/chatnode/shard/raftgroup/transport"
	"github.com/chatnode/chatnode/shard/store"
)

// install receives a snapshot, and decides what becomes of it before Raft sees it. Raft v1.7.3 does not handle one that ends before the
// local log does: a conflicting rest stays, or the log is emptied behind its back (hashicorp/raft issue 697).
func (g *group) install(ctx context.Context, o transport.Offer) (*raft.InstallSnapshotResponse, error) {
	m, r := o.Request, g.raft.Load()
	if r == nil {
		return nil, errStopping
	}
	if term := r.CurrentTerm(); m.Term < term {
		return &raft.InstallSnapshotResponse{Term: term}, nil
	}
	success, behind := &raft.InstallSnapshotResponse{Term: m.Term, Success: true}, r.LastIndex() < m.LastLogIndex
	if !behind {
		// Figure 13, step 6, of the Raft paper: if the log has the snapshot's last entry, it has all before it, and what follows stays.
		if have, err := g.holds(m.LastLogIndex, m.LastLogTerm); err != nil || have {
			return success, err
		}
	}
	a := &arrival{bytes: uint64(m.Size), tables: o.Tables}
	g.arriving.CompareAndSwap(nil, a)
	defer g.arriving.CompareAndSwap(a, nil)
	in, err := g.receive(ctx, o, a)
	if err != nil {
		return nil, err
	}
	if behind && m.Term >= g.currentTerm() {
		return g.through(ctx, in, o.Pass)
	}
	// Either the log goes on beyond the snapshot with other entries, or another leader was elected during the transfer. Raft would reject
	// the latter, although a snapshot is committed in any term. The connection goes with the old Raft, so the leader finds the entry later.
	defer in.Abort()
	return success, g.rebuild(m, in)
}

// through passes a snapshot on to Raft, and not while the log is cut: Raft ends a
// cut with the index at which it began. It would take that for the last one that it
// has, although the state is that of the snapshot, and vote for who has less.
func (g *group) through(ctx context.Context, in *store.Install, pass func() (*raft.InstallSnapshotResponse, error)) (*raft.InstallSnapshotResponse, error) {
	select {
	case g.compacting <- struct{}{}:
	default:
		g.log.Debug("snapshot installation is waiting for Raft log truncation to finish")
		select {
		case g.compacting <- struct{}{}:
		case <-ctx.Done():
			in.Abort()
			return nil, errStopping
		}
	}
	defer func() { <-g.compacting }()
	g.snaps.received.Store(in)
	defer g.snaps.drop()
	return pass()
}

// holds reports whether the replica durably has the entry of an index and term,
// in the state or in the log. While Raft runs, a false answer may be late: the
// entry may come, or be applied and cut, between the two looks.
func (g *group) holds(index, term uint64) (bool, error) {
	if applied, _ := g.machine.state.Applied(); applied >= index {
		return true, g.machine.state.Barrier()
	}
	var e store.LogEntry
	err := g.logs.log.Entry(index, &e)
	switch {
	case errors.Is(err, store.ErrNotFound):
		return false, nil
	case err != nil:
		return false, err
	case e.Term != term:
		return false, nil
	}
	return true, g.logs.log.WaitDurable(index)
}

// rebuild restarts the replica on an installed state and an empty log. The log goes last, because it may hold the only other copy of what
// the snapshot contains. What fails in between leaves a replica that must not go on.
//
// While the stream came, another leader may have replaced the rest of the log and
// gone on, and what it was told to be here counts. So whether the log contradicts
// the snapshot is decided when Raft has ended and nothing appends, cuts or applies
// any more. What a snapshot has is committed: a log with its last entry has all of
// it, and one with another entry there has nothing from there on that counts.
func (g *group) rebuild(m *raft.InstallSnapshotRequest, in *store.Install) error {
	g.life.Lock()
	defer g.life.Unlock()
	if g.stopped {
		return errStopping
	}
	g.halt()
	have, err := g.holds(m.LastLogIndex, m.LastLogTerm)
	if err == nil && !have {
		err = g.logs.history.saveSender(g.logs.log)
	}
	if err == nil && !have {
		g.log.Warn("the Raft log conflicts with the received snapshot, or the leader has changed; restarting the replica from the snapshot")
		if err = g.machine.install(in); err == nil {
			err = g.logs.DeleteRange(g.logs.log.FirstIndex(), g.logs.log.LastIndex())
		}
	}
	if err == nil {
		err = g.launch()
	}
	if err != nil {
		err = fmt.Errorf("restart the local replica of Raft group %d after receiving a snapshot: %w", g.id, err)
		g.host.fatal.fail(err)
	}
	return err
}
