package peer

import (
	"cmp"
	"context"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
)

// Met is what the node at an address says when another member shows itself.
type Met struct {
	ID     shard.NodeID
	Nodes  []shard.Node // the members where it reaches them, itself included; none from a version that does not tell
	Secret string       // as [Identity] has it; "" from a version that does not tell
	Map    *shard.Map   // when it is newer than the asker's
}

// Self is what the node says of itself; ok is false when its version does not tell.
func (m *Met) Self() (n shard.Node, ok bool) {
	for _, n := range m.Nodes {
		if n.ID == m.ID {
			return n, true
		}
	}
	return shard.Node{}, false
}

// MeetAt asks whoever listens at addr who it is, and tells it who asks and where
// that one is reached. have is the epoch of the map that the asker knows.
//
// It is the call for the status with the asker added. A version that does not know
// of meetings answers it all the same, with its id and its epoch.
func MeetAt(ctx context.Context, dial Dialer, addr, cluster string, own shard.Node, have uint64) (Met, error) {
	out, err := invokeAt(ctx, dial, addr, &controlCall{Op: opStatus, Cluster: cluster, Node: own.Append(nil)})
	if err != nil {
		return Met{}, err
	}
	if out.Status == nil || !shard.ValidNodeID(out.Status.Node) || len(out.Nodes) > shard.NodesMax {
		return Met{}, errAnswer(nil)
	}
	met := Met{ID: out.Status.Node, Secret: out.Secret}
	for _, b := range out.Nodes {
		n, err := validNode(b)
		if err != nil {
			return Met{}, errAnswer(err)
		}
		met.Nodes = append(met.Nodes, n)
	}
	if out.Status.Epoch > have {
		met.Map, err = mapOf(invokeAt(ctx, dial, addr, &controlCall{Op: opMap, Cluster: cluster}))
		if err == nil && met.Map.Cluster != cluster {
			err = chat.E("control", chat.WrongClust, "the cluster metadata received from the other node belongs to another cluster", nil)
		}
	}
	return met, err
}

func validNode(b []byte) (shard.Node, error) {
	n, err := shard.DecodeNode(b)
	return n, cmp.Or(err, n.Check())
}

// meet answers the part of a call for the status that is a meeting.
func (s *Server) meet(call *controlCall, out *controlAnswer) error {
	if call.Node == nil || s.deps.Meet == nil {
		return nil
	}
	from, err := validNode(call.Node)
	if err != nil {
		return chat.E("meet", chat.Invalid, "malformed node description in the discovery request", err)
	}
	for _, n := range s.deps.Meet(from) {
		out.Nodes = append(out.Nodes, n.Append(nil))
	}
	if secret := s.deps.Identity.Secret; secret != nil {
		out.Secret = secret()
	}
	return nil
}
