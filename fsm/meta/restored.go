package meta

import (
	"errors"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
)

// WriteRestored writes the first state of the meta group of a restored cluster. No command could create it, because the other Raft groups
// already have their slots and replicas. It uses only rows that the feature level of m knows, if m does.
func WriteRestored(w fsm.Writer, m *shard.Map, token TokenHash) error {
	err := errors.Join(
		fsm.WriteLevel(w, uint32(shard.Meta), fsm.Level(m.Level)),
		set(w, key(rowCluster, ""), fsm.Write(nil, cluster{id: m.Cluster, epoch: m.Epoch, token: token, preferredZone: m.PreferredZone})),
		set(w, key(rowSlots, ""), shard.AppendSlots(nil, 1, m.SlotTable())),
	)
	for i := range m.Nodes {
		err = errors.Join(err, set(w, key(rowNode, string(m.Nodes[i].ID)), m.Nodes[i].Append(nil)))
	}
	for _, g := range m.Groups {
		row := shard.Group{Epoch: g.Epoch, Replicas: g.Replicas}
		err = errors.Join(err, set(w, groupKey(g.ID), row.Append(nil)))
	}
	if m.Balance.Wanted || len(m.Balance.Reserved) > 0 {
		err = errors.Join(err, set(w, key(rowBalance, ""), m.Balance.Append(nil)))
	}
	if m.MovesPaused {
		err = errors.Join(err, set(w, key(rowMoves, ""), shard.AppendMoves(nil, nil, true)))
	}
	return err
}
