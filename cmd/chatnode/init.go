package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/humanize"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/node/admin"
)

// initPause is the least time between two attempts. They are spread, or two commands could keep each other out.
const initPause = 200 * time.Millisecond

func (a *app) initCommand() *cobra.Command {
	var wait time.Duration
	cmd := &cobra.Command{
		Use:   "init",
		Short: "Make a cluster of nodes that wait for one",
		Long: `init has a node that waits (chatnode start --peer A,B,C on an empty directory) make the cluster,
and the others join it. All of its peers must be waiting: one that does not answer may have a
cluster already. Where there is a cluster, init changes nothing and ends with 0, so it may be
repeated. If the node was given no join token, init prints the new one, once.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if wait <= 0 {
				return usageError("init: --wait must be above 0")
			}
			return a.initCluster(cmd, time.Now().Add(wait))
		},
	}
	cmd.Flags().DurationVar(&wait, "wait", time.Minute, "how long to go on trying while nodes do not answer")
	a.callerFlags(cmd.Flags())
	return cmd
}

// initCluster tries until the node is a member of a cluster, whoever has made that.
func (a *app) initCluster(cmd *cobra.Command, until time.Time) error {
	ctx, made, said := cmd.Context(), false, ""
	for {
		c, err := a.caller(cmd)
		var report admin.ClusterReport
		if err == nil {
			err = c.get(ctx, "/v1/admin/status", &report)
		}
		switch {
		case err == nil && report.Cluster == "":
			return c.stranger()
		case err == nil && made:
			return a.printf("made cluster %s; the other nodes join by themselves (chatnode status)\n", report.Cluster)
		case err == nil:
			return a.printf("cluster %s exists already; nothing was changed\n", report.Cluster)
		case c != nil && !made && chat.CodeOf(err) == chat.Unavailable:
			if err = a.orderCluster(ctx, c); err == nil {
				made = true
				continue
			}
		}
		// not_found comes from a node that has become a member between the two requests.
		if code := chat.CodeOf(err); code != chat.Unavailable && code != chat.Timeout && code != chat.NotFound || time.Now().After(until) {
			return err
		}
		if why := humanize.Printable(humanize.Of(err)); why != said && !made {
			fmt.Fprintln(a.stderr, "chatnode: still trying: "+why)
			said = why
		}
		if !mono.Sleep(ctx, initPause+rand.N(4*initPause)) {
			return err
		}
	}
}

func (a *app) orderCluster(ctx context.Context, c *caller) error {
	var made node.Initialized
	if err := c.post(ctx, node.InitPath, nil, &made); err != nil || made.JoinToken == "" {
		return err
	}
	if err := a.printf("join token (shown once; other nodes need it): %s\n", made.JoinToken); err != nil {
		return fmt.Errorf("the join token cannot be printed (chatnode join-token rotate makes another): %w", err)
	}
	return nil
}
