package admin

import (
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/node/rebuild"
	"github.com/chatnode/chatnode/service/backup"
)

// restoreFlags holds the flags of chatnode restore, other than the settings of the new node. chatnode init has them too.
type restoreFlags struct {
	at                                           string
	asJSON, leaveInBucket, dryRun, undoDeletions bool
}

func (a *app) restoreCommand() *cobra.Command {
	var f restoreFlags
	var acceptLoss bool
	cmd := &cobra.Command{
		Use:   "restore DEST --data-dir DATA",
		Short: "Restore a backup as the first node of a new cluster",
		Long: `Restore the backups in DEST into the empty data directory DATA. No node needs to
be running. By default, the command restores the latest state; use --at for
point-in-time recovery. A failed restore leaves no partial data behind. To
restore onto several nodes at once, use "chatnode init --restore" instead.

Afterwards, run "chatnode start" on DATA. This starts a new cluster and prints
its join token. Add the other nodes with "chatnode join" and empty data
directories.

Messages, conversations and users that were deleted after the --at time stay
deleted, and access that was revoked stays revoked, unless you use
--undo-deletions.

If objects in DEST are damaged, the command takes their data from earlier
backups where it can. If something is still lost, it names the conversations
and users, and continues only with --accept-loss. Uploaded files that were never
backed up are only counted.

The new node's settings are read from flags, the environment and the
configuration file, as for "chatnode start". With files.s3 and its credentials,
large uploaded files go straight into the bucket, unless a cluster owns it.`,
		Example: `  chatnode restore /var/backups/chatnode --data-dir /var/lib/chatnode --node-id n1
  chatnode restore /var/backups/chatnode --at 2026-12-20T08:30:00Z --dry-run`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return a.restore(cmd, args[0], &f, acceptLoss) },
	}
	fs := cmd.Flags()
	f.declare(fs)
	fs.BoolVar(&acceptLoss, "accept-loss", false, "continue even if a damaged backup cannot supply everything")
	rebuildFlags(fs)
	return cmd
}

func (f *restoreFlags) declare(fs *pflag.FlagSet) {
	fs.BoolVar(&f.asJSON, "json", false, "print the result as JSON")
	fs.StringVar(&f.at, "at", "", "point in time to restore, such as 2026-12-20T08:30:00Z (default: the latest state)")
	fs.BoolVar(&f.undoDeletions, "undo-deletions", false, "also restore the data that was deleted and the access that was revoked after the time given in --at")
	fs.BoolVar(&f.dryRun, "dry-run", false, "show what would be restored without writing anything")
	fs.BoolVar(&f.leaveInBucket, "leave-in-bucket", false, "leave uploaded files in the old cluster's S3 bucket instead of copying them to the new cluster")
	identityFlag(fs)
}

// moment parses --at. A time zone is required, because the machine often uses a different zone from the operator.
func (f *restoreFlags) moment() (time.Time, error) {
	if f.at == "" && f.undoDeletions {
		return time.Time{}, cli.UsageError("--undo-deletions requires --at")
	}
	at, err := time.Parse(time.RFC3339, strings.Replace(f.at, " ", "T", 1))
	if f.at != "" && (err != nil || at.IsZero()) {
		return at, cli.UsageError("--at must be a time with a time zone, such as 2026-12-20T08:30:00Z or 2026-12-20T09:30:00+01:00")
	}
	return at, nil
}

func (a *app) restore(cmd *cobra.Command, dest string, f *restoreFlags, acceptLoss bool) error {
	at, err := f.moment()
	if err != nil {
		return err
	}
	var o rebuild.Options
	hasTarget := !f.dryRun || cmd.Flags().Changed("data-dir") // a dry run needs no settings otherwise
	if hasTarget {
		switch o, err = a.rebuildOptions(cmd); {
		case err != nil && f.dryRun:
			a.noteBackup("cannot estimate the disk space: " + humanize.Of(err))
			hasTarget = false
		case err != nil:
			return err
		}
	}
	repo, err := a.openRepository(cmd, dest, backup.Options{})
	if err != nil {
		return err
	}
	defer repo.Close()
	point, err := repo.Point(cmd.Context(), at)
	if err != nil {
		return err
	}
	a.noteAll(point.Warnings())
	a.warnOfNested(cmd.Context(), repo)
	var later *backup.Deletions
	if !at.IsZero() && !f.undoDeletions {
		if later, err = point.LaterDeletions(cmd.Context()); err != nil {
			return err
		}
		a.noteAll(later.Warnings())
	}
	losses, notes, err := rebuild.KnownLosses(cmd.Context(), point)
	if err != nil {
		return err
	}
	o.LeaveInBucket, o.AcceptLoss = f.leaveInBucket, acceptLoss
	if f.dryRun {
		a.noteAll(notes)
		var need *rebuild.Need
		if hasTarget {
			need, notes, err = rebuild.Estimate(cmd.Context(), point, later, o)
			a.noteAll(notes)
		}
		if err != nil {
			return err
		}
		return a.writePoint(point, losses, need, f.asJSON, acceptLoss)
	}
	if len(losses) > 0 {
		a.noteBackup(rebuild.LossWarning)
	}
	var shown lossReport
	o.ShowLosses = func(losses []rebuild.Loss) error {
		shown.Losses = append(shown.Losses, losses...)
		return a.writeLosses(losses, f.asJSON)
	}
	r, err := rebuild.Restore(cmd.Context(), point, later, o)
	a.noteAll(r.Notes)
	if err != nil {
		if f.asJSON && shown.Losses != nil {
			_ = cli.WriteJSON(a.Stdout, shown) // the first error matters more
		}
		return err
	}
	out := restored{Report: r, Increments: point.Increments}
	if later != nil {
		out.DeletedAgain = &r.Repeated
	}
	a.noteBucket(&r)
	if f.asJSON {
		return cli.WriteJSON(a.Stdout, out)
	}
	a.writeRestored(&out)
	return a.writeRebuilt(cmd, &r)
}

func (a *app) noteAll(notes []string) {
	for _, text := range notes {
		a.noteBackup(text)
	}
}

func (a *app) noteBucket(r *rebuild.Report) {
	if r.FilesInBucket > 0 {
		a.noteBackup(fmt.Sprintf("%d files exist only in the old cluster's S3 bucket: configure the new nodes with the same files.s3", r.FilesInBucket))
	}
}

// restored is the JSON output of chatnode restore.
type restored struct {
	rebuild.Report
	Increments   int              `json:"increments"`
	DeletedAgain *backup.Repeated `json:"deleted_again,omitempty"`
}

func (a *app) writeRestored(r *restored) {
	fmt.Fprintf(a.Stdout, "restored backup %s of cluster %s%s: %s\n", r.Backup, r.Of, withIncrements(r.Increments), coverage(&r.Report))
	if d := r.DeletedAgain; d != nil {
		fmt.Fprintf(a.Stdout, "not restored because they were deleted after that time: %d messages, %d conversations, %d users\n",
			d.Messages, d.Conversations, d.Users)
		if d.Revocations > 0 {
			fmt.Fprintf(a.Stdout, "revocations of access that were repeated: %d\n", d.Revocations)
		}
	}
}

func withIncrements(n int) string {
	if n == 0 {
		return ""
	}
	return fmt.Sprintf(" with %d incremental backups", n)
}

// writePoint is the dry run. Like the restore, it fails if something is lost without consent.
func (a *app) writePoint(p *backup.Point, losses []rebuild.Loss, need *rebuild.Need, asJSON, acceptLoss bool) error {
	if err := a.writeLosses(losses, asJSON); err != nil {
		return err
	}
	if err := rebuild.CheckConsent(losses, acceptLoss); err != nil {
		if asJSON {
			_ = cli.WriteJSON(a.Stdout, lossReport{losses}) // the refusal matters more
		}
		return err
	}
	if asJSON {
		out := map[string]any{
			"backup": p.Base.Name, "of": p.Base.Cluster, "started": p.Until, "increments": p.Increments,
			"groups": p.Groups(), "bytes": p.Bytes, "files": p.Files,
		}
		if len(losses) > 0 {
			out["losses"] = losses
		}
		if need != nil {
			out["need_bytes"], out["needs"] = need.Total(), need
		}
		return cli.WriteJSON(a.Stdout, out)
	}
	details := filesLine(p.Files)
	if need != nil {
		details += fmt.Sprintf("needs %s of free space: %s\n", humanize.Bytes(int64(need.Total())), need)
	}
	return a.Printf("backup %s of cluster %s would be restored%s: %s\n%d Raft groups, about %s\n%snothing was written\n",
		p.Base.Name, p.Base.Cluster, withIncrements(p.Increments), coverage(&rebuild.Report{Started: p.Until, Losses: losses}),
		p.Groups(), humanize.Bytes(int64(p.Bytes)), details)
}
