package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/humanize"
	"github.com/chatnode/chatnode/service/backup"
)

const backupHelp = `backup copies the state of every group and the uploaded files to DEST while the cluster works: a directory on
this machine, FILE.tar, or s3://BUCKET/PREFIX?endpoint=URL&region=NAME, whose keys are AWS_ACCESS_KEY_ID and
AWS_SECRET_ACCESS_KEY. Any node can be asked, and when it ends meanwhile, another one is. All that was
acknowledged before the command began is in the backup. It is put beside those that DEST has, and is never
written over one. Uploaded files are shared by all backups there. chatnode restore makes a new cluster of it.

With --follow it goes on until it is stopped, and adds what is new every few seconds, so that a disaster
loses no more than those, and any moment can be restored.

These need no cluster:
  backup list DEST     what can be restored
  backup verify DEST   reads all backups and ends with 1 if one is damaged; --deep also restores the newest
                       moment below $TMPDIR, and checks it as chatnode check does
  backup prune DEST    removes what --keep does not need, and the uploaded files that no backup names`

// backupFlags is the command line of chatnode backup.
type backupFlags struct {
	asJSON, withoutFiles, follow, incremental, deep bool
	recipients                                      []string
	rate                                            byteRate
	every, fullEvery, keep                          longDuration
}

// backupVerbs has the flags that go with each word before DEST. These are no subcommands, so that a directory of
// backups can still be called list.
var backupVerbs = map[string][]string{"list": {"json"}, "verify": {"json", "deep", "identity"}, "prune": {"json", "keep"}}

func (a *app) backupCommand() *cobra.Command {
	f := backupFlags{rate: 12 << 20, every: longDuration(10 * time.Second), fullEvery: longDuration(24 * time.Hour)}
	cmd := &cobra.Command{
		Use:   "backup [list|verify|prune] DEST",
		Short: "Back up the running cluster to a directory, a tar file or S3",
		Long:  backupHelp,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 && backupVerbs[args[0]] != nil {
				if _, absent := os.Stat(args[0]); len(args) > 1 || absent != nil {
					return cobra.ExactArgs(2)(cmd, args)
				}
			}
			return cobra.ExactArgs(1)(cmd, args)
		},
		PreRunE: func(cmd *cobra.Command, args []string) error { return f.check(cmd.Flags(), args) },
	}
	fs := cmd.Flags()
	fs.BoolVar(&f.asJSON, "json", false, "print JSON")
	fs.BoolVar(&f.withoutFiles, "without-files", false, "leave uploaded files out")
	fs.BoolVar(&f.follow, "follow", false, "go on adding increments and full backups until stopped")
	fs.BoolVar(&f.incremental, "incremental", false, "add one increment, and a full backup only where DEST has none")
	fs.Var(&f.every, "every", "with --follow: time between increments")
	fs.Var(&f.fullEvery, "full-every", "with --follow: time between full backups")
	fs.Var(&f.keep, "keep", "remove what is not needed to restore any moment of this long, such as 14d (default: keep all)")
	fs.Var(&f.rate, "rate", "bytes per second that snapshots and their files are read at; 0 for no limit")
	fs.StringArrayVar(&f.recipients, "recipient", nil, "encrypt for this public key of age, or for those in this file (repeatable)")
	fs.BoolVar(&f.deep, "deep", false, "with verify: also restore the newest moment, and check every conversation in it")
	identityFlag(fs)
	a.callerFlags(fs)
	cmd.RunE = func(cmd *cobra.Command, args []string) error { return a.runBackup(cmd, &f, args) }
	return cmd
}

// check refuses flags that would be ignored.
func (f *backupFlags) check(fs *pflag.FlagSet, args []string) (err error) {
	fs.Visit(func(flag *pflag.Flag) {
		switch name := flag.Name; {
		case len(args) == 2 && slices.Contains([]string{"addr", "token", "auth-secret-file", "data-dir"}, name): // scripts give these to all
		case len(args) == 2 && !slices.Contains(backupVerbs[args[0]], name):
			err = usageError(fmt.Sprintf("--%s does not go with backup %s", name, args[0]))
		case len(args) == 1 && (name == "deep" || name == "identity"):
			err = usageError(fmt.Sprintf("--%s goes with backup verify; a backup is encrypted by --recipient", name))
		case !f.follow && (name == "every" || name == "full-every"):
			err = usageError(fmt.Sprintf("--%s goes with --follow", name))
		}
	})
	switch {
	case f.follow && f.incremental:
		return usageError("give --follow or --incremental, not both")
	case time.Duration(f.every) < 100*time.Millisecond || time.Duration(f.fullEvery) < time.Second:
		return usageError("--every is at least 100ms, and --full-every at least 1s")
	}
	return err
}

func (a *app) runBackup(cmd *cobra.Command, f *backupFlags, args []string) error {
	o := backup.Options{Rate: int64(f.rate), WithoutFiles: f.withoutFiles}
	for _, key := range f.recipients {
		if err := o.Recipients.Add(key); err != nil {
			return usageError("--recipient: " + err.Error())
		}
	}
	place, err := a.openPlace(cmd, args[len(args)-1], o)
	if err != nil {
		return err
	}
	defer place.Close()
	ctx := cmd.Context()
	if len(args) == 2 {
		switch args[0] {
		case "list":
			return a.listBackups(ctx, place, f.asJSON)
		case "verify":
			return a.verifyBackups(ctx, place, f)
		}
		return a.prune(ctx, place, f)
	}
	if err := place.Prunable(); err != nil && f.keep > 0 {
		return err
	}
	c, err := a.caller(cmd)
	if err != nil {
		return err
	}
	return a.takeBackup(ctx, place, newBackupSource(c), f)
}

func (a *app) takeBackup(ctx context.Context, place *backup.Repository, src backup.Source, f *backupFlags) error {
	var unwritten error
	took := func(b *backup.Full) { unwritten = a.writeTaken(b, f.asJSON) }
	switch {
	case f.follow:
		return place.Follow(ctx, src, backup.Schedule{
			Every: time.Duration(f.every), FullEvery: time.Duration(f.fullEvery), Keep: time.Duration(f.keep), Took: took,
			Began: func() { a.noteBackup(fmt.Sprintf("increments go to %s every %s", place, &f.every)) },
		})
	case f.incremental:
		until, err := place.Increment(ctx, src, func(b *backup.Full) { a.noteBackup("there was no full backup to add to, so " + b.Name + " was made") })
		if err != nil {
			return err
		}
		if f.asJSON {
			unwritten = writeJSON(a.stdout, map[string]time.Time{"until": until})
		} else {
			unwritten = a.printf("%s has all that was acknowledged before %s\n", humanize.Printable(place.String()), backup.Moment(until))
		}
	default:
		b, err := place.Take(ctx, src)
		if err != nil {
			return err
		}
		took(b)
	}
	if f.keep == 0 {
		return unwritten
	}
	removed, err := place.Prune(ctx, time.Duration(f.keep))
	if removed.Bytes > 0 {
		a.noteBackup(prunedText(removed))
	}
	if chat.CodeOf(err) == chat.Busy { // the next run does it
		a.noteBackup(humanize.Of(err))
		err = nil
	}
	return errors.Join(unwritten, err)
}

func (a *app) noteBackup(text string) { fmt.Fprintln(a.stderr, "chatnode: "+humanize.Printable(text)) }

// backupReport is what backup prints as JSON.
type backupReport struct {
	Backup  string    `json:"backup"`
	Path    string    `json:"path"`
	Cluster string    `json:"cluster"`
	Started time.Time `json:"started"`
	Ended   time.Time `json:"ended"`
	Groups  int       `json:"groups"`
	Bytes   uint64    `json:"bytes"`        // of what is in it
	Stored  int64     `json:"stored_bytes"` // on the disk

	Files backup.FileCount `json:"files"`
}

func reportOf(b *backup.Full) backupReport {
	return backupReport{b.Name, b.Path, b.Cluster, b.Started, b.Ended, len(b.Groups), b.Bytes(), b.Stored(), b.Files}
}

func (a *app) writeTaken(b *backup.Full, asJSON bool) error {
	if asJSON {
		return writeJSON(a.stdout, reportOf(b))
	}
	return a.printf("backup %s of cluster %s is in %s: %d groups, %s\n%s",
		b.Name, b.Cluster, humanize.Printable(b.Path), len(b.Groups), bytesText(b.Stored()), filesLine(b.Files))
}

// filesLine tells of the files of a backup. It is empty where there are none.
func filesLine(n backup.FileCount) string {
	switch {
	case n.Missing > 0:
		return fmt.Sprintf("with %d files, %s; %d more are MISSING\n", n.Files, bytesText(n.Bytes), n.Missing)
	case n.Files > 0:
		return fmt.Sprintf("with %d files, %s\n", n.Files, bytesText(n.Bytes))
	}
	return ""
}

// longDuration is a flag that also takes days.
type longDuration time.Duration

// Set implements [pflag.Value].
func (d *longDuration) Set(text string) error {
	v, err := time.ParseDuration(text)
	if count, ok := strings.CutSuffix(text, "d"); ok {
		var days uint64
		days, err = strconv.ParseUint(count, 10, 16)
		v = time.Duration(days) * 24 * time.Hour
	}
	if err != nil || v <= 0 {
		return errors.New("write a time such as 30s, 12h or 14d")
	}
	*d = longDuration(v)
	return nil
}

func (d *longDuration) String() string {
	if v := time.Duration(*d); v > 0 {
		return strings.Replace(v.String(), "h0m0s", "h", 1)
	}
	return ""
}

// Type implements [pflag.Value].
func (*longDuration) Type() string { return "duration" }

// byteRate is a flag for bytes per second.
type byteRate int64

// Set implements [pflag.Value]. A node would take a stream of less than 1 MiB/s for one that stands still.
func (r *byteRate) Set(text string) error {
	text = strings.TrimSuffix(text, "/s")
	digits := strings.TrimRight(text, "MGiB")
	n, err := strconv.ParseUint(digits, 10, 20)
	unit := map[string]int64{"MB": 1e6, "MiB": 1 << 20, "GB": 1e9, "GiB": 1 << 30}[text[len(digits):]]
	if err != nil || unit == 0 && text != "0" {
		return errors.New("write a rate such as 50MiB or 1GiB, or 0 for no limit")
	}
	*r = byteRate(int64(n) * unit)
	return nil
}

func (r *byteRate) String() string { return fmt.Sprintf("%dMiB", *r>>20) }

// Type implements [pflag.Value].
func (*byteRate) Type() string { return "size" }
