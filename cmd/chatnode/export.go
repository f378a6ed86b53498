package main

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/export"
	"github.com/chatnode/chatnode/internal/humanize"
	"github.com/chatnode/chatnode/node/admin"
)

func (a *app) exportCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "export",
		Short: "Write a conversation, or all that a user wrote, to a file with proofs",
		Args:  cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			return usageError("want chatnode export conversation ID FILE, user ID FILE, private NAME FILE, report NAME FILE MESSAGE…, or verify FILE")
		},
	}
	cmd.AddCommand(
		a.exportOf("conversation", "conv", "Write all entries of a conversation"),
		a.exportOf("user", "user", "Write what is kept of a user, and all their entries"),
		a.exportPrivateCommand(),
		a.exportReportCommand(),
		a.exportVerifyCommand(),
	)
	return cmd
}

func (a *app) exportOf(name, param, short string) *cobra.Command {
	cmd := &cobra.Command{
		Use: name + " ID FILE", Short: short, Args: showUse(cobra.ExactArgs(2)),
		Long: short + ` to FILE, as JSON Lines; - is standard output.
The file is verified while it comes, and appears only when it is whole. It is never written over another one.
Deleted texts are not in it. This takes a full administrator.`,
	}
	asJSON := cmd.Flags().Bool("json", false, "print what was written as JSON")
	return a.calling(cmd, func(ctx context.Context, c *caller, args []string) error {
		var s export.Summary
		fetch := func(to io.Writer) (err error) {
			s, err = c.export(ctx, url.Values{param: {args[0]}}, to)
			return err
		}
		if args[1] == "-" {
			return fetch(a.stdout)
		}
		if err := createWhole(args[1], fetch); err != nil {
			return err
		}
		return a.printExport(&s, *asJSON)
	})
}

func (a *app) exportVerifyCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "verify FILE", Short: "Check an export, without a cluster", Args: showUse(cobra.ExactArgs(1)),
		Long: `verify checks every entry of FILE against the root of its conversation, and every byte against the checksum; - is
standard input. It ends with 1 for a file that was changed or cut. Somebody who rewrites a file can compute both anew:
compare the roots or the checksum that it prints with those that you have from elsewhere, or add --compare.
In a member's file of a private conversation it also checks each text against its writer's signature.`,
	}
	asJSON := cmd.Flags().Bool("json", false, "print JSON")
	compare := cmd.Flags().Bool("compare", false, "also compare the roots with those that the service shows you")
	a.personFlags(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		in := a.stdin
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
		if *compare {
			outcome, err := a.compareRoots(cmd, &s)
			if err != nil {
				return err
			}
			defer a.sayAll([]string{outcome})
		} else if s.Format > 1 {
			defer a.sayAll([]string{"whoever made the file could have invented the writers' devices: add --compare to ask the service"})
		}
		return a.printExport(&s, *asJSON)
	}
	return cmd
}

func (a *app) printExport(s *export.Summary, asJSON bool) error {
	if asJSON {
		return writeJSON(a.stdout, s)
	}
	of := "conversation " + string(s.Conv)
	if s.User != "" {
		of = "user " + string(s.User)
	}
	texts := ""
	if s.Format > 1 {
		texts = fmt.Sprintf("texts in clear, signed by their writers: %d; that could not be read: %d\n", s.Signed, s.Unreadable)
	}
	err := a.printf("verified: %s of cluster %s at %s\nentries: %d, of which erased: %d\n%schecksum: %s\n\n",
		oneLine(of), oneLine(s.Cluster), s.Time.Format(time.RFC3339), s.Entries, s.Erased, texts, s.SHA256)
	rows := [][]string{{"CONVERSATION", "SIZE", "ROOT"}}
	for _, t := range s.Trees {
		rows = append(rows, []string{string(t.Conv), fmt.Sprint(t.Size), t.Root})
	}
	return cmp.Or(err, table(a.stdout, rows...))
}

// export copies an export to a writer, and verifies it on the way.
func (c *caller) export(ctx context.Context, query url.Values, to io.Writer) (s export.Summary, err error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, c.base+admin.ExportPath+"?"+query.Encode(), nil)
	if err != nil {
		return s, err
	}
	req.Header.Set("Authorization", "Bearer "+c.token)
	resp, err := streams.Do(req)
	if err != nil {
		return s, silent(c.base, err)
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		b, _ := io.ReadAll(io.LimitReader(resp.Body, answerBytesMax)) // the status says enough
		if bytes.Contains(b, []byte("no such path")) {
			return s, humanize.New("export", chat.UnsupportedVer, "the node at "+c.base+" runs a version without exports: ask one that is updated (--addr)", nil)
		}
		return s, problem(c.base, resp.StatusCode, b)
	}
	s, err = export.Verify(io.TeeReader(resp.Body, to))
	if _, lost := errors.AsType[*fs.PathError](err); err != nil && !lost && chat.CodeOf(err) != chat.Corrupt && chat.CodeOf(err) != chat.UnsupportedVer {
		err = humanize.New("export", chat.Unavailable, "the export from "+c.base+" broke off, and the node's log says why: try again", err)
	}
	return s, err
}

// createWhole makes a new file that only its owner may read. It gets its name when fill has succeeded.
func createWhole(path string, fill func(io.Writer) error) error {
	if _, err := os.Lstat(path); err == nil {
		return humanize.New("export", chat.Exists, path+" is there already: name another file", nil)
	}
	f, err := os.CreateTemp(filepath.Dir(path), "."+filepath.Base(path)+".*.part")
	if err != nil {
		return err
	}
	if err = cmp.Or(fill(f), f.Sync(), f.Close()); err == nil {
		err = os.Rename(f.Name(), path)
	}
	if err != nil {
		_ = os.Remove(f.Name()) // the first error is the one to tell
	}
	return err
}
