package admin

import (
	"fmt"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/shard"
)

func (a *app) transferLeadershipCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "transfer-leadership GROUP NODE",
		Aliases: []string{"transfer"},
		Short:   "Make another node the leader of a Raft group",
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
