package user

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/cmd/chatnode/tui"
	"github.com/chatnode/chatnode/export"
	"github.com/chatnode/chatnode/internal/net/stall"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/wire"
)

type entries = iter.Seq2[chat.Entry, error]

func (a *app) exportPrivateCommand() *cobra.Command {
	return a.plaintextExport(&cobra.Command{
		Use:   "encrypted NAME FILE",
		Short: "Export one of your encrypted conversations in plaintext",
		Long: `Decrypt all messages that you can read in an end-to-end encrypted
conversation, and write them to FILE as JSON Lines. Each message includes its
author's signature. Anyone who obtains the file can read the messages.

NAME is the name of an encrypted group conversation or a conversation ID. Use - as
FILE to write to standard output.

Attachments are not included. Download them with
"chatnode conversation files --encrypted NAME --save DIR".`,
		Example: `  chatnode export encrypted plans plans.jsonl
  chatnode export encrypted d~~ann~bob bob.jsonl`,
		Args: cli.ShowUsage(cobra.ExactArgs(2)),
	}, func(cmd *cobra.Command, c *client.Client, conv chat.ConvID, _ []string) (entries, error) {
		return func(yield func(chat.Entry, error) bool) {
			if err := c.ReadAll(cmd.Context(), conv, 0, func(e chat.Entry) bool { return yield(e, nil) }); err != nil {
				yield(chat.Entry{}, err)
			}
		}, nil
	})
}

func (a *app) exportReportCommand() *cobra.Command {
	return a.plaintextExport(&cobra.Command{
		Use:   "report NAME FILE MESSAGE…",
		Short: "Export selected encrypted messages with proof of authorship",
		Long: `Write the messages with the given numbers to FILE in plaintext, each with its
latest edit, so that you can report them to a moderator. The command does not
send the file to anyone.

The file also reveals the conversation's current and former members and its
titles. It does not reveal any other message. Create the report promptly,
because a deleted message can no longer be reported.`,
		Example: "  chatnode export report plans report.jsonl 17 19",
		Args:    cli.ShowUsage(cobra.MinimumNArgs(3)),
	}, reported)
}

// plaintextExport sets up a command that exports entries of an encrypted conversation in plaintext. The function `choose`
// selects the entries.
func (a *app) plaintextExport(cmd *cobra.Command, choose func(*cobra.Command, *client.Client, chat.ConvID, []string) (entries, error)) *cobra.Command {
	asJSON := cmd.Flags().Bool("json", false, "print the export summary as JSON")
	clientFlags(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		id := args[0]
		if !chat.IsPrivate(id) {
			id = string(chat.PrivateID(id))
		}
		return a.inConversation(cmd, id, adviceListConversations, func(c *client.Client, conv chat.ConvID) error {
			if err := a.unlocked(cmd, c, conv); err != nil {
				return err
			}
			silent := errSilent(requestTimeout(cmd))
			ctx, stop := stall.WhileAlive(cmd.Context(), requestTimeout(cmd), silent, func(ctx context.Context) error {
				_, err := c.Ping(ctx)
				return err
			})
			defer stop()
			defer cmd.SetContext(cmd.Context())
			cmd.SetContext(ctx)
			chosen, err := choose(cmd, c, conv, args[2:])
			if err != nil {
				return err
			}
			var s export.Summary
			fill := func(to io.Writer) (err error) {
				s, err = (&export.Member{Device: c, Now: time.Now}).Private(ctx, to, conv, chosen)
				if err != nil && errors.Is(context.Cause(ctx), silent) {
					return silent
				}
				return err
			}
			if args[1] != "-" {
				if err := createNew(args[1], fill); err != nil {
					return err
				}
				return a.printExport(&s, *asJSON)
			}
			if err = fill(a.exportOutput()); err == nil && s.Unreadable > 0 {
				a.sayAll([]string{fmt.Sprintf("%d messages could not be decrypted on this device and were exported without their text", s.Unreadable)})
			}
			return err
		})
	}
	return cmd
}

// reported returns the messages with the given numbers. It includes each message's latest edit, because the original
// text alone could be misleading.
func reported(cmd *cobra.Command, c *client.Client, conv chat.ConvID, numbers []string) (entries, error) {
	chosen := make(map[chat.Seq]chat.Entry)
	read := func(seq chat.Seq, message bool) (edit chat.Seq, err error) {
		ctx, cancel := requestContext(cmd)
		defer cancel()
		page, err := c.History(ctx, client.Query{Conv: conv, Page: wire.After, At: seq - 1, Limit: 1, Messages: message})
		switch {
		case err != nil:
			return 0, err
		case len(page.Entries) == 0 || page.Entries[0].Seq != seq || message && page.Entries[0].Type != chat.Message:
			return 0, humanize.New("export", chat.Invalid, fmt.Sprintf("#%d is not a message that you can read: chatnode tail shows the message numbers", seq), nil)
		case page.Entries[0].Erased():
			return 0, humanize.New("export", chat.Invalid, fmt.Sprintf("message #%d was deleted", seq), nil)
		case tui.IsUnreadable(&page.Entries[0]):
			return 0, humanize.New("export", chat.Invalid, fmt.Sprintf("message #%d cannot be decrypted on this device", seq), nil)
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
			return nil, cli.UsageError(fmt.Sprintf("%q is not a valid message number", number))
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

// compareRoots checks the Merkle roots of an export against the server and returns a summary. A conversation that the
// user cannot access is counted but not compared. The exception is a key log (the record of a user's devices and keys).
// All users can read every key log, so one that the server does not show must be forged, and is reported as an error.
func (a *app) compareRoots(cmd *cobra.Command, s *export.Summary) (string, error) {
	c, err := a.dial(cmd)
	if err != nil {
		return "", err
	}
	defer func() { _ = c.Close() }()
	hidden := 0
	for _, t := range s.Trees {
		ctx, cancel := requestContext(cmd)
		shown, err := sameRoot(ctx, c, t)
		cancel()
		switch {
		case chat.CodeOf(err) == chat.Corrupt || err == nil && !shown && chat.KeyLogUser(t.Conv) != "":
			return "", humanize.New("export", chat.Corrupt, "do not trust this file: the history of "+cli.OneLine(string(t.Conv))+" differs from the server's", nil)
		case err != nil:
			return "", err
		case !shown:
			hidden++
		}
	}
	return fmt.Sprintf("Merkle roots that match the server's: %d; not compared because you have no access: %d", len(s.Trees)-hidden, hidden), nil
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
