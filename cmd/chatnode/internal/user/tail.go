package user

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/cmd/chatnode/tui"
	"github.com/chatnode/chatnode/internal/net/stall"
	"github.com/chatnode/chatnode/wire"
)

func (a *app) tailCommand() *cobra.Command {
	var (
		from           uint64
		count          int
		follow, asJSON bool
	)
	cmd := &cobra.Command{
		Use:   "tail CONVERSATION",
		Short: "Print or follow the latest messages of a conversation",
		Example: `  chatnode tail tea -n 50
  chatnode tail tea --follow --json`,
		Args: cobra.ExactArgs(1),
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return a.inConversation(cmd, args[0], "check the conversation ID and the user", func(c *client.Client, conv chat.ConvID) error {
			if err := a.unlocked(cmd, c, conv); err != nil {
				return err
			}
			p := printer{w: a.Stdout, json: asJSON, days: cli.IsTerminal(a.Stdout)}
			from, to := chat.Seq(from), chat.Seq(math.MaxUint64)
			if from == 0 {
				newest, err := lookBack(cmd, c, conv, count)
				if err != nil {
					return err
				}
				from, to = newest.start, newest.head
			}
			if follow {
				return p.follow(cmd.Context(), c, conv, from)
			}
			return p.stretch(cmd.Context(), c, conv, from, to, requestTimeout(cmd))
		})
	}
	fs := cmd.Flags()
	fs.Uint64Var(&from, "from", 0, "start at this sequence number instead of printing only the most recent entries")
	fs.IntVarP(&count, "lines", "n", 10, "number of recent entries to print")
	fs.BoolVarP(&follow, "follow", "f", false, "keep running and print new entries as they arrive")
	fs.BoolVar(&asJSON, "json", false, "print one JSON object per entry")
	encryptedFlag(cmd)
	clientFlags(cmd)
	return cmd
}

// newest is the range of the latest entries at the time of the lookup.
type newest struct{ start, head chat.Seq }

// lookBack returns the range that contains the latest count visible entries. History pages are limited by count and
// size, so it may read several. The entries themselves are discarded.
func lookBack(cmd *cobra.Command, c *client.Client, conv chat.ConvID, count int) (n newest, err error) {
	if count < 0 {
		return n, cli.UsageError("--lines must not be negative")
	}
	for q := (client.Query{Conv: conv}); ; q.Page, q.At = wire.Before, n.start {
		q.Limit = max(1, min(count, chat.PageEntriesMax)) // request at least one entry, to learn the head
		ctx, cancel := requestContext(cmd)
		page, err := c.History(ctx, q)
		cancel()
		if err != nil {
			return n, err
		}
		if q.At == 0 {
			n = newest{start: page.Head + 1, head: page.Head}
		}
		for i := range page.Entries {
			if isHidden(&page.Entries[i]) {
				count++
			}
		}
		if count -= len(page.Entries); count < 0 || len(page.Entries) == 0 {
			return n, nil
		}
		if n.start = page.Entries[0].Seq; count == 0 || n.start == 1 {
			return n, nil
		}
	}
}

// printer prints entries as text or JSON.
type printer struct {
	names  *tui.Names // nil to print user IDs only
	w      io.Writer
	json   bool
	colour bool
	days   bool // print a date line for each day; off for scripts, which expect one line per entry
	dates  tui.Dates
}

func (p *printer) follow(ctx context.Context, c *client.Client, conv chat.ConvID, from chat.Seq) error {
	s, err := c.Subscribe(conv, from)
	if err != nil {
		return err
	}
	for e, err := range s.All(ctx) {
		if ctx.Err() != nil {
			return nil // Ctrl-C is the normal way to exit
		}
		if r, ok := errors.AsType[*client.RewoundError](err); ok { // stop, because a script would mistake reused sequence numbers for the old entries
			return fmt.Errorf("%w\nto continue, run the command again with --from %d", err, r.Common+1)
		}
		if err == nil {
			err = p.entry(&e)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// stretch prints the entries in an inclusive range of sequence numbers.
func (p *printer) stretch(ctx context.Context, c *client.Client, conv chat.ConvID, from, to chat.Seq, timeout time.Duration) error {
	if from > to {
		return nil
	}
	silent := errSilent(timeout)
	ctx, watchdog := stall.Watch(ctx, timeout, silent)
	defer watchdog.Stop()
	var failed error
	err := c.ReadAll(ctx, conv, from-1, func(e chat.Entry) bool {
		if e.Seq > to {
			return false
		}
		watchdog.Pause()
		defer watchdog.Progress()
		failed = p.entry(&e)
		return failed == nil && e.Seq < to
	})
	if err != nil && errors.Is(context.Cause(ctx), silent) {
		return silent
	}
	return cmp.Or(err, failed)
}

func (p *printer) entry(e *chat.Entry) error {
	if p.json {
		line := wire.AppendEntry(nil, e)
		if tui.IsUnreadable(e) { // otherwise a script could not distinguish it from an empty message
			line = append(line[:len(line)-1], `,"unreadable":true}`...)
		}
		_, err := p.w.Write(append(line, '\n'))
		return err
	}
	if isHidden(e) {
		return nil
	}
	if day := p.dates.Heading(e); p.days && day != "" {
		fmt.Fprintln(p.w, p.dim(day))
	}
	at := time.UnixMilli(e.WrittenMS()).Format("15:04:05")
	if p.days && p.dates.Undated(e) {
		at = "--:--:--"
	}
	_, err := fmt.Fprintf(p.w, "%6d %s %s\n", e.Seq, p.dim(at), p.names.Describe(e))
	return err
}

// isHidden reports whether the text output omits an entry. Of a streamed message, it shows only the beginning and the final text.
func isHidden(e *chat.Entry) bool {
	return tui.IsSilent(e) || e.Type == chat.Edit && e.Structure().More
}

func (p *printer) dim(s string) string {
	if !p.colour {
		return s
	}
	return "\x1b[2m" + s + "\x1b[0m"
}
