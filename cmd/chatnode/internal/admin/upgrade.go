package admin

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/node/admin"
)

func (a *app) upgradeCommand() *cobra.Command {
	cmd, asJSON := a.reportCommand("upgrade", "Show the progress of a rolling upgrade, or finalize it",
		`Show each node's version and the highest feature level that it supports, what
the next feature level adds, and what prevents the cluster from using it. The
feature level determines which data formats the cluster may write.

In a rolling upgrade, you restart the nodes one at a time with the new version.
The cluster keeps its old feature level, so you can still roll back any node.

With --finalize, the cluster switches to the new feature level. You cannot roll
back afterwards, because older versions refuse to start. Before you finalize,
upgrade and restart any node that is down, or remove it.

A cluster whose level is older than the previous release serves no users until
you finalize.`)
	cmd.Example = "  chatnode upgrade\n  chatnode upgrade --finalize"
	finalize := cmd.Flags().Bool("finalize", false, "permanently switch to the highest feature level that all nodes support")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		r, err := a.report(cmd)
		if err != nil {
			return err
		}
		if *finalize && r.Upgrade.To != 0 {
			return a.finalize(cmd, r.Upgrade.To, *asJSON)
		}
		if *asJSON {
			return cli.WriteJSON(a.Stdout, upgradeReport{r.Level, r.Upgrade, r.Nodes})
		}
		return viewOf(cmd, r).writeUpgrade(a.Stdout)
	}
	return cmd
}

// upgradeReport is the JSON output of chatnode upgrade.
type upgradeReport struct {
	Level uint32 `json:"level"`
	admin.Upgrade
	Nodes []admin.NodeReport `json:"nodes"`
}

func (a *app) finalize(cmd *cobra.Command, level uint32, asJSON bool) error {
	c, err := a.Connect(cmd)
	if err != nil {
		return err
	}
	req := admin.UpgradeRequest{Level: level}
	if err := adminclient.Command(cmd.Context(), c, "/v1/admin/upgrade", req); err != nil {
		return err
	}
	if asJSON {
		return cli.WriteJSON(a.Stdout, req)
	}
	return a.Printf("the cluster uses feature level %d now; versions without that level can no longer start in this cluster\n", level)
}

func (r view) writeUpgrade(w io.Writer) error {
	u := r.Upgrade
	switch {
	case u.To == 0:
		fmt.Fprintf(w, "the cluster uses feature level %d, the highest that its nodes support\n", r.Level)
	case len(u.Missing) == 0:
		fmt.Fprintf(w, "the cluster uses feature level %d, and every node supports level %d: run chatnode upgrade --finalize to switch to it permanently\n",
			r.Level, u.To)
	default:
		fmt.Fprintf(w, "the cluster uses feature level %d and cannot switch to level %d yet:\n", r.Level, u.To)
	}
	r.writeLines(w, "  ", u.Missing)
	if len(u.Brings) > 0 {
		fmt.Fprintln(w, "\nThe upgrade adds:")
		for _, line := range u.Brings {
			fmt.Fprintln(w, "  "+cli.OneLine(line))
		}
	}
	if u.To != 0 && len(u.Brings) == 0 {
		fmt.Fprintf(w, "\nNode %s runs the older version. To see what the upgrade adds, use --addr to select an upgraded node.\n", cli.OneLine(string(r.From)))
	}
	fmt.Fprintln(w)
	if r.summarizes(len(r.Nodes) + len(r.Frontends)) {
		return r.writeVersions(w)
	}
	rows := [][]string{{"NODE", "STATE", "LEVEL", "VERSION"}}
	for _, n := range r.Nodes {
		rows = append(rows, []string{string(n.Node), stateText(n), levelText(n.Level), cli.OrDash(n.Version)})
	}
	return cli.Table(w, rows...)
}

// stateText returns a node's state as one word.
func stateText(n admin.NodeReport) string {
	if !n.Reachable {
		return "unreachable"
	}
	if n.Draining {
		return "draining"
	}
	return n.State
}

// levelText formats a feature level, or returns "-" if it is unknown.
func levelText(level uint32) string {
	if level == 0 {
		return "-"
	}
	return fmt.Sprint(level)
}
