package user

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/cmd/chatnode/tui"
	"github.com/chatnode/chatnode/wire"
)

// runFullScreen runs the full-screen client if standard input and output are terminals. Otherwise it prints a table of the
// user's conversations.
func (a *app) runFullScreen(cmd *cobra.Command) error {
	rewinds, tell := newRewinds()
	c, err := a.dialWatchingRestores(cmd, tell)
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()
	if !cli.IsTerminal(a.Stdin) || !cli.IsTerminal(a.Stdout) {
		return a.listConversations(cmd, c, false)
	}
	does := slashCommands{app: a, c: c, mention: a.mentioner(cmd, c)}
	warnings := make(chan string, 8)
	does.mention.warn = func(text string) {
		select {
		case warnings <- text:
		default: // the screen's own goroutine calls this function, so it must not wait
		}
	}
	return tui.Run(cmd.Context(), tui.Options{
		Client: c, Input: a.Stdin, Output: cli.Raw(a.Stdout), Environ: a.Environ,
		Opened: does.remember, Mention: withEmoji(does.typed), Warnings: warnings,
		Progress: does.meter.String, Rewinds: rewinds, Private: wantsEncrypted(cmd) || hasFeature(c, "private_only"),
		Notes: func(ctx context.Context, conv chat.ConvID) string {
			return strings.Join(a.privacyNotes(ctx, cmd, c, conv), "\n")
		},
		Command: func(ctx context.Context, conv chat.ConvID, line string) (string, error) {
			if movesFiles(line) {
				return does.do(ctx, conv, line)
			}
			ctx, cancel := context.WithTimeout(ctx, adminclient.Timeout)
			defer cancel()
			return does.do(ctx, conv, commandWithEmoji(line))
		},
	})
}

// listConversations prints the conversations of a user, or else their archived channels, the newest first.
func (a *app) listConversations(cmd *cobra.Command, c *client.Client, archived bool) error {
	rows := [][]string{{"CONVERSATION", "UNREAD", "LAST", "NAME"}}
	q := client.FeedQuery{Limit: wire.FeedRowsMax, Last: true}
	if archived {
		q.Filter = &wire.FeedFilter{Kind: chat.Channel, ChannelArchived: hasFeature(c, "list_search")}
	}
	for {
		ctx, cancel := requestContext(cmd)
		f, err := c.Feed(ctx, q)
		cancel()
		if err != nil {
			return err
		}
		for i := range f.Rows {
			r := &f.Rows[i]
			hidden := r.Hidden || r.Deleted || r.Blocked && r.MsgNo == 0 // blocking a user creates an empty direct conversation
			if archived && !r.ChannelArchived || !archived && hidden {
				continue
			}
			rows = append(rows, []string{
				string(r.Conv), fmt.Sprint(tui.Unread(r)), time.UnixMilli(r.TimeMS).Format(time.DateTime), tui.Name(tui.Title(r, c.Welcome().User)),
			})
		}
		if q.Before = f.Before; q.Before == "" {
			return cli.Table(a.Stdout, rows...)
		}
	}
}
