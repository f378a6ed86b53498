package membership

import (
	"context"
	"fmt"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/placement"
)

// Outside is the cluster as operators see it through a front-end, which cannot change it.
type Outside struct{ a *Attached }

var _ placement.Cluster = Outside{}

// Cluster is the cluster for operators.
func (a *Attached) Cluster() Outside { return Outside{a} }

// refuse names the nodes that do what a front-end cannot.
func (c Outside) refuse() error {
	var at []string
	for _, n := range c.a.Map().Nodes {
		at = append(at, n.Client)
	}
	return chat.E("control", chat.Forbidden, fmt.Sprintf("a front-end cannot change the cluster: use --addr to send the request to a store node (%s)",
		strings.Join(at, ", ")), nil)
}

// LeadsMeta implements [placement.Cluster].
func (Outside) LeadsMeta() bool { return false }

// Map implements [placement.Cluster].
func (c Outside) Map(context.Context) (*shard.Map, error) { return nil, c.refuse() }

// ProposeMeta implements [placement.Cluster].
func (c Outside) ProposeMeta(context.Context, fsm.Command) (fsm.Result, error) {
	return fsm.Result{}, c.refuse()
}

// Status implements [placement.Cluster].
func (c Outside) Status(ctx context.Context, of shard.NodeID) (shard.NodeStatus, error) {
	return c.a.pool.Status(ctx, of)
}

// Raise implements [placement.Cluster].
func (c Outside) Raise(context.Context, shard.GroupID, uint32) error { return c.refuse() }

// Change implements [placement.Cluster].
func (c Outside) Change(context.Context, shard.NodeID, shard.Change) error { return c.refuse() }
