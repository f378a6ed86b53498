package admin

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/shard"
)

func (a *app) drainCommand() *cobra.Command {
	var over time.Duration
	var off bool
	cmd := &cobra.Command{
		Use:   "drain [NODE]",
		Short: "Move clients off a node or front-end before maintenance",
		Long: `Make a node or front-end reject new client connections and gradually move its
existing clients to other servers. Each client is served until it moves. A node
also hands over the leadership of its Raft groups. Without NODE, the command
drains the server at --addr.

The drained process keeps running until you stop it. To end the drain, use --off
or restart the process.`,
		Example: `  chatnode nodes drain n2 --over 5m
  chatnode nodes drain n2 --off`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if over < 0 || off && over > 0 {
				return cli.UsageError("--over must be a positive duration, such as 5m, and cannot be used with --off")
			}
			c, err := a.Connect(cmd)
			if err != nil {
				return err
			}
			req := admin.DrainRequest{OverMS: over.Milliseconds(), Off: off}
			name := c.Base
			if len(args) == 1 {
				name, req.Node = args[0], shard.NodeID(args[0])
				if err := switchToNode(cmd.Context(), c, req.Node); err != nil {
					return err
				}
			}
			if err := adminclient.Command(cmd.Context(), c, "/v1/admin/drain", req); err != nil {
				return err
			}
			said := "%s is draining; run chatnode status to see its progress\n"
			if off {
				said = "%s accepts clients again\n"
			}
			return a.Printf(said, name)
		},
	}
	cmd.Flags().DurationVar(&over, "over", 0, "time to take for moving all clients (default: move drain.per_second clients per second, normally 1,000)")
	cmd.Flags().BoolVar(&off, "off", false, "stop draining and accept clients again")
	cli.ConnectionFlags(cmd.Flags())
	return cmd
}

// switchToNode directs later API requests to the node or front-end with the given ID. It looks up the address in the cluster
// status.
func switchToNode(ctx context.Context, c *adminclient.Client, id shard.NodeID) error {
	var r admin.ClusterReport
	if err := c.Get(ctx, "/v1/admin/status", &r); err != nil {
		return err
	}
	if r.From == id {
		return nil
	}
	at := ""
	for _, n := range r.Nodes {
		if n.Node == id {
			at = n.Client
		}
	}
	for _, f := range r.Frontends {
		if f.ID == id {
			at = f.Client
		}
	}
	if at == "" {
		return fmt.Errorf("the cluster has no node or front-end named %s: run chatnode status to list them", id)
	}
	scheme, _, _ := strings.Cut(c.Base, "://")
	found, err := adminclient.Find(ctx, scheme+"://"+at)
	c.Base = found.Base
	return err
}
