package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/node/datadir"
)

func (a *app) joinCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "join --peer HOST:PORT",
		Short: "Run a node that joins an existing cluster",
		Long: `Join the cluster that the peer belongs to, and run as one of its nodes. If the
data directory has already joined the cluster, the node simply restarts.
"chatnode nodes add" prints this command with all the flags that it needs.

Joining requires the cluster's auth secret and a join token. If the cluster
cannot reach the node at its peer address, the command stops in a terminal, and
joins anyway when you repeat it. Elsewhere, it logs a warning and joins.

If another node on this machine has the default ports, the node takes the next
free ones of 7402 and 7403, 7404 and 7405, and so on. Its ID then defaults to
the name of its data directory.

To join a channel, use "chatnode conversation join".`,
		Example: "  chatnode join --peer 127.0.0.1:7401 --data-dir n2 --auth-secret-file auth.secret --join-token-file n2.token",
		Args:    cobra.NoArgs,
		RunE:    func(cmd *cobra.Command, _ []string) error { return a.join(cmd) },
	}
	movedFromFlag(cmd)
	nodeFlags(cmd.Flags(), node.Default())
	showCommonFlags(cmd, commonNodeFlags...)
	return cmd
}

func (a *app) join(cmd *cobra.Command) error {
	cfg, loaded, err := a.LoadConfig(cmd)
	if err != nil {
		return err
	}
	ports := shareMachine(cmd.Context(), &cfg, loaded)
	defer ports.release()
	how := node.Options{JoinPeers: append([]string{}, cfg.Cluster.Peers...)} // not nil, so that the checks are those for a join
	how.Machine.Network = ports
	how.Attended = cli.IsTerminal(a.Stdin) && cli.IsTerminal(a.Stderr)
	var noPeer error
	if len(how.JoinPeers) == 0 {
		noPeer = cli.UsageError("--peer is required: specify the peer address (HOST:PORT) of a node in the cluster")
	}
	if err := errors.Join(noPeer, cfg.Preflight(how), loopbackAmongMachines(cmd.Context(), &cfg)); err != nil {
		if datadir.KeptID(cfg.DataDir) != "" {
			return err
		}
		return fmt.Errorf("%w\nto get a complete command, run chatnode nodes add ID against the cluster", err)
	}
	return a.runNode(cmd, cfg, loaded, how)
}

const lookupTimeout = 2 * time.Second

// loopbackAmongMachines rejects a new node that would tell a cluster on other machines to reach it at a loopback address. The cluster
// would find that out too, but not before the other settings are right.
func loopbackAmongMachines(ctx context.Context, cfg *node.Config) error {
	own := cmp.Or(cfg.Advertise.Peer, cfg.Listen.Peer)
	if !cli.IsLoopback(own) || datadir.KeptID(cfg.DataDir) != "" {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	for _, peer := range cfg.Cluster.Peers {
		source, elsewhere := routeTo(ctx, peer)
		if !elsewhere {
			continue
		}
		key, flag := "listen.peer", "--listen-peer"
		if cfg.Advertise.Peer != "" {
			key, flag = "advertise.peer", "--advertise-peer"
		}
		_, port, _ := net.SplitHostPort(own) // a malformed address is not a loopback address
		return fmt.Errorf("%s: the node at %s is on another machine, and cannot reach the loopback address %s: pass %s %s",
			key, peer, own, flag, cli.ShellQuote(net.JoinHostPort(source.String(), port)))
	}
	return nil
}

// routeTo returns the address from which this machine reaches addr, and whether addr is known to be on another machine.
func routeTo(ctx context.Context, addr string) (source net.IP, elsewhere bool) {
	c, err := new(net.Dialer).DialContext(ctx, "udp", addr) // only selects a route, and sends nothing
	if err != nil {
		return nil, false
	}
	defer c.Close()
	from, to := c.LocalAddr().(*net.UDPAddr).IP, c.RemoteAddr().(*net.UDPAddr).IP
	return from, !to.IsLoopback() && !to.Equal(from)
}
