package main

import (
	"context"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/cmd/chatnode/tui"
	"github.com/chatnode/chatnode/wire"
)

// overview runs the full-screen client if standard input and output are terminals. Otherwise it prints a table of the
// user's conversations.
func (a *app) overview(cmd *cobra.Command) error {
	rewinds, tell := newRewinds()
	c, err := a.personTold(cmd, tell)
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()
	if !isTerminal(a.stdin) || !isTerminal(a.stdout) {
		return a.listConversations(cmd, c)
	}
	does := commands{app: a, c: c, mention: a.mentioner(cmd, c)}
	return tui.Run(cmd.Context(), tui.Options{
		Client: c, Input: a.stdin, Output: a.stdout, Environ: a.environ,
		Opened: does.remember, Mention: withEmoji(does.typed),
		Progress: does.meter.String, Rewinds: rewinds, Private: wantsPrivate(cmd) || hasFeature(c, "private_only"),
		Notes: func(ctx context.Context, conv chat.ConvID) string {
			return strings.Join(a.privacyNotes(ctx, cmd, c, conv), "\n")
		},
		Command: func(ctx context.Context, conv chat.ConvID, line string) (string, error) {
			if movesFiles(line) {
				return does.do(ctx, conv, line)
			}
			ctx, cancel := context.WithTimeout(ctx, callTimeout)
			defer cancel()
			return does.do(ctx, conv, commandWithEmoji(line))
		},
	})
}

func isTerminal(stream any) bool {
	f, ok := stream.(*os.File)
	if !ok {
		return false
	}
	info, err := f.Stat()
	return err == nil && info.Mode()&os.ModeCharDevice != 0
}

// listConversations prints the conversations of a user, the newest first.
func (a *app) listConversations(cmd *cobra.Command, c *client.Client) error {
	rows := [][]string{{"CONVERSATION", "UNREAD", "LAST", "NAME"}}
	for q := (client.FeedQuery{Limit: wire.FeedRowsMax}); ; {
		ctx, cancel := answer(cmd)
		f, err := c.Feed(ctx, q)
		cancel()
		if err != nil {
			return err
		}
		for i := range f.Rows {
			r := &f.Rows[i]
			if r.Hidden || r.Deleted {
				continue
			}
			rows = append(rows, []string{
				string(r.Conv), fmt.Sprint(tui.Unread(r)), time.UnixMilli(r.TimeMS).Format(time.DateTime), tui.Name(tui.Title(r, c.Welcome().User)),
			})
		}
		if q.Before = f.Before; q.Before == "" {
			return table(a.stdout, rows...)
		}
	}
}
