package user

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/url"
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/export"
	"github.com/chatnode/chatnode/internal/fs/atomicfile"
	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/internal/net/stall"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/node/admin"
)

func (a *app) exportCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "export",
		Short: "Export a conversation or a user's data to a verifiable file",
		Example: `  chatnode export conversation tea tea.jsonl
  chatnode export verify tea.jsonl`,
		Args: cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			return cli.UsageError("missing subcommand: use conversation, user, encrypted, report or verify")
		},
	}
	cmd.AddCommand(
		a.exportOf("conversation", "conv", "tea", "Export all entries of a conversation"),
		a.exportOf("user", "user", "ann", "Export a user's account data and all their entries"),
		a.exportPrivateCommand(),
		a.exportReportCommand(),
		a.exportVerifyCommand(),
	)
	return cmd
}

func (a *app) exportOf(name, param, exampleID, short string) *cobra.Command {
	cmd := &cobra.Command{
		Use: name + " ID FILE", Short: short, Args: cli.ShowUsage(cobra.ExactArgs(2)),
		Example: fmt.Sprintf("  chatnode export %s %s %[2]s.jsonl", name, exampleID),
		Long: short + `.

The export is written to FILE as JSON Lines. Use - for standard output. The data
is verified during the download, and FILE is created only when it is complete.
An existing file is never overwritten. The text of deleted messages is not
included. The command requires full administrator rights.`,
	}
	asJSON := cmd.Flags().Bool("json", false, "print the export summary as JSON")
	var secondAccount bool
	if param == "user" {
		cmd.Flags().BoolVar(&secondAccount, "second-account", false, "if ID is a linked SSO identity, export the data under that ID instead of its account")
	}
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, args []string) error {
		var s export.Summary
		query := url.Values{param: {args[0]}}
		if secondAccount {
			query.Set("second_account", "true")
		}
		fetch := func(to io.Writer) (err error) {
			s, err = downloadExport(ctx, c, query, to)
			a.warnIfIncomplete(&s)
			return err
		}
		if args[1] == "-" {
			return fetch(a.exportOutput())
		}
		if err := createNew(args[1], fetch); err != nil {
			return err
		}
		return a.printExport(&s, *asJSON)
	})
}

func (a *app) exportVerifyCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "verify FILE",
		Short: "Verify an export file offline",
		Long: `Verify every entry in FILE against the Merkle root of its conversation, and the
whole file against its checksum. Use - as FILE to read standard input. In an
export of an encrypted conversation, each message is also checked against its
author's signature. The command exits with status 1 if the file was modified or
truncated.

Anyone who rewrites the file can also recompute the roots and the checksum. To
detect that, compare the printed values with ones from a trusted source, or use
--compare to check the roots against the server.`,
		Example: `  chatnode export verify tea.jsonl
  chatnode export verify tea.jsonl --compare`,
		Args: cli.ShowUsage(cobra.ExactArgs(1)),
	}
	asJSON := cmd.Flags().Bool("json", false, "print the result as JSON")
	compare := cmd.Flags().Bool("compare", false, "also compare the file's Merkle roots with those on the server")
	clientFlags(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		in := a.Stdin
		if args[0] != "-" {
			f, err := os.Open(args[0])
			if err != nil {
				return err
			}
			defer f.Close()
			in = f
		}
		s, err := export.Verify(in)
		if err != nil {
			return err
		}
		a.warnIfIncomplete(&s)
		if *compare {
			outcome, err := a.compareRoots(cmd, &s)
			if err != nil {
				return err
			}
			defer a.sayAll([]string{outcome})
		} else if s.Format > 1 {
			defer a.sayAll([]string{"the authors' device keys come from the file itself and could be forged: add --compare to check them against the server"})
		}
		return a.printExport(&s, *asJSON)
	}
	return cmd
}

func (a *app) warnIfIncomplete(s *export.Summary) {
	for _, other := range s.OtherAccounts {
		fmt.Fprintf(a.Stderr, "chatnode: this person may also have data under the user ID %s: export it with chatnode export user %[1]s FILE --second-account\n",
			cli.OneLine(string(other)))
	}
	if s.Incomplete {
		fmt.Fprintln(a.Stderr, "chatnode: this export may lack reports, and messages in conversations that the user never joined, "+
			"because a node ran an older version: export the user again after the upgrade")
	}
}

func (a *app) printExport(s *export.Summary, asJSON bool) error {
	if asJSON {
		return cli.WriteJSON(a.Stdout, s)
	}
	of := "conversation " + string(s.Conv)
	if s.User != "" {
		of = "user " + string(s.User)
	}
	texts := ""
	if s.Format > 1 {
		texts = fmt.Sprintf("decrypted messages signed by their authors: %d; messages that could not be decrypted: %d\n", s.Signed, s.Unreadable)
	}
	err := a.Printf("verified: %s of cluster %s at %s\nentries: %d, of which deleted: %d\n%schecksum: %s\n\n",
		cli.OneLine(of), cli.OneLine(s.Cluster), s.Time.Format(time.RFC3339), s.Entries, s.Erased, texts, s.SHA256)
	if err != nil {
		return err
	}
	rows := [][]string{{"CONVERSATION", "SIZE", "ROOT"}}
	for _, t := range s.Trees {
		rows = append(rows, []string{string(t.Conv), fmt.Sprint(t.Size), t.Root})
	}
	return cli.Table(a.Stdout, rows...)
}

// downloadExport streams an export into a writer and verifies it as it arrives.
func downloadExport(ctx context.Context, c *adminclient.Client, query url.Values, to io.Writer) (s export.Summary, err error) {
	idleTimeout := admin.BackupStill
	if query.Has("user") { // the node sends nothing while it searches for the user's data
		alive, stop := stall.WhileAlive(ctx, idleTimeout, errSilent(idleTimeout), func(ctx context.Context) error {
			_, err := adminclient.Probe(ctx, c.Base)
			return err
		})
		defer stop()
		ctx, idleTimeout = alive, time.Hour
	}
	body, err := c.Open(ctx, admin.ExportPath+"?"+query.Encode(), idleTimeout)
	if err != nil {
		return s, err
	}
	defer body.Close()
	s, err = export.Verify(io.TeeReader(body, to))
	if _, lost := errors.AsType[*fs.PathError](err); err != nil && !lost && chat.CodeOf(err) != chat.Corrupt && chat.CodeOf(err) != chat.UnsupportedVer {
		err = humanize.New("export", chat.Unavailable, "the export from "+c.Base+" was interrupted (see the node's log for the reason); try again", err)
	}
	return s, err
}

// exportOutput returns standard output for an export. The checksum covers every byte, so control characters are escaped only on a terminal.
func (a *app) exportOutput() io.Writer {
	if cli.IsTerminal(a.Stdout) {
		return a.Stdout
	}
	return cli.Raw(a.Stdout)
}

// createNew atomically creates a file with mode 0600 and the content that fill writes. It fails if the file already exists.
func createNew(path string, fill func(io.Writer) error) error {
	if _, err := os.Lstat(path); err == nil {
		return humanize.New("export", chat.Exists, path+" already exists: choose another file name", nil)
	}
	return atomicfile.Write(disk.Personal, path, 0o600, fill)
}
