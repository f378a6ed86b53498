package admin

import (
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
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
complete. If too few nodes would remain for the replicas, it requires --yes.

The ID of a removed node cannot be reused. To add the machine again, join with
an empty data directory and a new node ID.`,
		Example: "  chatnode nodes remove n3",
		Args:    cobra.ExactArgs(1),
	}
	yes := cmd.Flags().Bool("yes", false, "confirm that the cluster will keep fewer copies of its data")
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, args []string) error {
		req := admin.RemoveRequest{Node: shard.NodeID(args[0])}
		if !*yes {
			var report admin.ClusterReport
			if err := c.Get(ctx, "/v1/admin/status", &report); err != nil {
				return err
			}
			if err := checkReplicasFit(&report, req.Node); err != nil {
				return err
			}
		}
		if err := adminclient.Command(ctx, c, "/v1/admin/remove", req); err != nil {
			return err
		}
		return a.Printf("%s is leaving the cluster; run chatnode nodes to see when it is gone\n", req.Node)
	})
}

// checkReplicasFit returns an error if the Raft groups would have fewer voters after the removal of a node.
func checkReplicasFit(report *admin.ClusterReport, removed shard.NodeID) error {
	active := slices.DeleteFunc(slices.Clone(report.Nodes), func(n admin.NodeReport) bool { return n.State != "active" })
	if !slices.ContainsFunc(active, func(n admin.NodeReport) bool { return n.Node == removed }) {
		return nil // the request is repeated, or the server rejects it
	}
	voters := 0
	for i := range report.Groups {
		voters = max(voters, largestOdd(len(report.Groups[i].Replicas)))
	}
	remaining := len(active) - 1
	if remaining == 0 || remaining >= voters { // the server rejects the removal of the last node
		return nil
	}
	return cli.UsageError(fmt.Sprintf("without %s, each Raft group would have %d instead of %d voting replicas, so fewer lost disks could lose "+
		"acknowledged messages: add another node first, or add --yes to confirm", removed, largestOdd(remaining), voters))
}

// largestOdd returns how many of n replicas vote.
func largestOdd(n int) int { return n - 1 + n%2 }
