package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/node/rebuild"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/shard"
)

// recovery is the command line of chatnode recover.
type recovery struct {
	rebuild.Left
	backup                      string
	acceptLoss, noProbe, asJSON bool
}

// recovered is what it prints as JSON. The report is missing after a refusal.
type recovered struct {
	*rebuild.Report
	Findings []rebuild.Finding `json:"findings"`
}

func (a *app) recoverCommand() *cobra.Command {
	var r recovery
	cmd := &cobra.Command{
		Use:   "recover DIR... --data-dir DATA",
		Short: "Make the first node of a new cluster from the data directories that are left",
		Long: `recover is for a cluster that has lost a majority of some group for good. While a majority can be started,
start it instead: that loses nothing. If no directory is left, use chatnode restore.

Stop all nodes that are left, and bring their data directories to one machine. recover takes of each
group the copy that has the most, with the uploaded files, and fills the empty directory DATA. It says
what may be missing, and then wants --accept-loss. It changes no content of DIR, so it can be tried again.
Then chatnode start begins a cluster of its own with DATA, and others join with empty directories.
It reads data_dir, node_id, storage.log and files.dir as chatnode start does, from its file, too.`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			o, err := a.rebuildOptions(cmd)
			if err != nil {
				return err
			}
			r.Dirs = args
			return a.recover(cmd, &r, o)
		},
	}
	fs := cmd.Flags()
	rebuildFlags(fs)
	identityFlag(fs)
	fs.BoolVar(&r.acceptLoss, "accept-loss", false, "go on although acknowledged messages may be missing")
	fs.BoolVar(&r.RolledBack, "rolled-back", false, "the directories are snapshots or copies of earlier moments, so their nodes must not be started")
	fs.StringVar(&r.backup, "backup", "", "backups of the cluster, for the groups and files of which the directories have nothing, or less")
	fs.StringArrayVar(&r.FilesDirs, "old-files-dir", nil, "the files.dir of an old node, if it had one (repeatable)")
	fs.BoolVar(&r.noProbe, "no-probe", false, "do not look whether old nodes still answer, as for a rehearsal with copies")
	fs.BoolVar(&r.asJSON, "json", false, "print JSON")
	return cmd
}

func (a *app) recover(cmd *cobra.Command, r *recovery, o rebuild.Options) (err error) {
	ctx := cmd.Context()
	if r.backup != "" {
		place, err := a.openPlace(cmd, r.backup, backup.Options{})
		if err != nil {
			return err
		}
		defer place.Close()
		b, err := place.Point(ctx, time.Time{})
		if err == nil {
			r.Backup, err = rebuild.FromBackup(b)
		}
		if err != nil {
			return err
		}
	}
	left, err := rebuild.OpenSurvivors(ctx, r.Left)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, left.Close()) }()
	if !r.asJSON {
		if err := a.writeFindings(left); err != nil {
			return err
		}
	}
	out := recovered{Findings: left.Findings}
	if err = r.refusal(ctx, left); err == nil {
		var report rebuild.Report
		if report, err = rebuild.Build(ctx, left, o); err == nil {
			report.Backup, out.Report = "", &report
		}
	}
	switch {
	case r.asJSON:
		return errors.Join(err, writeJSON(a.stdout, out))
	case err != nil:
		return err
	case left.Complete():
		fmt.Fprintf(a.stdout, "cluster %s is recovered, with every message that was acknowledged\n", out.Of)
	default:
		fmt.Fprintf(a.stdout, "cluster %s is recovered, as far as the table says\n", out.Of)
	}
	if out.FilesInBucket > 0 {
		fmt.Fprintf(a.stdout, "%d files are only in the old cluster's bucket: give the nodes the same files.s3\n", out.FilesInBucket)
	}
	return a.writeRebuilt(out.Report)
}

// refusal says why the operator should take another way, or what he has to confirm.
func (r *recovery) refusal(ctx context.Context, left *rebuild.Survivors) error {
	refuse := func(text string) error { return chat.Plain("recover", chat.Conflict, text, nil) }
	if left.Startable() {
		return refuse("these nodes are a majority of every group: start them instead, and nothing is lost.\n" +
			"If the directories are snapshots or copies of earlier moments, never start them: give --rolled-back")
	}
	if !r.noProbe {
		if running := answering(ctx, left.Map); len(running) > 0 {
			return refuse("something still answers at the address of " + strings.Join(running, ", ") + ".\n" +
				"If that is a node of the old cluster, start the others if they make a majority with it; else stop it, and give its directory, too.\n" +
				"If it is something else, or this is a rehearsal, give --no-probe")
		}
	}
	if left.Complete() || r.acceptLoss {
		return nil
	}
	more := "Give the directories of more nodes, if there are any"
	if r.Backup == nil && len(left.Origin().Lost) > 0 {
		more += ", and --backup for the groups of which nothing is left"
	}
	return refuse("acknowledged messages may be missing, as the table says; nothing was written.\n" + more + ". To go on with what there is, give --accept-loss")
}

// probeWait is how long an old node may take to accept a connection.
const probeWait = 3 * time.Second

// answering lists the members at whose peer address something listens. People would write to both clusters.
func answering(ctx context.Context, m *shard.Map) []string {
	found := make([]string, len(m.Nodes))
	var all sync.WaitGroup
	for i, n := range m.Nodes {
		all.Go(func() {
			if conn, err := (&net.Dialer{Timeout: probeWait}).DialContext(ctx, "tcp", n.Peer); err == nil {
				conn.Close()
				found[i] = fmt.Sprintf("%s (%s)", n.ID, n.Peer)
			}
		})
	}
	all.Wait()
	return slices.DeleteFunc(found, func(s string) bool { return s == "" })
}

func (a *app) writeFindings(left *rebuild.Survivors) error {
	rows := [][]string{{"GROUP", "COPIES", "TAKEN FROM", "LAST ENTRY", "MAY BE MISSING"}}
	var damage []string
	for _, f := range left.Findings {
		name, from, last := fmt.Sprint(f.Group), string(f.From), ""
		if f.FromBackup {
			from = "the backup"
		}
		if !f.Last.IsZero() {
			last = f.Last.Format(time.RFC3339)
		}
		if f.Group == shard.Meta {
			name, from = "0 meta", ""
		}
		rows = append(rows, []string{name, fmt.Sprintf("%d of %d", f.Copies, f.Voters), dash(from), dash(last), missingText(&f)})
		for _, d := range f.Damage {
			damage = append(damage, fmt.Sprintf("group %d is damaged in %s\n", f.Group, oneLine(d)))
		}
	}
	if err := table(a.stdout, rows...); err != nil {
		return err
	}
	return a.printf("%s\n", strings.Join(damage, ""))
}

func missingText(f *rebuild.Finding) string {
	switch {
	case f.Group == shard.Meta:
		return "not needed"
	case f.Lost():
		return "EVERYTHING: its conversations and accounts"
	case f.Complete:
		return "nothing"
	}
	return "what came after its last entry"
}
