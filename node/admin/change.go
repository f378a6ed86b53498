package admin

import (
	"context"
	"net/http"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/shard"
)

// TransferRequest is a request to transfer the leadership of a Raft group.
type TransferRequest struct {
	Group shard.GroupID `json:"group"`
	To    shard.NodeID  `json:"to"`
}

func (a *admin) transfer(r *http.Request) (any, error) {
	var req TransferRequest
	if err := a.decode(r, &req, bodyShape{example: `{"group": NUMBER, "to": "NODE"}`}); err != nil {
		return nil, err
	}
	m, err := a.known("transfer")
	if err != nil {
		return nil, err
	}
	group, ok := m.Group(req.Group)
	if !ok {
		return nil, chat.E("transfer", chat.NotFound, "no such Raft group: chatnode groups lists them", nil)
	}
	if !group.Has(req.To) {
		return nil, chat.E("transfer", chat.NotMember, "the target node has no replica of this Raft group: chatnode groups lists the replicas", nil)
	}
	ctx, cancel := context.WithTimeout(r.Context(), moveTimeout)
	defer cancel()
	if err := a.moveLeader(ctx, req.Group, req.To); err != nil {
		return nil, err
	}
	a.by(r).Info("transferred leadership of a Raft group", "group", uint32(req.Group), "to", string(req.To))
	return req, nil
}

// moveLeader tells the leader of g to transfer its leadership to another node.
func (a *admin) moveLeader(ctx context.Context, g shard.GroupID, to shard.NodeID) error {
	leader, ok := a.Router.FindLeader(ctx, g)
	if !ok {
		return chat.E("transfer", chat.NotLeader, "the Raft group currently has no leader: check chatnode status", nil)
	}
	if leader == to {
		return a.leads(ctx, g, to)
	}
	return a.Cluster.Change(ctx, leader, shard.Change{Group: g, Op: shard.Transfer, Node: to})
}

// leads asks a node directly whether it is the leader of Raft group g. The locally cached information is not enough,
// because the cached leader may have died.
func (a *admin) leads(ctx context.Context, g shard.GroupID, id shard.NodeID) error {
	s, err := a.Cluster.Status(ctx, id)
	if err != nil {
		return chat.E("transfer", chat.Unavailable, "a node involved in the leadership transfer is unreachable: check chatnode status", err)
	}
	for i := range s.Groups {
		if st := &s.Groups[i]; st.Group == g && (st.Leads || st.Changing) {
			return nil
		}
	}
	return chat.E("transfer", chat.NotLeader, "the Raft group currently has no leader: check chatnode status", nil)
}

// RemoveRequest is a request to remove a node from the cluster.
type RemoveRequest struct {
	Node shard.NodeID `json:"node"`
}

// remove marks a node, which may be dead, as leaving. The placement loop, which assigns replicas to nodes, then moves
// the node's replicas elsewhere and removes the node from the cluster.
func (a *admin) remove(r *http.Request) (any, error) {
	var req RemoveRequest
	valid := func() bool { return req.Node != "" }
	if err := a.decode(r, &req, bodyShape{example: `{"node": "NODE"}`, valid: valid}); err != nil {
		return nil, err
	}
	if err := a.propose(r.Context(), recordOf(r), meta.SetNodeState{ID: req.Node, State: shard.Leaving}); err != nil {
		return nil, err
	}
	a.by(r).Info("removing a node from the cluster", "node", string(req.Node))
	return req, nil
}
