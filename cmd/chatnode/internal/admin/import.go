package admin

import (
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/archive"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/mattermost"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/slack"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
	"github.com/chatnode/chatnode/internal/ops/humanize"
)

const importHelp = `

The command imports users, channels, direct conversations, threads, reactions,
pins, attachments and profile pictures, with their original authors and times.
It notifies no one. If it is interrupted, run it again: it continues without
duplicates. A later export adds what is new, and does not undo what people have
changed here.

Each user gets a new account without a password, unless --users or --sso-prefix
names another account. Messages cannot be assigned to other accounts later, so
check the result with --dry-run first.`

// importFlags are the flags of the import commands.
type importFlags struct {
	importer.Options
	users, links     string
	download, asJSON bool
	skipMissing      bool
	downloadAllow    []string
}

// exportFormat validates an export and describes its content.
type exportFormat func(context.Context, *archive.Archive, *source.Tally) (*source.Export, error)

func (a *app) importCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "import",
		Short: "Import the history of a Slack workspace or a Mattermost server",
		Example: `  chatnode import slack export.zip --dry-run
  chatnode import mattermost export.zip --links links.csv`,
		Args: cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			return cli.UsageError("missing subcommand: use slack or mattermost")
		},
	}
	var forSlack, forMattermost importFlags
	slackCommand := a.importFrom(slack.Open, &forSlack, &cobra.Command{
		Use:   "slack FILE",
		Short: "Import a Slack export",
		Long:  "Import a Slack export. FILE is the zip file, an unpacked folder or a tar file." + importHelp,
		Example: `  chatnode import slack export.zip --dry-run
  chatnode import slack export.zip --users users.csv --download-files --links links.csv`,
	})
	slackCommand.Flags().BoolVar(&forSlack.download, "download-files", false, "download the attachments and profile pictures, which a Slack export only links to")
	slackCommand.Flags().StringSliceVar(&forSlack.downloadAllow, "download-allow", nil,
		"with --download-files: private networks or IP addresses from which files may be downloaded, comma-separated")
	slackCommand.Flags().BoolVar(&forSlack.SkipFailedDownloads, "skip-failed-downloads", false,
		"with --download-files: omit a file that cannot be downloaded, instead of stopping the import of its conversation")
	cmd.AddCommand(slackCommand, a.importFrom(mattermost.Open, &forMattermost, &cobra.Command{
		Use:   "mattermost FILE",
		Short: "Import a Mattermost bulk export",
		Long:  "Import a Mattermost bulk export. FILE is the zip file, an unpacked folder, a tar\nfile, or the JSON Lines file itself." + importHelp,
		Example: `  chatnode import mattermost export.zip --dry-run
  chatnode import mattermost export.zip --sso-prefix staff:`,
	}))
	return cmd
}

var importPrefix = regexp.MustCompile(fmt.Sprintf(`^[\w.:-]{0,%d}$`, importer.PrefixBytesMax))

func (a *app) importFrom(format exportFormat, f *importFlags, cmd *cobra.Command) *cobra.Command {
	fs := cmd.Flags()
	cli.ConnectionFlags(fs)
	fs.BoolVar(&f.DryRun, "dry-run", false, "report what would be imported and omitted, and change nothing")
	fs.StringVar(&f.users, "users", "", "CSV file that maps users (ID, username or email address) to chatnode user IDs")
	fs.BoolVar(&f.ExactIDs, "exact-ids", false, "accept capital letters in new user IDs")
	fs.StringVar(&f.SSOPrefix, "sso-prefix", "", "map each user to the SSO account that consists of this prefix and the user's email address")
	fs.BoolVar(&f.RenameTaken, "rename-taken", false, "add a number to a username that belongs to an existing account, instead of stopping")
	fs.StringVar(&f.links, "links", "", "write a CSV file with links that let the users choose their passwords; the links are valid for one day")
	fs.StringVar(&f.Prefix, "prefix", "", "start the IDs of channels and group conversations with this text")
	fs.BoolVar(&f.Latest, "latest", false, "treat the export as the most recent one, even if an earlier import had newer messages")
	fs.BoolVar(&f.IncludeDeleted, "include-deleted", false, "import conversations that have been deleted here again, under new IDs")
	fs.BoolVar(&f.skipMissing, "skip-missing-files", false, "accept the loss of attachments that are not in the export, unreadable or too large")
	fs.BoolVar(&f.asJSON, "json", false, "print the result as JSON, including every user and conversation")
	cmd.Args = cli.ShowUsage(cobra.ExactArgs(1))
	cmd.RunE = func(cmd *cobra.Command, args []string) (err error) {
		switch {
		case !importPrefix.MatchString(f.Prefix):
			return cli.UsageError("--prefix must be at most 16 letters, digits or characters from . _ : -")
		case f.SSOPrefix != "" && (!chat.ValidUserID(f.SSOPrefix) || f.SSOPrefix[len(f.SSOPrefix)-1] != ':'):
			return cli.UsageError("--sso-prefix must be the prefix of an issuer in auth.issuers, including its colon, such as staff:")
		case f.DryRun && f.links != "":
			return cli.UsageError("--links cannot be used with --dry-run, which creates no accounts")
		case len(f.downloadAllow) > 0 && !f.download:
			return cli.UsageError("--download-allow requires --download-files")
		case f.SkipFailedDownloads && !f.download:
			return cli.UsageError("--skip-failed-downloads requires --download-files")
		case f.download:
			if f.Downloads, err = importer.NewDownloader(f.downloadAllow); err != nil {
				return cli.UsageError(err.Error())
			}
			defer f.Downloads.CloseIdleConnections()
		}
		if f.Client, err = a.Connect(cmd); err != nil {
			if !f.DryRun {
				return err
			}
			fmt.Fprintf(a.Stderr, "chatnode: this dry run does not check for existing accounts: %s\n", humanize.Of(err))
		}
		return a.importExport(cmd.Context(), format, args[0], f)
	}
	return cmd
}

func (a *app) importExport(ctx context.Context, format exportFormat, name string, f *importFlags) (err error) {
	var links *os.File
	if f.links != "" { // a wrong path must fail before the import
		if links, err = os.OpenFile(f.links, os.O_WRONLY|os.O_CREATE, 0o600); err != nil {
			return fmt.Errorf("--links: %w", err)
		}
		defer func() { err = errors.Join(err, links.Close()) }()
	}
	f.Progress = new(importer.Progress)
	stop := a.ShowProgress(f.Progress)
	report, notes, err := runImport(ctx, format, name, f)
	stop()
	for _, note := range notes {
		fmt.Fprintln(a.Stderr, "chatnode: "+note)
	}
	if err != nil {
		return err
	}
	if f.asJSON {
		err = cli.WriteJSON(a.Stdout, report)
	} else {
		err = a.printImport(report, links != nil)
	}
	if err == nil && links != nil {
		err = a.writeLinks(ctx, f.Client, links, report.Users)
	}
	if n := report.RecoverableFiles(); n > 0 && !f.skipMissing && !f.DryRun {
		err = errors.Join(err, fmt.Errorf("%d of the attachments were not imported (see the summary): "+
			"fix the cause and run the command again, or pass --skip-missing-files to accept their loss", n))
	}
	return errors.Join(err, importFailures(report))
}

// runImport also returns notes for the operator, even if it fails.
func runImport(ctx context.Context, format exportFormat, name string, f *importFlags) (_ *importer.Report, notes []string, err error) {
	files, err := archive.Open(name)
	if err != nil {
		return nil, nil, err
	}
	defer files.Close()
	var tally source.Tally
	export, err := format(ctx, files, &tally)
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", name, err)
	}
	defer export.Close()
	if f.users != "" {
		ignored, err := importer.MapUsers(export.Users, f.users)
		for _, what := range ignored {
			notes = append(notes, "--users: "+what)
		}
		if err != nil {
			return nil, notes, fmt.Errorf("--users %s: %w", f.users, err)
		}
	}
	if choice := f.choiceOfFiles(export); choice != "" && f.DryRun {
		notes = append(notes, "the import will not start, because "+choice)
	} else if choice != "" {
		return nil, notes, errors.New("nothing was imported, because " + choice)
	}
	report, err := importer.Run(ctx, export, &tally, f.Options)
	return report, notes, err
}

// choiceOfFiles returns what the operator must decide about attachments that the export does not contain, or "". The decision comes first,
// because a later run can add them only in replies, and only while the old system still has them.
func (f *importFlags) choiceOfFiles(export *source.Export) string {
	if export.AbsentFiles == 0 || f.download || f.skipMissing {
		return ""
	}
	remedy := "pass the whole export with its folder data, or export again with attachments"
	if export.System == "Slack" {
		remedy = "it only links to them, so pass --download-files"
	}
	return fmt.Sprintf("the export lacks %d of its attachments: %s; to import without them, pass --skip-missing-files", export.AbsentFiles, remedy)
}
