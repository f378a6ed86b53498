package user

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/pflag"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/internal/ops/units"
	"github.com/chatnode/chatnode/wire"
)

// checkConfirmed returns an error that asks for --yes if an update would publish or delete existing messages.
func checkConfirmed(ctx context.Context, c *client.Client, conv chat.ConvID, fs *pflag.FlagSet) error {
	if yes, _ := fs.GetBool("yes"); yes {
		return nil
	}
	if err := checkPublishing(ctx, c, conv, fs); err != nil {
		return err
	}
	return checkRetention(ctx, c, conv, fs)
}

func checkPublishing(ctx context.Context, c *client.Client, conv chat.ConvID, fs *pflag.FlagSet) error {
	open, _ := fs.GetBool("open")
	if listed, _ := fs.GetBool("listed"); !open && !listed {
		return nil
	}
	info, err := c.Info(ctx, conv)
	if isPrivateChannel := info.Kind == chat.Channel && !info.Open; err != nil || !isPrivateChannel || info.MsgNo == 0 {
		return err
	}
	return cli.UsageError(fmt.Sprintf("every user could then read the channel's whole history, with up to %d messages: add --yes to confirm", info.MsgNo))
}

// checkRetention also asks if the period may be meant as months.
func checkRetention(ctx context.Context, c *client.Client, conv chat.ConvID, fs *pflag.FlagSet) error {
	period, _ := fs.GetDuration("retention")
	if period == 0 {
		return nil
	}
	n, err := countExpiring(ctx, c, conv, period)
	if err != nil {
		return err
	}
	typed := units.Typed(fs.Lookup("retention"))
	effect := "--retention " + typed + " would permanently delete each new message after that time"
	if n > 0 {
		effect = fmt.Sprintf("--retention %s would permanently delete up to %d of the existing messages now", typed, n)
	}
	if doubt := units.CheckNotMonths(typed); doubt != nil {
		return cli.UsageError(fmt.Sprintf("%s; %v; add --yes to confirm", effect, doubt))
	}
	if n > 0 {
		return cli.UsageError(effect + ": add --yes to confirm")
	}
	return nil
}

// countExpiring returns how many messages a new retention period would delete at once. That is an upper bound, because message numbers also
// count deleted messages, and because the history that is hidden from the caller has unknown times.
func countExpiring(ctx context.Context, c *client.Client, conv chat.ConvID, period time.Duration) (chat.MsgNo, error) {
	info, err := c.Info(ctx, conv)
	if isNoShorter := info.RetentionMS > 0 && period.Milliseconds() >= info.RetentionMS; err != nil || isNoShorter {
		return 0, err
	}
	sentBefore := func(timeMS int64) (chat.MsgNo, error) {
		page, err := c.History(ctx, client.Query{Conv: conv, Page: wire.Since, TimeMS: max(timeMS, 1), Limit: 1})
		if err != nil || len(page.Entries) == 0 {
			return info.MsgNo, err
		}
		first := page.Entries[0]
		if first.Type == chat.Message {
			return first.MsgNo - 1, nil
		}
		return first.MsgNo, nil
	}
	old, err := sentBefore(c.Welcome().TimeMS - period.Milliseconds())
	if mayBeHidden := info.Policy != chat.AllHistory || info.HistoryFrom > 0; err != nil || mayBeHidden {
		return old, err
	}
	gone, err := sentBefore(0)
	return old - min(gone, old), err
}
