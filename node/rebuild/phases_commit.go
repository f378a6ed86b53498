package rebuild

import (
	"context"
	"slices"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/shard"
)

// commit has the first node write the bootstrap plan.
func (c *coordinator) commit(ctx context.Context) error {
	bootstrap, err := c.bootstrapPlan()
	if err != nil {
		return err
	}
	// The notes go first, because a repeated command can show them again only until the cluster exists.
	if err := c.events.sendNotes(c.report.Notes); err != nil {
		return err
	}
	_, err = c.nodes[0].call(ctx, &Request{Commit: bootstrap}, nil)
	return err
}

// bootstrapPlan returns the record from which the first node creates the cluster.
func (c *coordinator) bootstrapPlan() (*datadir.Plan, error) {
	plan, groups := c.plan, len(c.plan.Replicas)
	bootstrap := datadir.NewPlan(groups)
	bootstrap.Cluster, bootstrap.Restored, bootstrap.Level, bootstrap.Admin = plan.Cluster, plan.From.Name, c.level, c.admin.User
	m := shard.Map{Cluster: plan.Cluster, Epoch: 1, Level: uint32(c.level), Nodes: plan.sortedNodes(), MovesPaused: plan.From.MovesPaused}
	if !plan.regroups() {
		m.Balance = plan.From.Balance
	}
	if c.level >= fsm.Level9 && slices.Contains(m.Zones(), plan.From.PreferredZone) { // the new cluster may be somewhere else
		m.PreferredZone = plan.From.PreferredZone
	}
	defaultPlacement := len(plan.Nodes) == 1 && slices.Equal(c.slots, shard.Spread(groups))
	defaultBalancing := len(m.Balance.Reserved) == 0 && !m.MovesPaused && m.PreferredZone == ""
	if defaultPlacement && defaultBalancing {
		return &bootstrap, nil // like any new cluster, which the release that wrote the data can create too
	}
	m.Groups = []shard.Group{{ID: shard.Meta, Epoch: 1, Replicas: []shard.NodeID{plan.Nodes[0].ID}}}
	for i := range plan.Replicas {
		m.Groups = append(m.Groups, shard.Group{ID: groupAt(i), Epoch: 2, Replicas: plan.voters(i)}) // at epoch 1, a node would bootstrap it
	}
	placed, err := shard.New(m, c.slots)
	if err != nil {
		return nil, err
	}
	bootstrap.Placement = placed.Append(nil)
	return &bootstrap, nil
}
