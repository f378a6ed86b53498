package main

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

// thread lists the thread of a message, which the user has then read.
func (c *commands) thread(ctx context.Context, conv chat.ConvID, rest string) (string, error) {
	seq, _, err := c.message(ctx, conv, strings.TrimSpace(rest), false)
	if err != nil {
		return "", err
	}
	if !hasFeature(c.c, "notify") {
		return c.list(ctx, client.Query{Conv: conv, Thread: seq})
	}
	info, err := c.c.Info(ctx, conv) // first, so that the list has all up to its head
	if err != nil {
		return "", err
	}
	said, err := c.list(ctx, client.Query{Conv: conv, Thread: seq})
	if err == nil {
		_ = c.c.MarkThread(ctx, conv, seq, info.Head) // a reader who is no member has no mark
	}
	return said, err
}

// follow follows the thread of a message, or ends that.
func (c *commands) follow(ctx context.Context, conv chat.ConvID, rest string, on bool) (string, error) {
	seq, _, err := c.message(ctx, conv, strings.TrimSpace(rest), false)
	if err != nil {
		return "", err
	}
	if on {
		return "you will be notified of new replies in that thread", c.c.Follow(ctx, conv, seq)
	}
	return "you no longer follow that thread; you will follow it again if you reply or are mentioned in it", c.c.Unfollow(ctx, conv, seq)
}

// notify chooses what notifies the user, or mutes the conversation for a time.
func (c *commands) notify(ctx context.Context, conv chat.ConvID, word string) (string, error) {
	if notify, ok := chat.ParseNotify(word); ok {
		return "notifications for this conversation: " + word, c.c.SetNotify(ctx, conv, notify)
	}
	span, err := time.ParseDuration(word)
	if err != nil || span <= 0 {
		return "", errors.New("/notify requires all, mentions, none, default, or a mute duration such as 1h")
	}
	until := time.Now().Add(span)
	return "muted until " + until.Format("Mon 15:04"), c.c.Mute(ctx, conv, until)
}
