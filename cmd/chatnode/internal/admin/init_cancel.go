package admin

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/rebuild"
)

// cancelRestore carries out chatnode init --cancel. It gives up when its node has been unavailable for the given time.
func (a *app) cancelRestore(cmd *cobra.Command, spec *rebuild.Spec, wait time.Duration, asJSON bool) error {
	events := &restoreEvents{app: a, spec: spec, said: map[string]bool{}}
	for ctx, until := cmd.Context(), time.Now().Add(wait); ; {
		c, err := a.Connect(cmd)
		if err == nil {
			err = requestCancel(ctx, c, events)
		}
		if err == nil {
			return a.reportCancel(ctx, c, events.canceled, wait, asJSON)
		}
		// A node that returns to its cluster between the two requests does not know the route.
		temporary := slices.Contains([]chat.Code{chat.Unavailable, chat.Timeout, chat.NotFound}, chat.CodeOf(err))
		if !temporary || time.Now().After(until) {
			return err
		}
		events.note("retrying: " + humanize.Of(err))
		if !mono.Sleep(ctx, 5*initPause) {
			return chat.Plain("init", chat.Canceled, "the command was interrupted: run it again", err)
		}
	}
}

// requestCancel sets events.canceled, unless it finds no waiting node.
func requestCancel(ctx context.Context, c *adminclient.Client, events *restoreEvents) error {
	var status admin.ClusterReport
	err := c.Get(ctx, "/v1/admin/status", &status)
	switch {
	case chat.CodeOf(err) == chat.Unavailable:
		return sendCancel(ctx, c, events)
	case err != nil:
		return err
	case status.Cluster == "":
		return c.NotANode()
	}
	// The node has a cluster. If an earlier command was interrupted or missed a node, the members that are absent may still be waiting.
	var unasked []string
	for _, n := range status.Nodes {
		if n.Reachable {
			continue
		}
		member := *c
		if base, err := url.Parse(c.Base); err == nil {
			member.Base = base.Scheme + "://" + n.Client
		}
		err := sendCancel(ctx, &member, events)
		if err == nil || events.failed {
			return err
		}
		if chat.CodeOf(err) != chat.NotFound { // only a waiting node knows the route
			unasked = append(unasked, fmt.Sprintf("%s at %s (%s)", n.Node, member.Base, humanize.Reason(err)))
		}
	}
	if datadir.IsRestored(status.Cluster) && status.SpentAbandon == "" {
		return chat.Plain("init", chat.Conflict, fmt.Sprintf("the node already runs the restored or recovered cluster %s, so nothing was changed; "+
			"as long as the nodes have the directory abandoned, you can still undo that: "+rebuild.DiscardAdvice, status.Cluster, status.Cluster), nil)
	}
	if len(unasked) > 0 {
		return chat.Plain("init", chat.Conflict, fmt.Sprintf("this node runs cluster %s, but these members could not be asked whether they still wait: %s; "+
			"once such a member is running, repeat the command with its address in --addr", status.Cluster, strings.Join(unasked, ", ")), nil)
	}
	return nil
}

func sendCancel(ctx context.Context, c *adminclient.Client, events *restoreEvents) error {
	events.line.Reset()
	events.failed = false
	err := c.Download(ctx, node.RestorePath, events.spec, restoreSilence, events)
	if events.canceled != nil {
		return nil
	}
	if err == nil {
		return chat.Plain("init", chat.Unavailable, "the node has stopped", nil)
	}
	return err
}

// canceled is the JSON output of chatnode init --cancel.
type canceled struct {
	rebuild.Cancellation
	Cluster string       `json:"cluster,omitempty"` // that the command's node runs now
	Health  admin.Health `json:"health,omitempty"`
}

// reportCancel waits for the old cluster, and prints the result. done is nil if no node was waiting.
func (a *app) reportCancel(ctx context.Context, c *adminclient.Client, done *rebuild.Cancellation, wait time.Duration, asJSON bool) error {
	out := canceled{Cancellation: rebuild.Cancellation{Nodes: []rebuild.CanceledNode{}}}
	if done != nil {
		out.Cancellation = *done
	}
	if done == nil || done.Returns {
		status := awaitOldCluster(ctx, c, min(wait, electionWait))
		out.Cluster, out.Health = status.Cluster, status.Health
	}
	if asJSON {
		return cli.WriteJSON(a.Stdout, out)
	}
	if done == nil {
		return a.Printf("no node is waiting for a restore or recovery, so nothing was changed; cluster %s is %s\n", out.Cluster, out.Health)
	}
	for _, n := range done.Nodes {
		fmt.Fprintln(a.Stdout, humanize.Printable(describeCanceled(n)))
	}
	switch {
	case out.Health == admin.Down:
		fmt.Fprintf(a.Stdout, "the data of cluster %s is back, but it has no quorum: chatnode status shows which nodes it needs\n", out.Cluster)
	case out.Cluster != "":
		fmt.Fprintf(a.Stdout, "cluster %s is back with its sessions and API keys, and is %s (check with chatnode status)\n", out.Cluster, out.Health)
	case done.Returns:
		fmt.Fprintln(a.Stdout, "this node does not serve its old cluster yet: check chatnode status and the node's log")
	}
	if done.NextAbandon == "" {
		return nil
	}
	return a.Printf("the nodes that have returned ignore cluster.abandon, so remove it when convenient; for another attempt, set it to %s\n", done.NextAbandon)
}

func describeCanceled(n rebuild.CanceledNode) string {
	switch {
	case n.Error != "":
		return fmt.Sprintf("WARNING: the node at %s was not canceled (%s); if it still waits once it is running, run this command again", n.Peer, n.Error)
	case n.Node == "":
		return fmt.Sprintf("the node at %s already runs %s; if you have added cluster.abandon there since its start, remove it", n.Peer, n.Cluster)
	case n.Cluster == "":
		return fmt.Sprintf("node %s had no data, and is empty again", n.Node)
	}
	return fmt.Sprintf("node %s returns to cluster %s", n.Node, n.Cluster)
}

// electionWait is how long the command waits for the old cluster to elect its leaders. After a quorum loss, it never does.
const electionWait = 20 * time.Second

// awaitOldCluster returns the latest status, which is zero if the node has not answered in time.
func awaitOldCluster(ctx context.Context, c *adminclient.Client, wait time.Duration) (status admin.ClusterReport) {
	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	for {
		var latest admin.ClusterReport
		if c.Get(ctx, "/v1/admin/status", &latest) == nil {
			status = latest
		}
		serves := status.Cluster != "" && status.Health != admin.Down
		if serves || !mono.Sleep(ctx, initPause) {
			return status
		}
	}
}
