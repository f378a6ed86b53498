package admin

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/node/admin"
)

// initPause is the minimum delay between attempts. Jitter is added so that two concurrent init commands do not keep
// blocking each other.
const initPause = 200 * time.Millisecond

func (a *app) initCommand() *cobra.Command {
	var wait time.Duration
	var from initSource
	cmd := &cobra.Command{
		Use:   "init",
		Short: "Initialize a new cluster from nodes that are waiting",
		Long: `Initialize a new cluster. First run "chatnode start --peer A,B,C" with an empty
data directory on every machine, and then run this command against one of the
nodes. The other nodes join automatically.

All listed peers must be running and waiting, because an unreachable peer might
already belong to a cluster. If the cluster already exists, the command changes
nothing and exits with status 0, so it is safe to repeat.

If the node was started without a join token, the command prints a new one. The
token is shown only once.

With --restore, the new cluster gets the data of a backup. With --recover, it
gets the data that the nodes have set aside with --abandon, after their cluster
lost its quorum. Each node stores only its own share. The command checks all
nodes before it writes, and resumes if you run it again. Every node must be able
to read the backup. The nodes keep its keys and credentials only in memory.

With --cancel, the nodes stop an unfinished restore or recovery, delete what it
has written, and return to the cluster that they have abandoned. Sessions and
API keys stay valid. This works until the new cluster has been created.`,
		Example: `  chatnode init --addr https://n1:7400 --auth-secret-file auth.secret
  chatnode init --restore s3://backups/chat --identity backup.key
  chatnode init --recover --accept-loss
  chatnode init --cancel`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if wait <= 0 {
				return cli.UsageError("--wait must be greater than 0")
			}
			if spec, err := a.specOf(cmd, &from); err != nil {
				return err
			} else if from.cancel {
				return a.cancelRestore(cmd, spec, wait, from.asJSON)
			} else if spec != nil {
				return a.initFrom(cmd, spec, wait, from.asJSON)
			}
			return a.initCluster(cmd, time.Now().Add(wait))
		},
	}
	cmd.Flags().DurationVar(&wait, "wait", time.Minute, "how long to retry while nodes are unreachable")
	from.declare(cmd.Flags())
	cli.ConnectionFlags(cmd.Flags())
	return cmd
}

// initCluster retries until the node belongs to a cluster, whether this command or another one created it.
func (a *app) initCluster(cmd *cobra.Command, until time.Time) error {
	ctx, made, said := cmd.Context(), false, ""
	for {
		c, err := a.Connect(cmd)
		var report admin.ClusterReport
		if err == nil {
			err = c.Get(ctx, "/v1/admin/status", &report)
		}
		switch {
		case err == nil && report.Cluster == "":
			return c.NotANode()
		case err == nil && made:
			return a.Printf("created cluster %s; the other nodes join automatically (check with chatnode status)\n", report.Cluster)
		case err == nil:
			return a.Printf("cluster %s already exists; nothing was changed\n", report.Cluster)
		case c != nil && !made && chat.CodeOf(err) == chat.Unavailable:
			if err = a.requestCluster(ctx, c); err == nil {
				made = true
				continue
			}
		}
		// The error code not_found means that the node joined a cluster between the two requests.
		if code := chat.CodeOf(err); code != chat.Unavailable && code != chat.Timeout && code != chat.NotFound || time.Now().After(until) {
			return err
		}
		if why := humanize.Printable(humanize.Of(err)); why != said && !made {
			fmt.Fprintln(a.Stderr, "chatnode: retrying: "+why)
			said = why
		}
		if !mono.Sleep(ctx, initPause+rand.N(4*initPause)) {
			return err
		}
	}
}

func (a *app) requestCluster(ctx context.Context, c *adminclient.Client) error {
	var made node.Initialized
	if err := c.Post(ctx, node.InitPath, nil, &made); err != nil || made.JoinToken == "" {
		return err
	}
	if err := a.Printf("join token (shown once; other nodes need it): %s\n", made.JoinToken); err != nil {
		return fmt.Errorf("cannot print the join token (create a new one with chatnode cluster join-token rotate): %w", err)
	}
	return nil
}
