package admin

import (
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/node/frontends"
)

// healthExit maps cluster health to the exit status of chatnode status.
var healthExit = map[admin.Health]int{admin.Healthy: 0, admin.Degraded: 1, admin.Down: 2}

const statusHelp = `Show the health of the cluster. The node that you connect to collects the status
of all other nodes. The exit status reports the result:

  0  Healthy. Every Raft group has a leader and all its replicas.
  1  Degraded. Something needs attention, such as a missing replica or a full
     disk. The output gives each reason.
  2  Down. A Raft group has no leader, or the status could not be read, for
     example because the address, secret or token is wrong.

With more than 128 nodes, 128 front-ends or 256 Raft groups, the output has
totals and the first rows that need attention. Use --all to print everything.`

func (a *app) nodesCommand() *cobra.Command {
	cmd := a.listCommand("nodes", "List, drain or remove the nodes of the cluster", view.writeNodes, func(r admin.ClusterReport) any { return r.Nodes })
	cmd.Example = "  chatnode nodes"
	return cmd
}

func (a *app) statusCommand() *cobra.Command {
	cmd, asJSON := a.reportCommand("status", "Show the health of the cluster, its nodes and Raft groups",
		statusHelp)
	cmd.Example = "  chatnode status --addr https://n1:7400 --auth-secret-file auth.secret\n  chatnode status --json"
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		r, err := a.report(cmd)
		if err != nil {
			// Any error counts as down: the health is unknown, and exit status 1 would imply that the cluster is serving.
			a.PrintError(err)
			return cli.ExitError(healthExit[admin.Down])
		}
		if *asJSON {
			err = cli.WriteJSON(a.Stdout, r)
		} else {
			err = viewOf(cmd, r).writeStatus(a.Stdout)
		}
		if err == nil && r.Health != admin.Healthy {
			return cli.ExitError(healthExit[r.Health])
		}
		return err
	}
	return cmd
}

// listCommand returns a command that prints one part of the cluster status.
func (a *app) listCommand(use, short string, write func(view, io.Writer) error, part func(admin.ClusterReport) any) *cobra.Command {
	cmd, asJSON := a.reportCommand(use, short, "")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		r, err := a.report(cmd)
		if err != nil {
			return err
		}
		if *asJSON {
			return cli.WriteJSON(a.Stdout, part(r))
		}
		return write(viewOf(cmd, r), a.Stdout)
	}
	return cmd
}

func (a *app) reportCommand(use, short, long string) (cmd *cobra.Command, asJSON *bool) {
	cmd = &cobra.Command{Use: use, Short: short, Long: long, Args: cobra.NoArgs}
	asJSON = cmd.Flags().Bool("json", false, "print the result as JSON")
	cmd.Flags().Bool("all", false, "print every row, even for a large cluster")
	cli.ConnectionFlags(cmd.Flags())
	return cmd, asJSON
}

func (a *app) report(cmd *cobra.Command) (admin.ClusterReport, error) {
	var r admin.ClusterReport
	c, err := a.Connect(cmd)
	if err != nil {
		return r, err
	}
	if err := c.Get(cmd.Context(), "/v1/admin/status", &r); err != nil {
		return r, err
	}
	if _, known := healthExit[r.Health]; !known {
		return r, c.NotANode()
	}
	return r, nil
}

func (r view) writeStatus(w io.Writer) error {
	leaders, reached := 0, 0
	for _, g := range r.Groups {
		if g.Leader != "" {
			leaders++
		}
	}
	for _, n := range r.Nodes {
		if n.Reachable {
			reached++
		}
	}
	fmt.Fprintf(w, "cluster %s is %s: %d of %d nodes answer, %d of %d groups have a leader (placement map epoch %d, reported by %s)\n",
		cli.OneLine(r.Cluster), r.Health, reached, len(r.Nodes), leaders, len(r.Groups), r.Epoch, cli.OneLine(string(r.From)))
	r.writeLines(w, "  ", r.Reasons)
	if r.Survives != nil {
		r.writeLines(w, "  ", []string{r.Survives.String()})
	}
	r.writeZones(w)
	r.writeLines(w, "  hint: ", r.Hints)
	r.writeCopies(w)
	writeErasures(w, r.ClusterReport)
	r.writeFiles(w)
	r.writeSlots(w)
	fmt.Fprintln(w)
	if err := r.writeNodes(w); err != nil {
		return err
	}
	fmt.Fprintln(w)
	if len(r.Frontends) > 0 {
		if err := r.writeFrontends(w); err != nil {
			return err
		}
		fmt.Fprintln(w)
	}
	if len(r.Webhooks) > 0 {
		if err := writeWebhooks(w, r.Webhooks); err != nil {
			return err
		}
		fmt.Fprintln(w)
	}
	return r.writeGroups(w)
}

// writeCopies prints the progress of the nodes that are copying Raft groups.
func (r view) writeCopies(w io.Writer) {
	var lines []string
	for _, n := range r.Nodes {
		c := n.Copy
		if c == nil {
			continue
		}
		line := fmt.Sprintf("node %s is copying Raft groups: it has %d of %d, and %s of %s (%d%%)",
			n.Node, c.GroupsDone, c.Groups, humanize.Bytes(c.BytesDone), humanize.Bytes(c.Bytes), 100*c.BytesDone/max(c.Bytes, 1))
		if c.BytesPerSecond > 0 {
			left := max(time.Duration(c.RemainingMS)*time.Millisecond, time.Second).Round(time.Second)
			line += fmt.Sprintf("; about %v left at %s/s", left, humanize.Bytes(c.BytesPerSecond))
		}
		lines = append(lines, line)
	}
	r.writeLines(w, "  ", lines)
}

// writeErasures prints how many deleted messages are waiting to be purged from disk, using the highest count and age of
// any node.
func writeErasures(w io.Writer, r admin.ClusterReport) {
	var waiting uint64
	var oldest int64
	for _, n := range r.Nodes {
		waiting, oldest = max(waiting, n.Erasures), max(oldest, n.ErasureMS)
	}
	if waiting > 0 {
		fmt.Fprintf(w, "  deleted messages waiting to be purged from disk: %d, oldest %v\n", waiting, (time.Duration(oldest) * time.Millisecond).Round(time.Second))
	}
}

// writeFiles prints the number and size of uploaded files, and the nodes that are missing some.
func (r view) writeFiles(w io.Writer) {
	var files, bytes int64
	for _, g := range r.Groups {
		files, bytes = files+g.Files, bytes+g.FileBytes
	}
	if files > 0 {
		fmt.Fprintf(w, "  files: %d, %s\n", files, humanize.Bytes(bytes))
	}
	var lines []string
	for _, n := range r.Nodes {
		if n.FilesMissing > 0 {
			lines = append(lines, fmt.Sprintf("files that %s still has to download from other replicas: %d", n.Node, n.FilesMissing))
		}
	}
	r.writeLines(w, "  ", lines)
}

func frontendTable(w io.Writer, all []frontends.Frontend) error {
	rows := [][]string{{"FRONT-END", "STATE", "CLIENT", "ZONE", "CONNECTIONS", "LOAD", "VERSION", "LEVEL"}}
	for _, f := range all {
		state := "active"
		if f.Draining {
			state = "draining"
		}
		rows = append(rows, []string{
			string(f.ID), state, f.Client, cli.OrDash(f.Zone), fmt.Sprint(f.Connections), fmt.Sprintf("%.0f %%", 100*f.Load), cli.OrDash(f.Version), levelText(f.Level),
		})
	}
	return cli.Table(w, rows...)
}

func nodeTable(w io.Writer, all []admin.NodeReport) error {
	rows := [][]string{{"NODE", "STATE", "CLIENT", "PEER", "ZONE", "REPLICAS", "LEADS", "UP", "FREE", "VERSION", "LEVEL"}}
	for _, n := range all {
		up, free := (time.Duration(n.UptimeMS) * time.Millisecond).Round(time.Second).String(), humanize.Bytes(n.FreeBytes)
		if !n.Reachable {
			up, free = "-", "-"
		}
		rows = append(rows, []string{
			string(n.Node), stateText(n), n.Client, n.Peer, cli.OrDash(n.Zone),
			ifKnown(n.Reachable, n.Replicas), fmt.Sprint(n.Leads), up, free, cli.OrDash(n.Version), levelText(n.Level),
		})
	}
	return cli.Table(w, rows...)
}

func groupTable(w io.Writer, all []admin.GroupReport) error {
	rows := [][]string{{"GROUP", "SLOTS", "LEADER", "TERM", "LAST", "APPLIED", "SIZE", "REPLICAS (applied, lag)"}}
	for _, g := range all {
		name := fmt.Sprint(g.Group)
		if g.Group == 0 {
			name = "0 meta"
		}
		led := g.Leader != ""
		replicas := make([]string, len(g.Replicas))
		for i, p := range g.Replicas {
			replicas[i] = replicaText(p, &g)
		}
		rows = append(rows, []string{
			name, fmt.Sprint(g.Slots), cli.OrDash(string(g.Leader)), ifKnown(led, g.Term), ifKnown(led, g.Last),
			ifKnown(led, g.Applied), humanize.Bytes(g.Bytes), strings.Join(replicas, "  "),
		})
	}
	return cli.Table(w, rows...)
}

// replicaText summarizes one replica of a Raft group. Only the leader reports which replicas vote.
func replicaText(p admin.ReplicaReport, g *admin.GroupReport) string {
	switch {
	case p.Role == "unreachable", p.Role == "diverged":
		return fmt.Sprintf("%s (%s)", p.Node, p.Role)
	case p.Role == "absent":
		return string(p.Node) + " (no copy yet)"
	case g.Leader == "":
		return fmt.Sprintf("%s (%d, %d, vote unknown)", p.Node, p.Applied, p.Lag)
	case !p.Voter && len(g.Replicas) == 2 && len(g.CatchingUp) == 0: // it waits for a third replica; see ADR 0003
		return fmt.Sprintf("%s (%d, %d, non-voter)", p.Node, p.Applied, p.Lag)
	case !p.Voter:
		return fmt.Sprintf("%s (%d, %d, catching up)", p.Node, p.Applied, p.Lag)
	}
	return fmt.Sprintf("%s (%d, %d)", p.Node, p.Applied, p.Lag)
}

// ifKnown formats number, or returns "-" so that an unknown value is not mistaken for 0.
func ifKnown(known bool, number any) string {
	if !known {
		return "-"
	}
	return fmt.Sprint(number)
}
