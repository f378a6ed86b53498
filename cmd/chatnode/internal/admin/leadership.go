package admin

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/shard"
)

func (a *app) transferLeadershipCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "transfer-leadership GROUP NODE",
		Short: "Make another node the leader of a Raft group",
		Long: `Transfer the leadership of a Raft group to NODE, which must be a voter in that
group. The cluster balances leaders across nodes automatically, so it may move
the leadership again later.`,
		Example: "  chatnode groups transfer-leadership 1 n2",
		Args:    cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			group, err := strconv.ParseUint(args[0], 10, 32)
			if err != nil || group > shard.GroupsMax {
				return cli.UsageError(fmt.Sprintf("%q is not a valid Raft group number", args[0]))
			}
			c, err := a.Connect(cmd)
			if err != nil {
				return err
			}
			req := admin.TransferRequest{Group: shard.GroupID(group), To: shard.NodeID(args[1])}
			if err := adminclient.Command(cmd.Context(), c, "/v1/admin/transfer", req); err != nil {
				return err
			}
			return a.Printf("%s now leads group %d\n", req.To, req.Group)
		},
	}
	cli.ConnectionFlags(cmd.Flags())
	return cmd
}

func (a *app) preferZoneCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "prefer-zone {ZONE | --off}",
		Short: "Keep the leaders of the Raft groups in one zone",
		Long: `Move the leaders of the Raft groups to the nodes of ZONE, and keep them there. In
a cluster that spans regions, choose the region that is nearest to most users.

Other zones take over while those nodes are down, slow or draining. The leaders
return once the nodes have worked for a minute, or longer after repeated
failures. chatnode status shows where the leaders are.`,
		Example: "  chatnode groups prefer-zone frankfurt\n  chatnode groups prefer-zone --off",
		Args:    cobra.MaximumNArgs(1),
	}
	off := cmd.Flags().Bool("off", false, "spread the leaders over all zones again")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		zone := strings.Join(args, "")
		if *off == (zone != "") {
			return cli.UsageError("name a zone, or pass --off; chatnode nodes lists the zones")
		}
		c, err := a.Connect(cmd)
		if err != nil {
			return err
		}
		if err := adminclient.Command(cmd.Context(), c, "/v1/admin/groups/prefer-zone", admin.PreferZoneRequest{Zone: zone, Off: *off}); err != nil {
			return err
		}
		if *off {
			return a.Printf("no zone is preferred; the leaders will spread over all nodes\n")
		}
		return a.Printf("zone %s is preferred; follow the leaders with chatnode status\n", cli.OneLine(zone))
	}
	cli.ConnectionFlags(cmd.Flags())
	return cmd
}
