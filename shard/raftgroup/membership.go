package raftgroup

import (
	"context"
	"errors"
	"time"

	"github.com/hashicorp/raft"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
)

const (
	caughtUpLag    = 64 // entries behind which a replica may still be promoted
	catchUpPoll    = 25 * time.Millisecond
	transferTries  = 4
	transferPause  = 50 * time.Millisecond
	drainLimit     = 250 * time.Millisecond // for entries in flight before a transfer
	changeDeadline = 10 * time.Second
)

// change runs one change of the configuration. They go one at a time: here by
// the group's turn, and in Raft, which takes none while one is not committed.
// fn gives no future when there is nothing to change, or an error when it must not be.
func (h *Host) change(ctx context.Context, g shard.GroupID, op string, fn func(r *raft.Raft, servers []raft.Server) (raft.IndexFuture, error)) error {
	gr := h.group(g)
	if gr == nil {
		return errNoGroup
	}
	gone, r := gr.gone.Load(), gr.raft.Load()
	if r == nil || !gr.leads() {
		return chat.E(op, chat.NotLeader, "this node is not the leader of the Raft group: send the request to the leader", nil)
	}
	ctx, cancel := context.WithTimeout(ctx, changeDeadline)
	defer cancel()
	select {
	case gr.changing <- struct{}{}:
		defer func() { <-gr.changing }()
	case <-ctx.Done():
		return chat.E(op, chat.Timeout, "timed out waiting for another membership change to finish", context.Cause(ctx))
	}
	f, err := fn(r, members(r))
	if f == nil {
		return err
	}
	err = waitFuture(ctx, endWith(f, *gone))
	switch {
	case err == nil:
		gr.log.Info("Raft group membership changed", "op", op, "index", f.Index())
		return nil
	case errors.Is(err, raft.ErrNotLeader), errors.Is(err, raft.ErrLeadershipTransferInProgress):
		return chat.E(op, chat.NotLeader, "this node is not the leader of the Raft group: send the request to the leader", err)
	default:
		return chat.E(op, chat.Unavailable,
			"the membership change may or may not have been applied: check the Raft group's current replicas", errors.Join(ErrAmbiguous, err))
	}
}

func find(servers []raft.Server, id shard.NodeID) (raft.Server, bool) {
	for _, s := range servers {
		if s.ID == raft.ServerID(id) {
			return s, true
		}
	}
	return raft.Server{}, false
}

// AddNonvoter adds a replica that takes the log and does not vote. A member is
// left as it is.
func (h *Host) AddNonvoter(ctx context.Context, g shard.GroupID, id shard.NodeID) error {
	if !shard.ValidNodeID(id) {
		return chat.E("add replica", chat.Invalid, "the node ID is invalid", nil)
	}
	return h.change(ctx, g, "add replica", func(r *raft.Raft, servers []raft.Server) (raft.IndexFuture, error) {
		if _, ok := find(servers, id); ok {
			return nil, nil
		}
		return r.AddNonvoter(raft.ServerID(id), raft.ServerAddress(id), 0, changeDeadline), nil
	})
}

var errNotThere = chat.E("promote replica", chat.NotMember, "the node must be added to the Raft group before it can be promoted", nil)

// Promote waits until a replica has caught up and makes it a voter.
func (h *Host) Promote(ctx context.Context, g shard.GroupID, id shard.NodeID) error {
	if err := h.awaitCaughtUp(ctx, g, id); err != nil {
		return err
	}
	return h.change(ctx, g, "promote replica", func(r *raft.Raft, servers []raft.Server) (raft.IndexFuture, error) {
		switch s, ok := find(servers, id); {
		case !ok: // removed since it had caught up: it would come back
			return nil, errNotThere
		case s.Suffrage == raft.Voter:
			return nil, nil
		}
		return r.AddVoter(raft.ServerID(id), raft.ServerAddress(id), 0, changeDeadline), nil
	})
}

func (h *Host) awaitCaughtUp(ctx context.Context, g shard.GroupID, id shard.NodeID) error {
	for {
		gr := h.group(g)
		if gr == nil || !gr.leads() {
			return chat.E("promote replica", chat.NotLeader, "this node is not the leader of the Raft group: send the request to the leader", nil)
		}
		r, trans := gr.raft.Load(), gr.trans.Load()
		if r != nil && trans != nil {
			if _, ok := find(members(r), id); !ok {
				return errNotThere
			}
			p := trans.Progress(id)
			if time.Since(p.Contact) < 2*h.cfg.Heartbeat && p.Match > 0 && p.Match+caughtUpLag >= r.CommitIndex() {
				return nil
			}
		}
		if !mono.Sleep(ctx, catchUpPoll) {
			return chat.E("promote replica", chat.Timeout, "the replica did not catch up with the leader in time", context.Cause(ctx))
		}
	}
}

// RemoveServer takes a replica out of the configuration. A leader that is to be
// removed gives the leadership away and answers not_leader: ask the next one.
func (h *Host) RemoveServer(ctx context.Context, g shard.GroupID, id shard.NodeID) error {
	if id == h.deps.NodeID && h.IsLeader(g) {
		if err := h.TransferLeadership(ctx, g, ""); err != nil {
			return err
		}
		return chat.E("remove replica", chat.NotLeader, "leadership has moved to another node: send the request to the new leader", nil)
	}
	return h.change(ctx, g, "remove replica", func(r *raft.Raft, servers []raft.Server) (raft.IndexFuture, error) {
		if _, ok := find(servers, id); !ok {
			return nil, nil
		}
		return r.RemoveServer(raft.ServerID(id), 0, changeDeadline), nil
	})
}
