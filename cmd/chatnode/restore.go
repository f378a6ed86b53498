package main

import (
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/node/rebuild"
	"github.com/chatnode/chatnode/service/backup"
)

// restoreFlags is the command line of chatnode restore, besides the settings of the new node.
type restoreFlags struct {
	at                                           string
	asJSON, leaveInBucket, dryRun, undoDeletions bool
}

func (a *app) restoreCommand() *cobra.Command {
	var f restoreFlags
	cmd := &cobra.Command{
		Use:   "restore DEST --data-dir DATA",
		Short: "Make the first node of a new cluster from a backup",
		Long: `restore fills the empty data directory DATA from the backups in DEST, which chatnode backup has made: with
the newest state that they have, or with that of the moment --at. It needs no running node. Then chatnode start
begins a cluster of its own with DATA, prints its join token, and others join with empty directories
(chatnode join). A restore that fails leaves nothing.
Messages, conversations and users that were deleted after --at stay deleted, unless --undo-deletions is given.
It reads data_dir, node_id, storage.log and files.dir as chatnode start does, from its file, too.
Uploaded files that the backup lacks or has damaged are counted, and their messages are restored without them.`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return a.restore(cmd, args[0], &f) },
	}
	fs := cmd.Flags()
	fs.BoolVar(&f.asJSON, "json", false, "print JSON")
	fs.StringVar(&f.at, "at", "", "the moment to restore, such as 2026-12-20T08:30:00Z (default: the newest)")
	fs.BoolVar(&f.undoDeletions, "undo-deletions", false, "with --at: also bring back what was deleted after that moment")
	fs.BoolVar(&f.dryRun, "dry-run", false, "say what would be restored, and write nothing")
	fs.BoolVar(&f.leaveInBucket, "leave-in-bucket", false, "do not put the files on the node that the old cluster had moved to its bucket")
	identityFlag(fs)
	rebuildFlags(fs)
	return cmd
}

// moment reads --at. It wants a zone: the machine of a restore is often not in the operator's.
func (f *restoreFlags) moment() (time.Time, error) {
	if f.at == "" && f.undoDeletions {
		return time.Time{}, usageError("--undo-deletions goes with --at")
	}
	at, err := time.Parse(time.RFC3339, strings.Replace(f.at, " ", "T", 1))
	if f.at != "" && (err != nil || at.IsZero()) {
		return at, usageError("--at is a time with its zone, such as 2026-12-20T08:30:00Z or 2026-12-20T09:30:00+01:00")
	}
	return at, nil
}

func (a *app) restore(cmd *cobra.Command, dest string, f *restoreFlags) error {
	at, err := f.moment()
	if err != nil {
		return err
	}
	var o rebuild.Options
	if !f.dryRun {
		if o, err = a.rebuildOptions(cmd); err != nil {
			return err
		}
	}
	place, err := a.openPlace(cmd, dest, backup.Options{})
	if err != nil {
		return err
	}
	defer place.Close()
	point, err := place.Point(cmd.Context(), at)
	if err != nil {
		return err
	}
	if len(point.Cut) > 0 {
		a.noteBackup(point.Base.Name + " is restored, for newer ones were interrupted and are not whole: " + strings.Join(point.Cut, ", "))
	}
	if point.Until.Before(at) {
		a.noteBackup("the backups do not have that moment: the last one before it that they have is " + backup.Moment(point.Until))
	}
	var later *backup.Deletions
	if !at.IsZero() && !f.undoDeletions {
		if later, err = point.LaterDeletions(cmd.Context()); err != nil {
			return err
		}
	}
	if f.dryRun {
		return a.writePoint(point, f.asJSON)
	}
	o.LeaveInBucket = f.leaveInBucket
	r, err := rebuild.Restore(cmd.Context(), point, later, o)
	if err != nil {
		return err
	}
	return a.writeRestored(restored{r, point.Increments, later}, f.asJSON)
}

// restored is what restore prints as JSON.
type restored struct {
	rebuild.Report
	Increments   int               `json:"increments"`
	DeletedAgain *backup.Deletions `json:"deleted_again,omitempty"`
}

func (a *app) writeRestored(r restored, asJSON bool) error {
	if r.FilesInBucket > 0 {
		a.noteBackup(fmt.Sprintf("%d files are only in the old cluster's bucket: give the nodes the same files.s3", r.FilesInBucket))
	}
	if asJSON {
		return writeJSON(a.stdout, r)
	}
	fmt.Fprintf(a.stdout, "backup %s of cluster %s is restored%s: all that was acknowledged before %s\n",
		r.Backup, r.Of, withIncrements(r.Increments), backup.Moment(r.Started))
	if d := r.DeletedAgain; d != nil {
		fmt.Fprintf(a.stdout, "deleted after that moment, and so here: %d messages, %d conversations, %d users\n", d.Messages, d.Conversations, d.Users)
	}
	return a.writeRebuilt(&r.Report)
}

func withIncrements(n int) string {
	if n == 0 {
		return ""
	}
	return fmt.Sprintf(" with %d increments", n)
}

func (a *app) writePoint(p *backup.Point, asJSON bool) error {
	if asJSON {
		return writeJSON(a.stdout, map[string]any{
			"backup": p.Base.Name, "of": p.Base.Cluster, "started": p.Until, "increments": p.Increments,
			"groups": p.Groups(), "bytes": p.Bytes, "files": p.Files,
		})
	}
	return a.printf("backup %s of cluster %s would be restored%s: all that was acknowledged before %s\n%d groups, about %s\n%snothing was written\n",
		p.Base.Name, p.Base.Cluster, withIncrements(p.Increments), backup.Moment(p.Until), p.Groups(), bytesText(int64(p.Bytes)), filesLine(p.Files))
}
