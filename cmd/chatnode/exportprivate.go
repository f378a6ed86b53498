package main

import (
	"cmp"
	"context"
	"encoding/hex"
	"fmt"
	"io"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/cmd/chatnode/tui"
	"github.com/chatnode/chatnode/export"
	"github.com/chatnode/chatnode/internal/humanize"
	"github.com/chatnode/chatnode/wire"
)

type entries = iter.Seq2[chat.Entry, error]

func (a *app) exportPrivateCommand() *cobra.Command {
	return a.disclosing(&cobra.Command{
		Use: "private NAME FILE", Short: "Write a private conversation of yours in clear text", Args: showUse(cobra.ExactArgs(2)),
		Long: `private writes all that you can read of a private conversation to FILE, as JSON Lines; - is standard output. NAME is that
of a group, or an id. Each text comes with its writer's signature. Whoever gets the file can read them all.
Files are not in it: chatnode files --private NAME --save DIR.`,
		Example: `  chatnode export private plans plans.jsonl
  chatnode export private d~~ann~bob bob.jsonl`,
	}, func(cmd *cobra.Command, c *client.Client, conv chat.ConvID, _ []string) (entries, error) {
		return func(yield func(chat.Entry, error) bool) {
			if err := c.ReadAll(cmd.Context(), conv, 0, func(e chat.Entry) bool { return yield(e, nil) }); err != nil {
				yield(chat.Entry{}, err)
			}
		}, nil
	})
}

func (a *app) exportReportCommand() *cobra.Command {
	return a.disclosing(&cobra.Command{
		Use: "report NAME FILE MESSAGE…", Short: "Write some private messages, with the proof of who wrote them", Args: showUse(cobra.MinimumNArgs(3)),
		Long: `report writes the messages with the given numbers to FILE, each with its newest edit, for somebody who is to judge them.
It is sent to nobody. It shows who is and was a member, and the titles; it opens no other message.
Make it soon: a message that was deleted cannot be reported.`,
		Example: "  chatnode export report plans report.jsonl 17 19",
	}, reported)
}

// disclosing completes a command that writes the entries which choose gives.
func (a *app) disclosing(cmd *cobra.Command, choose func(*cobra.Command, *client.Client, chat.ConvID, []string) (entries, error)) *cobra.Command {
	asJSON := cmd.Flags().Bool("json", false, "print what was written as JSON")
	a.personFlags(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		id := args[0]
		if !chat.IsPrivate(id) {
			id = string(chat.PrivateID(id))
		}
		return a.inConversation(cmd, id, "chatnode chat lists yours", func(c *client.Client, conv chat.ConvID) error {
			if err := a.unlocked(cmd, c, conv); err != nil {
				return err
			}
			chosen, err := choose(cmd, c, conv, args[2:])
			if err != nil {
				return err
			}
			var s export.Summary
			fill := func(to io.Writer) (err error) {
				s, err = (&export.Member{Device: c, Now: time.Now}).Private(cmd.Context(), to, conv, chosen)
				return err
			}
			if args[1] != "-" {
				if err := createWhole(args[1], fill); err != nil {
					return err
				}
				return a.printExport(&s, *asJSON)
			}
			if err = fill(a.stdout); err == nil && s.Unreadable > 0 {
				a.sayAll([]string{fmt.Sprintf("%d texts can't be read here, and are not in clear", s.Unreadable)})
			}
			return err
		})
	}
	return cmd
}

// reported reads the messages of a report. An edit belongs to it, since the first text alone could mislead.
func reported(cmd *cobra.Command, c *client.Client, conv chat.ConvID, numbers []string) (entries, error) {
	chosen := make(map[chat.Seq]chat.Entry)
	read := func(seq chat.Seq, message bool) (edit chat.Seq, err error) {
		ctx, cancel := answer(cmd)
		defer cancel()
		page, err := c.History(ctx, client.Query{Conv: conv, Page: wire.After, At: seq - 1, Limit: 1, Messages: message})
		switch {
		case err != nil:
			return 0, err
		case len(page.Entries) == 0 || page.Entries[0].Seq != seq || message && page.Entries[0].Type != chat.Message:
			return 0, humanize.New("export", chat.Invalid, fmt.Sprintf("#%d is no message that you can see: chatnode tail shows their numbers", seq), nil)
		case page.Entries[0].Erased():
			return 0, humanize.New("export", chat.Invalid, fmt.Sprintf("#%d was deleted", seq), nil)
		case tui.IsUnreadable(&page.Entries[0]):
			return 0, humanize.New("export", chat.Invalid, fmt.Sprintf("#%d can't be read here", seq), nil)
		}
		chosen[seq] = page.Entries[0]
		if len(page.Notes) > 0 {
			edit = page.Notes[0].Edit
		}
		return edit, nil
	}
	for _, number := range numbers {
		seq, ok := messageNumber(number)
		if !ok {
			return nil, usageError(fmt.Sprintf("%q is no number of a message", number))
		}
		edit, err := read(seq, true)
		if err == nil && edit != 0 {
			_, err = read(edit, false)
		}
		if err != nil {
			return nil, err
		}
	}
	return func(yield func(chat.Entry, error) bool) {
		for _, seq := range slices.Sorted(maps.Keys(chosen)) {
			if !yield(chosen[seq], nil) {
				return
			}
		}
	}, nil
}

// compareRoots holds the trees of an export against those of the service, and says how far that went. Only its members are shown
// a conversation, but everybody the devices of users: who has invented these must not pass.
func (a *app) compareRoots(cmd *cobra.Command, s *export.Summary) (string, error) {
	c, err := a.person(cmd)
	if err != nil {
		return "", err
	}
	defer func() { _ = c.Close() }()
	hidden := 0
	for _, t := range s.Trees {
		ctx, cancel := answer(cmd)
		shown, err := sameRoot(ctx, c, t)
		cancel()
		switch {
		case chat.CodeOf(err) == chat.Corrupt || err == nil && !shown && chat.KeyLogUser(t.Conv) != "":
			return "", humanize.New("export", chat.Corrupt, "the service has another "+oneLine(string(t.Conv))+" than the file: do not rely on it", nil)
		case err != nil:
			return "", err
		case !shown:
			hidden++
		}
	}
	return fmt.Sprintf("the service has the same roots: %d; it does not show you: %d", len(s.Trees)-hidden, hidden), nil
}

func sameRoot(ctx context.Context, c *client.Client, t export.Tree) (shown bool, err error) {
	root := client.Root{Size: t.Size}
	_, err = hex.Decode(root.Hash[:], []byte(t.Root))
	_, asked := c.VerifyGrowth(ctx, t.Conv, root)
	if err == nil && chat.CodeOf(asked) == chat.NotFound {
		return false, nil
	}
	return true, cmp.Or(err, asked)
}
