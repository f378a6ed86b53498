package admin

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/node/rebuild"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/shard"
)

// recoverFlags holds the flags that chatnode recover shares with chatnode init.
type recoverFlags struct {
	rebuild.Consent
	backup     string
	prefer     []string
	rolledBack bool
}

func (f *recoverFlags) declare(fs *pflag.FlagSet) {
	fs.BoolVar(&f.AcceptLoss, "accept-loss", false, "continue even if acknowledged messages may be lost, or a damaged backup cannot supply everything")
	fs.BoolVar(&f.rolledBack, "rolled-back", false, "declare that the data directories are outdated snapshots or copies, so their nodes must not be restarted")
	fs.StringArrayVar(&f.prefer, "prefer", nil, "ID of the node whose history to keep where replicas have conflicting writes (repeatable)")
	fs.StringVar(&f.backup, "backup", "", "backup to restore Raft groups and files from if the old data directories lack them or have older versions")
	fs.BoolVar(&f.NoProbe, "no-probe", false, "skip the check that the old nodes are down, for example when testing recovery on copies")
}

func (f *recoverFlags) preferred() (ids []shard.NodeID) {
	for _, id := range f.prefer {
		ids = append(ids, shard.NodeID(id))
	}
	return ids
}

// recovery holds the arguments and flags of chatnode recover.
type recovery struct {
	rebuild.RecoveryOptions
	recoverFlags
	asJSON bool
}

// recovered is the JSON output of chatnode recover. Report is nil if the recovery was rejected or failed.
type recovered struct {
	*rebuild.Report
	Findings []rebuild.Finding `json:"findings"`
}

func (a *app) recoverCommand() *cobra.Command {
	var r recovery
	cmd := &cobra.Command{
		Use:   "recover DIR... --data-dir DATA",
		Short: "Rebuild a cluster that has permanently lost its quorum",
		Long: `Create the first node of a new cluster from the surviving data directories of a
cluster in which a Raft group has permanently lost its majority. If you can
still start a majority of the nodes, do that instead, because it loses no data.
If no data directory survives, use "chatnode init --restore". To recover the
nodes in place, without copying their directories, use "chatnode init --recover".

Stop all surviving nodes and copy their data directories to one machine. The
command takes the most complete replica of each Raft group, along with the
uploaded files, and writes them to the empty directory DATA. If acknowledged
messages may be missing, it reports that and requires --accept-loss. It does not
change the data in DIR, so you can safely run it again.

If nodes were rolled back and then accepted writes, their replicas may hold
different histories. The command then refuses until you choose with --prefer.

Afterwards, run "chatnode start" on DATA to start the new cluster, and join the
other nodes with empty data directories.

The new node's settings are read from flags, the environment and the
configuration file, as for "chatnode start". With files.s3 and its credentials,
large uploaded files go straight into the bucket, unless a cluster owns it.`,
		Example: "  chatnode recover /mnt/n1 /mnt/n2 --data-dir /var/lib/chatnode --node-id n1",
		Args:    cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			o, err := a.rebuildOptions(cmd)
			if err != nil {
				return err
			}
			r.Dirs, r.Prefer, r.RolledBack = args, r.preferred(), r.rolledBack
			return a.recover(cmd, &r, o)
		},
	}
	fs := cmd.Flags()
	rebuildFlags(fs)
	identityFlag(fs)
	r.declare(fs)
	fs.StringArrayVar(&r.FilesDirs, "old-files-dir", nil, "directory with the uploaded files of an old node, if that node had files.dir set (repeatable)")
	fs.BoolVar(&r.asJSON, "json", false, "print the result as JSON")
	return cmd
}

func (a *app) recover(cmd *cobra.Command, r *recovery, o rebuild.Options) (err error) {
	ctx := cmd.Context()
	if r.backup != "" {
		repo, err := a.openRepository(cmd, r.backup, backup.Options{})
		if err != nil {
			return err
		}
		defer repo.Close()
		a.warnOfNested(ctx, repo)
		b, err := repo.Point(ctx, time.Time{})
		if err == nil {
			r.Backup, err = rebuild.FromBackup(b)
		}
		if err != nil {
			return err
		}
	}
	old, err := rebuild.OpenOldCluster(ctx, r.RecoveryOptions)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, old.Close()) }()
	if !r.asJSON {
		if err := a.writeFindings(old.Findings, old.Outdated()); err != nil {
			return err
		}
	}
	out := recovered{Findings: old.Findings}
	if err = old.Refusal(ctx, r.Consent, rebuild.Listens); err == nil {
		o.AcceptLoss, o.ShowLosses = r.AcceptLoss, func(losses []rebuild.Loss) error { return a.writeLosses(losses, r.asJSON) }
		var report rebuild.Report
		if report, err = rebuild.Build(ctx, old, o); err == nil {
			report.Backup, out.Report = "", &report
		}
		a.noteAll(report.Notes)
	}
	switch {
	case r.asJSON:
		return errors.Join(err, cli.WriteJSON(a.Stdout, out))
	case err != nil:
		return err
	}
	a.writeRecovered(out.Of, old.Findings)
	if out.FilesInBucket > 0 {
		fmt.Fprintf(a.Stdout, "%d files exist only in the old cluster's S3 bucket: configure the new nodes with the same files.s3\n", out.FilesInBucket)
	}
	return a.writeRebuilt(cmd, out.Report)
}

func (a *app) writeRecovered(cluster string, findings []rebuild.Finding) {
	if rebuild.Complete(findings) {
		fmt.Fprintf(a.Stdout, "cluster %s was recovered with all acknowledged messages\n", cluster)
	} else {
		fmt.Fprintf(a.Stdout, "cluster %s was recovered; the table above shows what may be missing\n", cluster)
	}
}

func (a *app) writeFindings(findings []rebuild.Finding, outdated []string) error {
	rows := [][]string{{"GROUP", "COPIES", "TAKEN FROM", "LAST ENTRY", "MAY BE MISSING"}}
	var damage []string
	for _, path := range outdated {
		damage = append(damage, cli.OneLine(path)+" is an outdated copy: its node has written more since\n")
	}
	for _, f := range findings {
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
		rows = append(rows, []string{name, fmt.Sprintf("%d of %d", f.Copies, f.Voters), cli.OrDash(from), cli.OrDash(last), missingText(&f)})
		for _, d := range f.Damage {
			damage = append(damage, fmt.Sprintf("Raft group %d is corrupt in %s\n", f.Group, cli.OneLine(d)))
		}
	}
	if err := cli.Table(a.Stdout, rows...); err != nil {
		return err
	}
	return a.Printf("%s\n", strings.Join(damage, ""))
}

func missingText(f *rebuild.Finding) string {
	switch {
	case f.Group == shard.Meta:
		return "not needed"
	case f.Lost():
		return "EVERYTHING: its conversations and accounts"
	case f.Complete:
		return "nothing"
	case len(f.Discarded) > 0:
		return fmt.Sprintf("the conflicting writes of %v, and later ones", f.Discarded)
	}
	return "writes after its last entry"
}
