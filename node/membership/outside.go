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

// Outside implements [placement.Cluster] on a front-end. It can read the status of nodes, and rejects all changes.
type Outside struct{ a *Attached }

var _ placement.Cluster = Outside{}

// Cluster returns the read-only view of the cluster for the admin API.
func (a *Attached) Cluster() Outside { return Outside{a} }

// refuse returns an error that lists the store nodes to send the request to instead.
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
