package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/rebuild"
	"github.com/chatnode/chatnode/service/backup"
)

func identityFlag(fs *pflag.FlagSet) {
	fs.StringArray("identity", nil, "file containing an age private key that decrypts the backups (repeatable)")
}

// openRepository opens the backup repository at dest, using the decryption keys from the --identity flag.
func (a *app) openRepository(cmd *cobra.Command, dest string, o backup.Options) (*backup.Repository, error) {
	keys, err := identities(cmd)
	if err != nil {
		return nil, err
	}
	o.Identities, o.Getenv, o.Note = keys, a.Env, a.noteBackup
	return backup.Open(dest, o)
}

func identities(cmd *cobra.Command) (keys backup.Identities, _ error) {
	files, err := cmd.Flags().GetStringArray("identity")
	for _, file := range files {
		if err := keys.Add(file); err != nil {
			return nil, cli.UsageError("--identity: " + err.Error())
		}
	}
	return keys, err
}

// listedBackup is a full backup plus a summary of the incremental backups written before the next full backup.
type listedBackup struct {
	backupReport
	State          string    `json:"state"` // whole, interrupted or damaged
	Fault          string    `json:"fault,omitempty"`
	Increments     int       `json:"increments"`
	IncrementBytes int64     `json:"increment_bytes"`
	Last           time.Time `json:"last_increment,omitzero"`
}

// listBackups assigns each incremental backup to the full backup before it. It stops counting incremental backups when
// it reaches one that is known to be damaged, because some Raft groups cannot apply the ones after that.
func listBackups(c *backup.Catalog) []listedBackup {
	list := make([]listedBackup, len(c.Fulls))
	rest := c.Increments
	for i := len(list) - 1; i >= 0; i-- {
		f, b := c.Fulls[i], &list[i]
		*b = listedBackup{backupReport: reportOf(f), State: "whole"}
		if f.Interrupted {
			b.State = "interrupted"
			continue
		}
		if f.Fault != nil {
			b.State, b.Fault = "damaged", f.Fault.Error()
			continue
		}
		from := len(rest)
		for from > 0 && !rest[from-1].Time.Before(f.Ended) {
			from--
		}
		for _, inc := range rest[from:] {
			if inc.Fault != nil {
				b.Fault = "the incremental backup from " + backup.FormatTime(inc.Time) + " is damaged: " + inc.Fault.Error()
				break
			}
			b.Increments, b.IncrementBytes, b.Last = b.Increments+1, b.IncrementBytes+inc.Bytes, inc.Time
		}
		rest = rest[:from]
	}
	return list
}

func (a *app) listBackups(ctx context.Context, repo *backup.Repository, asJSON bool) error {
	c, err := repo.List(ctx)
	if err != nil {
		return err
	}
	list := listBackups(c)
	if asJSON {
		return cli.WriteJSON(a.Stdout, map[string]any{"cluster": c.Cluster, "encrypted": c.Encrypted, "backups": list, "damaged_files": c.DamagedFiles()})
	}
	rows, remarks := [][]string{{"BACKUP", "RESTORES FROM", "TO", "SIZE", "FILES", "INCREMENTS"}}, ""
	for _, b := range list {
		if b.State != "whole" {
			remarks += fmt.Sprintf("%s cannot be restored%s\n", b.Backup, whyNotWhole(&b))
			continue
		}
		row := []string{b.Backup, backup.FormatTime(b.Ended), "-", humanize.Bytes(b.Stored), fmt.Sprint(b.Files.Files), "-"}
		if b.Increments > 0 {
			row[2], row[5] = backup.FormatTime(b.Last), fmt.Sprintf("%d, %s", b.Increments, humanize.Bytes(b.IncrementBytes))
		}
		rows = append(rows, row)
		if b.Files.Missing > 0 {
			remarks += fmt.Sprintf("in backup %s, %s\n", b.Backup, missingFilesText(b.Files.Missing))
		}
		if b.Fault != "" {
			remarks += fmt.Sprintf("after backup %s, %s\n", b.Backup, b.Fault)
		}
	}
	if n := c.DamagedFiles(); n > 0 {
		remarks += fmt.Sprintf("%d files and previews are damaged; the next full backup replaces those that the cluster still has\n", n)
	}
	if slices.ContainsFunc(list, func(b listedBackup) bool { return b.Fault != "" }) {
		remarks += "a restore uses the undamaged objects of all backups: chatnode restore --dry-run shows whether anything would be lost\n"
	}
	fmt.Fprintf(a.Stdout, "cluster %s, %s\n\n", c.Cluster, map[bool]string{true: "encrypted", false: "not encrypted"}[c.Encrypted])
	if err := cli.Table(a.Stdout, rows...); err != nil || remarks == "" {
		return err
	}
	return a.Printf("\n%s", humanize.Printable(remarks))
}

func whyNotWhole(b *listedBackup) string {
	if b.Fault == "" {
		return ": it is still in progress or was interrupted"
	}
	return " completely, because it is damaged: " + b.Fault
}

func missingFilesText(n int64) string {
	return fmt.Sprintf("%d files are MISSING, because they were deleted, lost or rejected while they were being backed up; each full backup tries again", n)
}

// verifiedBackups is the JSON output of chatnode backup verify.
type verifiedBackups struct {
	backup.Verified
	Sound    bool              `json:"sound"`
	Restored *datadir.Report   `json:"restored,omitempty"`
	Uploads  *backup.FileCount `json:"restored_files,omitempty"`
}

func (a *app) verifyBackups(ctx context.Context, repo *backup.Repository, f *backupFlags, v *verifiedBackups) (err error) {
	if f.deep && !f.allowMissingIdentity { // report a missing decryption key before reading all the backups
		if _, err := repo.Point(ctx, time.Time{}); chat.CodeOf(err) == chat.Invalid {
			return err
		}
	}
	if v.Verified, err = repo.Verify(ctx); err != nil {
		return err
	}
	v.Sound = len(v.Faults) == 0
	if f.deep && v.Locked {
		a.noteBackup("the test restore was SKIPPED, because the backups are encrypted: pass the private key with --identity to include it")
	} else if f.deep && !v.Until.IsZero() {
		if err := testRestore(ctx, repo, v); err != nil && v.Sound {
			return err
		} else if err != nil {
			v.Faults = append(v.Faults, humanize.Of(err))
		}
	}
	if f.asJSON {
		err = cli.WriteJSON(a.Stdout, v)
	} else {
		err = a.writeVerified(v)
	}
	if err == nil && !v.Sound {
		return cli.ExitError(cli.ExitFailure)
	}
	return err
}

// testRestore tests a backup: it restores the backup's latest state into a temporary directory, one Raft group at a time, checks
// it, and records the result in v.
func testRestore(ctx context.Context, repo *backup.Repository, v *verifiedBackups) (err error) {
	point, err := repo.Point(ctx, time.Time{})
	if err != nil {
		return err
	}
	scratch, err := os.MkdirTemp("", "chatnode-verify-")
	if err != nil {
		return fmt.Errorf("cannot create a directory for the test restore (set TMPDIR to a directory with enough free space): %w", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(scratch)) }()
	o := rebuild.Options{DataDir: filepath.Join(scratch, "data"), Node: "rehearsal", Log: node.Default().Storage.Log, Logger: slog.New(slog.DiscardHandler)}
	src, err := rebuild.FromBackup(point)
	if err != nil {
		return err
	}
	report, files, err := rebuild.Rehearse(ctx, src, o)
	if err == nil {
		v.Restored, v.Uploads, v.Sound = &report, &files.Files, v.Sound && report.Sound
	}
	return err
}

func (a *app) writeVerified(v *verifiedBackups) error {
	fmt.Fprintf(a.Stdout, "read %d full backups, %d incremental backups, %d files and previews\n", v.Backups, v.Increments, v.Files)
	if v.Tables > 0 {
		fmt.Fprintf(a.Stdout, "read %d shared tables\n", v.Tables)
	}
	for _, name := range v.Interrupted {
		fmt.Fprintf(a.Stdout, "%s cannot be restored: it is still in progress or was interrupted\n", name)
	}
	if v.UncheckedFiles > 0 {
		fmt.Fprintf(a.Stdout, "%d encrypted files and previews have no checksum, and were checked only for existence: add --identity to verify their content\n",
			v.UncheckedFiles)
	}
	if v.MissingFiles > 0 {
		fmt.Fprintln(a.Stdout, "in the latest state, "+missingFilesText(v.MissingFiles))
	}
	if len(v.OpenGaps) > 0 {
		fmt.Fprintln(a.Stdout, backup.OpenGapsText(v.OpenGaps, v.Until))
	}
	if v.Restored != nil {
		rows := [][]string{{"GROUP", "APPLIED", "CONVERSATIONS", "ENTRIES", "CONTENT HASH", "STATE"}}
		for _, g := range v.Restored.Groups {
			rows = append(rows, []string{
				fmt.Sprint(g.Group), fmt.Sprint(g.Applied), fmt.Sprint(g.Conversations), fmt.Sprint(g.Entries), g.Hash, cmp.Or(g.Fault, "sound"),
			})
		}
		fmt.Fprint(a.Stdout, "completed a test restore of the latest state\n"+filesLine(*v.Uploads))
		if err := cli.Table(a.Stdout, rows...); err != nil {
			return err
		}
	}
	for _, fault := range v.Faults {
		fmt.Fprintln(a.Stdout, "DAMAGED: "+cli.OneLine(fault))
	}
	for _, table := range v.Unmarked {
		fmt.Fprintln(a.Stdout, "delete this corrupt table, which could not be marked for replacement: "+cli.OneLine(table))
	}
	for _, file := range v.UnmarkedFiles {
		fmt.Fprintln(a.Stdout, "delete this corrupt file, which could not be marked for replacement: "+cli.OneLine(file))
	}
	if v.Damaged > len(v.Faults) {
		fmt.Fprintf(a.Stdout, "%d objects are damaged in all\n", v.Damaged)
	}
	if v.Forked && len(v.Faults) == 1 { // its description says what to do
		return nil
	}
	if !v.Sound {
		return a.Printf("take a new full backup, which stores damaged tables and files again if the cluster still has them; " +
			"chatnode restore --dry-run shows what can still be restored\n")
	}
	return a.Printf("sound: the backups are intact and contain all writes acknowledged before %s\n", backup.FormatTime(v.Until))
}

func (a *app) prune(ctx context.Context, repo *backup.Repository, f *backupFlags) error {
	removed, err := repo.Prune(ctx, f.keep)
	switch {
	case err != nil && removed.Bytes == 0:
		return err
	case f.asJSON:
		return errors.Join(err, cli.WriteJSON(a.Stdout, removed))
	}
	return errors.Join(err, a.Printf("%s\n", prunedText(removed)))
}

func prunedText(n backup.Pruned) string {
	tables := ""
	if n.Tables > 0 {
		tables = fmt.Sprintf(", %d tables", n.Tables)
	}
	return fmt.Sprintf("removed %d full backups, %d incremental backups, %d files and previews%s: %s",
		n.Backups, n.Increments, n.Files, tables, humanize.Bytes(n.Bytes))
}
