package backend

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/wire"
)

// Send sends a message from the application. Set [client.Message.ID] to make the call safe to repeat after a crash.
func (c *Client) Send(ctx context.Context, m client.Message) (chat.Ack, error) {
	return c.send(ctx, "", &m)
}

// SendAs sends a message from a user. The user's permissions and the before-send webhook apply. SendAs requires [Config.Secret].
func (c *Client) SendAs(ctx context.Context, user chat.UserID, m client.Message) (chat.Ack, error) {
	if user == "" { // the application would be the sender
		return chat.Ack{}, invalid("specify the user who sends the message")
	}
	return c.send(ctx, user, &m)
}

func (c *Client) send(ctx context.Context, user chat.UserID, m *client.Message) (chat.Ack, error) {
	if (m.Conv == "") == (m.To == "") {
		return chat.Ack{}, invalid("set exactly one of the fields Conv and To")
	}
	conv := m.Conv
	if m.To != "" {
		conv = chat.DirectID(cmp.Or(user, c.user), m.To)
	}
	reply, err := c.write(ctx, Request{Method: http.MethodPost, Path: Path(conversationsPath, conv, "messages"), User: user}, &wire.SendRequest{
		Header: wire.Header{Conv: m.Conv, ID: m.ID}, To: m.To, After: m.After, Text: m.Text, ContentType: m.ContentType,
		Target: m.Target, ThreadOnly: m.ThreadOnly, Mentions: m.Mentions, Everyone: m.Everyone,
		Attachments: m.Attachments, Forward: m.Forward, Preview: m.Preview, Data: m.Data, More: m.More,
		Buttons: m.Buttons, Click: m.Click, Poll: m.Poll, KeepUnread: m.KeepUnread,
	})
	return reply.Ack, err
}

// EditMessage changes a message that the application has sent.
func (c *Client) EditMessage(ctx context.Context, conv chat.ConvID, message chat.Seq, r client.Revision) (chat.Ack, error) {
	reply, err := c.write(ctx, Request{Method: http.MethodPatch, Path: Path(conversationsPath, conv, "messages", message)}, &wire.EditRequest{
		Header: wire.Header{Conv: conv}, Target: message,
		Text: r.Text, Mentions: r.Mentions, Preview: r.Preview, ContentType: r.ContentType, Data: r.Data, More: r.More, Buttons: r.Buttons,
	})
	return reply.Ack, err
}

// ClosePoll ends the voting in a poll that the application has sent.
func (c *Client) ClosePoll(ctx context.Context, conv chat.ConvID, poll chat.Seq) (chat.Ack, error) {
	return c.change(ctx, http.MethodPost, Path(conversationsPath, conv, "messages", poll, "close"), nil)
}

// DeleteMessage deletes any user's message for all members.
func (c *Client) DeleteMessage(ctx context.Context, conv chat.ConvID, message chat.Seq) (chat.Ack, error) {
	return c.change(ctx, http.MethodDelete, Path(conversationsPath, conv, "messages", message), nil)
}

// DeleteAllMessages deletes the messages and reactions that a user has written in a conversation so far. That happens in the background.
func (c *Client) DeleteAllMessages(ctx context.Context, conv chat.ConvID, user chat.UserID) (chat.Ack, error) {
	return c.change(ctx, http.MethodPost, Path(conversationsPath, conv, "erase"), map[string]any{"user": user})
}

// History returns one page of a conversation's history. End-to-end encrypted messages remain ciphertext.
func (c *Client) History(ctx context.Context, q client.Query) (client.Page, error) {
	r := Request{Path: historyPath(&q), Query: url.Values{"consistency": {q.Level.String()}}}
	switch q.Page {
	case wire.Before:
		r.Query.Set("before", fmt.Sprint(q.At))
	case wire.After:
		r.Query.Set("after", fmt.Sprint(q.At))
	case wire.Around:
		r.Query.Set("around", fmt.Sprint(q.At))
	case wire.Since:
		r.Query.Set("time", fmt.Sprint(q.TimeMS))
	}
	if q.Limit > 0 {
		r.Query.Set("limit", fmt.Sprint(q.Limit))
	}
	if q.MinSeq != 0 {
		r.Query.Set("min_seq", fmt.Sprint(q.MinSeq))
	}
	if q.Files {
		r.Query.Set("view", wire.ViewFiles)
	}
	p, err := c.reply(ctx, r, wire.Page)
	return client.Page{Entries: p.Entries, Head: p.Head, More: p.More, Notes: p.Notes, From: p.From, To: p.To}, err
}

func historyPath(q *client.Query) string {
	conv := Path(conversationsPath, q.Conv)
	switch {
	case q.Thread != 0:
		return Path(conv, "messages", q.Thread, "thread")
	case q.Timeline:
		return conv + "/timeline"
	case q.Answers:
		return conv + "/answers"
	case q.Pinned:
		return conv + "/pins"
	case q.Files, q.Messages:
		return conv + "/messages"
	}
	return conv + "/entries"
}
