package server

import (
	"context"
	"log/slog"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/node"
)

func (a *app) frontendCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "frontend --peer HOST:PORT",
		Short: "Run a front-end, a stateless gateway for client connections",
		Long: `Run a front-end. A front-end serves clients as a node does, but stores no data:
it forwards all reads and writes to the cluster's nodes. You can start and stop
front-ends at any time, and their clients reconnect to another one.

A front-end needs the peer addresses of the nodes and the same auth secret as
the nodes.`,
		Example: "  chatnode frontend --peer 127.0.0.1:7401 --listen-client 127.0.0.1:7500 --auth-secret-file auth.secret",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			cfg, loaded, err := a.LoadConfig(cmd)
			if err != nil {
				return err
			}
			if len(cfg.Cluster.Peers) == 0 {
				return cli.UsageError("--peer is required: specify the peer address (HOST:PORT) of at least one node")
			}
			return a.serve(cmd.Context(), cfg, loaded, func(ctx context.Context, log *slog.Logger) (service, error) {
				f, err := node.NewFrontend(ctx, cfg, node.Options{Peers: cfg.Cluster.Peers, Version: cli.CurrentBuild().Version}, log)
				if err != nil {
					return nil, err
				}
				return f, nil
			})
		},
	}
	def := node.Default()
	def.NodeID = ""
	frontendFlags(cmd.Flags(), def)
	for name, usage := range map[string]string{
		"node-id":       "ID of this front-end (default: randomly generated at each start)",
		"data-dir":      "directory in which the front-end stores the nodes' addresses, and its own address for local commands (default: none)",
		"zone":          "availability zone of this front-end; redirected clients prefer front-ends in the same zone",
		"tls-peer-auto": "expect certificates from the cluster; false also trusts nodes that respond without TLS",
		"tls-peer-cert": "client certificate that this front-end presents to nodes",
	} {
		cmd.Flags().Lookup(name).Usage = usage
	}
	showCommonFlags(cmd, "peer", "config", "auth-secret-file", "listen-client", "advertise-client", "tls-client-cert", "tls-client-key",
		"insecure", "proxies", "zone", "log-level")
	return cmd
}
