package main

import (
	"context"
	"log/slog"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/node"
)

func (a *app) frontendCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "frontend --peer HOST:PORT",
		Short: "Run a front-end: it serves clients of a cluster and stores nothing",
		Long: `frontend serves clients as a node does, and has everything that they write and read from the
nodes of the cluster. It is no member: it may be started and ended at any time, and its clients go
on at any other one. It needs the nodes' token secret, and their peer addresses.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			cfg, loaded, err := a.loadNode(cmd)
			if err != nil {
				return err
			}
			if len(cfg.Cluster.Peers) == 0 {
				return usageError("frontend: say whose clients to serve: --peer HOST:PORT, with the peer address of a node")
			}
			return a.serve(cmd.Context(), cfg, loaded, func(ctx context.Context, log *slog.Logger) (service, error) {
				f, err := node.NewFrontend(ctx, cfg, node.Options{Peers: cfg.Cluster.Peers, Version: buildOf().Version}, log)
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
		"node-id":       "name of this front-end (default: one is drawn at each start)",
		"data-dir":      "directory for the addresses of the nodes, and for commands on this machine (default: none)",
		"zone":          "clients are sent to front-ends of their zone first",
		"tls-peer-cert": "certificate that this front-end shows to nodes, as a client",
	} {
		cmd.Flags().Lookup(name).Usage = usage
	}
	return cmd
}
