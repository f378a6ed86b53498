package admin

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/internal/ops/units"
	"github.com/chatnode/chatnode/service/backup"
)

// backupFlags holds the flags of chatnode backup.
type backupFlags struct {
	asJSON, withoutFiles, follow, incremental, deep bool
	allowMissingIdentity, report                    bool
	recipients                                      []string
	layout                                          string
	rate                                            byteRate
	every, fullEvery, keep, verifyEvery             time.Duration
}

// backupVerbs maps each verb that may precede DEST to the flags that it accepts. The verbs are not cobra subcommands,
// so that a backup directory named "list" remains a valid DEST.
var backupVerbs = map[string][]string{
	"list": {"json"}, "verify": {"json", "deep", "identity", "allow-missing-identity", "report"}, "prune": {"json", "keep"},
}

func (a *app) backupCommand() *cobra.Command {
	f := backupFlags{rate: 12 << 20, every: 10 * time.Second, fullEvery: 24 * time.Hour, verifyEvery: 7 * 24 * time.Hour}
	cmd := &cobra.Command{
		Use:   "backup [list|verify|prune] DEST",
		Short: "Create, list, verify or prune backups",
		Long: `Back up all Raft groups and uploaded files while the cluster keeps running. The
backup contains every write that was acknowledged before the command started.
Use "chatnode init --restore" to create a new cluster from it.

DEST is a local directory, a file whose name ends in .tar, or an S3 URL of the
form s3://BUCKET/PREFIX?endpoint=URL&region=NAME. S3 credentials are read from
AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. A new backup never overwrites an
earlier one, and all backups in DEST share one copy of each uploaded file.

With the layout "tables", full backups also share the storage engine's table
files: each backup stores only those that have changed, and resumes after an
interruption. A new directory or S3 destination gets this layout. With "rows",
each full backup has its own copy of all messages.

Each full backup first verifies a part of the earlier backups, so that all of
them are read once per --verify-every. It stores damaged objects again if the
cluster still has them, and reports the result to the nodes for their alerts.

You can connect to any node. If that node fails, the backup continues from
another node.

With --follow, the command runs a continuous backup: it adds an incremental
backup every few seconds until you stop it. This limits data loss to those
seconds and enables point-in-time recovery.

The following forms do not need a running cluster:

  backup list DEST    List the backups and the time range that each covers.
  backup verify DEST  Read all backups, and exit with status 1 if any is
                      corrupt. With --deep, also restore the latest state under
                      $TMPDIR and check it as "chatnode check" does.
  backup prune DEST   Delete backups that are outside the --keep period, and
                      uploaded files and tables that no backup references.`,
		Example: `  chatnode backup /var/backups/chatnode
  chatnode backup /var/backups/chatnode --follow --keep 14d
  chatnode backup list /var/backups/chatnode
  chatnode backup verify /var/backups/chatnode --deep`,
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
	fs.BoolVar(&f.asJSON, "json", false, "print the result as JSON")
	fs.BoolVar(&f.withoutFiles, "without-files", false, "exclude uploaded files from the backup; DEST must not contain any")
	fs.BoolVar(&f.follow, "follow", false, "run a continuous backup: keep adding incremental and full backups until stopped")
	fs.BoolVar(&f.incremental, "incremental", false, "add one incremental backup (takes a full backup first if DEST has none)")
	fs.DurationVar(&f.every, "every", f.every, "interval between incremental backups (requires --follow)")
	fs.DurationVar(&f.fullEvery, "full-every", f.fullEvery, "interval between full backups (requires --follow)")
	fs.DurationVar(&f.keep, "keep", 0, "how far back restores must stay possible, such as 14d; backups not needed for that are deleted (default: keep all)")
	fs.DurationVar(&f.verifyEvery, "verify-every", f.verifyEvery, "period in which full backups read and verify everything in DEST (0 = never)")
	fs.Var(&f.rate, "rate",
		"fixed limit per second for reading snapshots and files, such as 50MiB (0 = unlimited); "+
			"the default limit rises while the cluster is idle, and to finish in half of --full-every")
	fs.StringVar(&f.layout, "layout", "", "switch DEST to the layout tables or rows for this and later full backups (default: keep the layout of DEST)")
	fs.StringArrayVar(&f.recipients, "recipient", nil, "encrypt the backup to this age public key, or to the keys in this file (repeatable)")
	fs.BoolVar(&f.deep, "deep", false, "with \"backup verify\", also run a test restore and check every restored conversation")
	fs.BoolVar(&f.allowMissingIdentity, "allow-missing-identity", false,
		"with --deep, skip the test restore instead of failing if the backups are encrypted and --identity is not given")
	fs.BoolVar(&f.report, "report", false, "with \"backup verify\", send the result to the cluster at --addr, for its alerts")
	identityFlag(fs)
	cli.ConnectionFlags(fs)
	cmd.RunE = func(cmd *cobra.Command, args []string) error { return a.runBackup(cmd, &f, args) }
	return cmd
}

// check rejects flag combinations in which a flag would have no effect.
func (f *backupFlags) check(fs *pflag.FlagSet, args []string) (err error) {
	fs.Visit(func(flag *pflag.Flag) {
		switch name := flag.Name; {
		case len(args) == 2 && slices.Contains([]string{"addr", "token", "auth-secret-file", "data-dir"}, name): // scripts pass the connection flags to every command
		case len(args) == 2 && !slices.Contains(backupVerbs[args[0]], name):
			err = cli.UsageError(fmt.Sprintf("--%s cannot be used with backup %s", name, args[0]))
		case len(args) == 1 && (name == "deep" || name == "identity" || name == "allow-missing-identity"):
			err = cli.UsageError(fmt.Sprintf("--%s applies only to backup verify; to encrypt a backup, use --recipient", name))
		case len(args) == 1 && name == "report":
			err = cli.UsageError("--report applies only to backup verify; a backup always reports to the cluster")
		case !f.follow && (name == "every" || name == "full-every"):
			err = cli.UsageError(fmt.Sprintf("--%s requires --follow", name))
		}
	})
	switch months := units.CheckNotMonths(units.Typed(fs.Lookup("keep"))); {
	case months != nil:
		return cli.UsageError("--keep " + months.Error())
	case fs.Changed("keep") && f.keep <= 0:
		return cli.UsageError("--keep must be a positive duration, such as 14d; omit it to keep all backups")
	case f.verifyEvery < 0:
		return cli.UsageError("--verify-every must be a duration, such as 30d, or 0 to verify nothing")
	case fs.Changed("layout") && f.layout != string(backup.LayoutTables) && f.layout != string(backup.LayoutRows):
		return cli.UsageError("--layout must be tables or rows")
	case f.follow && f.incremental:
		return cli.UsageError("--follow and --incremental cannot be used together")
	case f.every < 100*time.Millisecond || f.fullEvery < time.Second:
		return cli.UsageError("--every must be at least 100ms, and --full-every must be at least 1s")
	}
	return err
}

func (a *app) runBackup(cmd *cobra.Command, f *backupFlags, args []string) error {
	if f.follow {
		a.QueueOutput(func(n int) {
			a.noteBackup(fmt.Sprintf("%d messages were dropped because standard error did not accept them", n))
		})
	}
	o := backup.Options{Rate: int64(f.rate), AdaptRate: !cmd.Flags().Changed("rate"), FullEvery: f.fullEvery, WithoutFiles: f.withoutFiles}
	o.Layout, o.VerifyEvery, o.ShowProgress = backup.Layout(f.layout), f.verifyEvery, a.showBackupProgress
	for _, key := range f.recipients {
		if err := o.Recipients.Add(key); err != nil {
			return cli.UsageError("--recipient: " + err.Error())
		}
	}
	repo, err := a.openRepository(cmd, args[len(args)-1], o)
	if err != nil {
		return err
	}
	defer repo.Close()
	ctx := cmd.Context()
	if len(args) == 2 {
		switch args[0] {
		case "list":
			return a.listBackups(ctx, repo, f.asJSON)
		case "verify":
			return a.verifyAndReport(cmd, repo, f)
		}
		return a.prune(ctx, repo, f)
	}
	if err := repo.Prunable(); err != nil && f.keep > 0 {
		return err
	}
	c, err := a.Connect(cmd)
	if err != nil {
		return err
	}
	if len(f.recipients) == 0 {
		a.noteBackup("warning: without --recipient, a backup is not encrypted; anyone who can read it gets the messages and the password hashes")
	}
	repo.UseClock(c.Node.Now)
	src := newBackupSource(c, f.every)
	err = c.Node.RetryAfterClockJump(ctx, func() error { return a.takeBackup(ctx, repo, src, f) })
	return errors.Join(err, repo.Unstored())
}

// verifyAndReport runs backup verify. A cluster that cannot be reached does not change its result.
func (a *app) verifyAndReport(cmd *cobra.Command, repo *backup.Repository, f *backupFlags) error {
	var v verifiedBackups
	failed := a.verifyBackups(cmd.Context(), repo, f, &v)
	if !f.report || cmd.Context().Err() != nil {
		return failed
	}
	c, err := a.Connect(cmd)
	if err == nil {
		err = repo.ReportVerification(cmd.Context(), newBackupSource(c, f.every), &v.Verified, failed != nil)
	}
	if err != nil {
		a.noteBackup("warning: cannot report the result to the nodes, so it raises no alert: " + humanize.Reason(err))
	}
	return failed
}

func (a *app) takeBackup(ctx context.Context, repo *backup.Repository, src backup.Source, f *backupFlags) error {
	var unwritten error
	onFull := func(b *backup.Full) { unwritten = a.writeTaken(b, f.asJSON) }
	switch {
	case f.follow:
		return repo.Follow(ctx, src, backup.Schedule{
			Every: f.every, Keep: f.keep, OnFull: onFull,
			OnStart: func() {
				a.noteBackup(fmt.Sprintf("writing incremental backups (increments) to %s every %s", repo, f.every))
			},
		})
	case f.incremental:
		until, err := repo.Increment(ctx, src, func(b *backup.Full) {
			a.noteBackup("the destination had no full backup, so full backup " + b.Name + " was created")
		})
		if err != nil {
			return err
		}
		if f.asJSON {
			unwritten = cli.WriteJSON(a.Stdout, map[string]time.Time{"until": until})
		} else {
			unwritten = a.Printf("%s contains all writes acknowledged before %s\n", humanize.Printable(repo.String()), backup.FormatTime(until))
		}
	default:
		b, err := repo.Take(ctx, src)
		if err != nil {
			return err
		}
		onFull(b)
	}
	if f.keep == 0 {
		return unwritten
	}
	removed, err := repo.Prune(ctx, f.keep)
	if removed.Bytes > 0 {
		a.noteBackup(prunedText(removed))
	}
	if chat.CodeOf(err) == chat.Busy { // the destination is in use, so the next run will prune it
		a.noteBackup(humanize.Of(err))
		err = nil
	}
	return errors.Join(unwritten, err)
}

func (a *app) noteBackup(text string) { fmt.Fprintln(a.Stderr, "chatnode: "+humanize.Printable(text)) }

// progressLogEvery is the interval between lines of progress in a log, because a backup can take hours.
const progressLogEvery = time.Minute

func (a *app) showBackupProgress(line fmt.Stringer) (stop func()) {
	if !cli.IsTerminal(a.Stderr) {
		line = &occasional{line: line}
	}
	return a.ShowProgress(line)
}

// occasional is a line of progress that is empty except once per progressLogEvery.
type occasional struct {
	line fmt.Stringer
	next time.Time
}

func (o *occasional) String() string {
	if time.Now().Before(o.next) {
		return ""
	}
	o.next = time.Now().Add(progressLogEvery)
	return o.line.String()
}

// backupReport is the JSON output of chatnode backup.
type backupReport struct {
	Backup  string    `json:"backup"`
	Path    string    `json:"path"`
	Cluster string    `json:"cluster"`
	Started time.Time `json:"started"`
	Ended   time.Time `json:"ended"`
	Groups  int       `json:"groups"`
	Bytes   uint64    `json:"bytes"`        // logical size of the contents
	Stored  int64     `json:"stored_bytes"` // size in the destination, including shared tables

	Layout  backup.Layout `json:"layout,omitempty"` // empty if the manifest is missing
	Written int64         `json:"written_bytes"`    // the part of Stored that this backup added

	Files backup.FileCount `json:"files"`
}

func reportOf(b *backup.Full) backupReport {
	r := backupReport{b.Name, b.Path, b.Cluster, b.Started, b.Ended, len(b.Groups), b.Bytes(), b.Stored(), "", b.Written(), b.Files}
	if b.Format > 0 {
		r.Layout = b.Layout()
	}
	return r
}

func (a *app) writeTaken(b *backup.Full, asJSON bool) error {
	if asJSON {
		return cli.WriteJSON(a.Stdout, reportOf(b))
	}
	shared := ""
	if b.Written() < b.Stored() {
		shared = fmt.Sprintf("%s of that is new; the rest was already in the destination\n", humanize.Bytes(b.Written()))
	}
	return a.Printf("backup %s of cluster %s was written to %s: %d Raft groups, %s\n%s%s",
		b.Name, b.Cluster, humanize.Printable(b.Path), len(b.Groups), humanize.Bytes(b.Stored()), shared, filesLine(b.Files))
}

// filesLine returns a line that summarizes the uploaded files in a backup, or "" if there are none.
func filesLine(n backup.FileCount) string {
	switch {
	case n.Missing > 0:
		return fmt.Sprintf("with %d files, %s; %d more are MISSING\n", n.Files, humanize.Bytes(n.Bytes), n.Missing)
	case n.Files > 0:
		return fmt.Sprintf("with %d files, %s\n", n.Files, humanize.Bytes(n.Bytes))
	}
	return ""
}

// byteRate is a flag for bytes per second.
type byteRate int64

// Set implements [pflag.Value]. The minimum is a megabyte, because a node would treat a much slower stream as stalled.
func (r *byteRate) Set(text string) error {
	n, err := units.ParseSize(strings.TrimSuffix(text, "/s"))
	if 0 < n && n < 1e6 {
		return errors.New("the rate must be at least 1MB, such as 50MiB, or 0 for unlimited")
	}
	*r = byteRate(n)
	return err
}

func (r *byteRate) String() string { return fmt.Sprintf("%dMiB", *r>>20) }

// Type implements [pflag.Value].
func (*byteRate) Type() string { return "size" }
