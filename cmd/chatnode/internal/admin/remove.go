package admin

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/shard"
)

func (a *app) removeCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "remove NODE",
		Short: "Remove a running or failed node from the cluster",
		Long: `Remove a node from the cluster. The cluster first moves the node's replicas to
other nodes, if enough nodes remain to hold them. The command returns
immediately, and "chatnode nodes" shows the node as leaving until the removal is
complete.

The ID of a removed node cannot be reused. To add the machine again, join with
an empty data directory and a new node ID.`,
		Example: "  chatnode nodes remove n3",
		Args:    cobra.ExactArgs(1),
	}
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, args []string) error {
		req := admin.RemoveRequest{Node: shard.NodeID(args[0])}
		if err := adminclient.Command(ctx, c, "/v1/admin/remove", req); err != nil {
			return err
		}
		return a.Printf("%s is leaving the cluster; run chatnode nodes to see when it is gone\n", req.Node)
	})
}
