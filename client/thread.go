package client

import (
	"context"
	"net/url"
	"strconv"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

// The methods in this file identify a thread by any message in it.

// Follow subscribes the user to notifications for new replies in the thread that contains the given message. A user
// who replies or is mentioned in a thread follows it automatically.
func (c *Client) Follow(ctx context.Context, conv chat.ConvID, message chat.Seq) error {
	_, err := c.submit(ctx, &wire.FollowRequest{Header: in(conv), Target: message})
	return err
}

// Unfollow stops the notifications for the thread that contains the given message, until the user replies or is
// mentioned there again.
func (c *Client) Unfollow(ctx context.Context, conv chat.ConvID, message chat.Seq) error {
	_, err := c.submit(ctx, &wire.UnfollowRequest{Header: in(conv), Target: message})
	return err
}

// Following returns whether the user follows the thread that contains the given message, and the user's read position
// in that thread.
func (c *Client) Following(ctx context.Context, conv chat.ConvID, message chat.Seq) (wire.ThreadState, error) {
	r, err := c.do(ctx, &wire.ThreadRequest{Header: in(conv), Target: message})
	return r.Thread, err
}

// Threads returns one page of the threads that the user follows: first those with unread replies, and then by latest reply. The cursor
// is [chat.ThreadPage.Next] of the previous page, or "". A limit of 0 uses the server's default.
func (c *Client) Threads(ctx context.Context, cursor string, limit int) (page chat.ThreadPage, err error) {
	query := url.Values{}
	if cursor != "" {
		query.Set("page", cursor)
	}
	if limit != 0 {
		query.Set("limit", strconv.Itoa(limit))
	}
	err = c.getPeople(ctx, "threads", "/v1/threads?"+query.Encode(), &page)
	for i := range page.Threads {
		if t := &page.Threads[i]; chat.IsPrivate(t.Conv) { // the server cannot read it, so any text would be forged
			t.Title, t.Root.Text, t.Latest.Text = "", "", ""
		}
	}
	return page, err
}

// MarkThread marks the thread that contains the given message as read, up to the sequence number `read`. If `message`
// is 0, it marks all threads of the conversation as read.
func (c *Client) MarkThread(ctx context.Context, conv chat.ConvID, message, read chat.Seq) error {
	_, err := c.do(ctx, &wire.MarkThreadRequest{Header: in(conv), Target: message, Read: read})
	return err
}

// SetNotify sets the user's notification preference for a conversation, and unmutes the conversation.
func (c *Client) SetNotify(ctx context.Context, conv chat.ConvID, notify chat.Notify) error {
	_, err := c.submit(ctx, &wire.SetRequest{Header: in(conv), Notify: &notify, MutedUntilMS: new(int64)})
	return err
}

// Mute suppresses all notifications from a conversation, including mentions, until the given time. The zero time
// unmutes the conversation.
func (c *Client) Mute(ctx context.Context, conv chat.ConvID, until time.Time) error {
	_, err := c.submit(ctx, &wire.SetRequest{Header: in(conv), MutedUntilMS: new(max(until.UnixMilli(), 0))})
	return err
}
