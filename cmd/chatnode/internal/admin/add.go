package admin

import (
	"context"
	"fmt"
	"io"
	"net"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/internal/fs/atomicfile"
	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/shard"
)

func (a *app) addNodeCommand() *cobra.Command {
	var n newNode
	var ttl time.Duration
	cmd := &cobra.Command{
		Use:   "add ID",
		Short: "Print the command that starts a new node and joins it to the cluster",
		Long: `Print the "chatnode join" command for a new node. The command has the addresses
of the cluster and the settings that its nodes share, but no secrets. A
single-use join token for the node is written to the file ID.token. Standard
error lists the files that the new node needs.

Without --host, the new node is for this machine. With --data-dir, its data
directory and its token are placed next to that directory.

The cluster does not change until you run the printed command.`,
		Example: `  chatnode nodes add n2 --data-dir data/dev
  chatnode nodes add n4 --host 10.0.0.4 --zone b`,
		Args: cli.ShowUsage(cobra.ExactArgs(1)),
	}
	cmd.Flags().StringVar(&n.host, "host", "", "host name or IP address at which the other nodes reach the new node's machine")
	cmd.Flags().StringVar(&n.zone, "zone", "", "zone of the new node; required if the other nodes have zones")
	tokenTTLFlag(cmd, &ttl)
	cmd.PreRunE = func(_ *cobra.Command, args []string) error {
		n.id, n.host = shard.NodeID(args[0]), strings.Trim(n.host, "[]")
		if err := n.validate(); err != nil {
			return err
		}
		return checkTokenTTL(ttl)
	}
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, _ []string) error {
		n.program, n.secretFile = cli.Invocation(a.Name), a.SecretFile(cmd)
		if dir := cli.FlagText(cmd, "data-dir"); dir != "" {
			n.parentDir = filepath.Join(dir, "..")
		}
		return a.addNode(ctx, c, &n, ttl)
	})
}

func (n *newNode) validate() error {
	_, _, portErr := net.SplitHostPort(n.host)
	hasPortOrScheme := portErr == nil || strings.Contains(n.host, "/")
	switch {
	case !shard.ValidNodeID(n.id) || strings.ContainsAny(string(n.id[:1]), ".-"): // the ID also names a directory
		return cli.UsageError(fmt.Sprintf("invalid node ID %q: use 1 to %d letters, digits, hyphens, underscores or dots, beginning with a letter or digit",
			n.id, shard.NodeIDBytesMax))
	case n.id == node.AutoID:
		return cli.UsageError("the join token is bound to the node's ID, so choose an ID other than auto")
	case hasPortOrScheme, !shard.Printable(n.host, shard.AddrBytesMax), net.ParseIP(n.host).IsUnspecified():
		return cli.UsageError(fmt.Sprintf("invalid --host %q: use the new machine's host name or IP address, without a port", n.host))
	case !shard.Printable(n.zone, shard.ZoneBytesMax):
		return cli.UsageError(fmt.Sprintf("invalid --zone %q: use at most %d printable ASCII characters without spaces", n.zone, shard.ZoneBytesMax))
	}
	return nil
}

func (a *app) addNode(ctx context.Context, c *adminclient.Client, n *newNode, ttl time.Duration) error {
	var report admin.ClusterReport
	if err := c.Get(ctx, "/v1/admin/status", &report); err != nil {
		return err
	}
	if report.Cluster == "" {
		return c.NotANode()
	}
	model, err := fetchSettings(ctx, c)
	if err != nil {
		return err
	}
	join, err := n.joinCommand(report.Nodes, model)
	if err != nil {
		return err
	}
	// The file is opened first, so that an unwritable directory leaves no token behind.
	err = atomicfile.Write(disk.Personal, join.tokenFile, 0o600, func(w io.Writer) error {
		token, err := createToken(ctx, c, n.id, ttl)
		if err == nil {
			_, err = fmt.Fprintln(w, token)
		}
		return err
	})
	if err != nil {
		return fmt.Errorf("cannot create %s: %w", join.tokenFile, err)
	}
	fmt.Fprintf(a.Stderr, "Wrote a join token for %s to %s. It expires in %v.\n%s\n", n.id, join.tokenFile, ttl, join.instructions())
	return a.Printf("%s\n", join)
}

// fetchSettings returns the settings of the connected node. It uses the debug bundle.
func fetchSettings(ctx context.Context, c *adminclient.Client) (settings, error) {
	var answer admin.DebugAnswer
	if err := c.Get(ctx, admin.DebugPath+"?part=settings.json", &answer); err != nil {
		return nil, fmt.Errorf("cannot read the node's settings: %w", err)
	}
	return parseSettings(answer.Content)
}
