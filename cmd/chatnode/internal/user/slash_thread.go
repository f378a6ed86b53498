package user

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/ops/units"
)

// thread runs /thread: it lists a message's thread and marks the thread as read.
func (c *slashCommands) thread(ctx context.Context, conv chat.ConvID, rest string) (string, error) {
	seq, _, err := c.message(ctx, conv, strings.TrimSpace(rest), false)
	if err != nil {
		return "", err
	}
	info, err := c.c.Info(ctx, conv) // read the head first, so that the list covers everything marked as read
	if err != nil {
		return "", err
	}
	said, err := c.list(ctx, client.Query{Conv: conv, Thread: seq})
	if err == nil {
		_ = c.c.MarkThread(ctx, conv, seq, info.Head) // fails for a non-member, who has no read position
	}
	return said, err
}

// threads runs /threads: it lists the latest reply of each followed thread on the first page.
func (c *slashCommands) threads(ctx context.Context) (string, error) {
	page, err := c.c.Threads(ctx, "", 0)
	if err != nil {
		return "", err
	}
	var lines []string
	for _, t := range page.Threads {
		text, _, _ := strings.Cut(t.Latest.Text, "\n")
		line := fmt.Sprintf("%s #%d %s: %s", t.Conv, t.Latest.Seq, t.Latest.Sender, text)
		if t.Unread {
			line = "(unread) " + line
		}
		lines = append(lines, line)
	}
	if page.Partial {
		lines = append(lines, "some threads may be missing; try again later")
	}
	return cmp.Or(joinLines(lines), "you follow no threads with replies"), nil
}

// follow runs /follow if the argument `on` is true, and /unfollow otherwise.
func (c *slashCommands) follow(ctx context.Context, conv chat.ConvID, rest string, on bool) (string, error) {
	seq, _, err := c.message(ctx, conv, strings.TrimSpace(rest), false)
	if err != nil {
		return "", err
	}
	if on {
		return "you will be notified of new replies in that thread", c.c.Follow(ctx, conv, seq)
	}
	return "you no longer follow that thread; you will follow it again if you reply or are mentioned in it", c.c.Unfollow(ctx, conv, seq)
}

// notify runs /notify: it sets the notification level or mutes the conversation temporarily.
func (c *slashCommands) notify(ctx context.Context, conv chat.ConvID, word string) (string, error) {
	if notify, ok := chat.ParseNotify(word); ok {
		return "notifications for this conversation: " + word, c.c.SetNotify(ctx, conv, notify)
	}
	span, err := units.ParseDuration(word)
	if err != nil || span <= 0 {
		return "", errors.New("/notify requires one of these arguments: all, mentions, none, default, or a mute duration such as 1h or 2d")
	}
	until := time.Now().Add(span)
	return "muted until " + until.Format("Mon 2 Jan 15:04"), c.c.Mute(ctx, conv, until)
}
