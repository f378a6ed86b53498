package client

import (
	"context"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/sealed"
	"github.com/chatnode/chatnode/wire"
)

// Edit gives a message of the caller a new text. Its mentions stay.
func (c *Client) Edit(ctx context.Context, conv chat.ConvID, message chat.Seq, text string) (chat.Ack, error) {
	return c.edit(ctx, conv, message, text, nil)
}

// EditWithMentions is [Client.Edit] that also replaces the mentions of the message, from level 3 on. See [MentionedUsers].
func (c *Client) EditWithMentions(ctx context.Context, conv chat.ConvID, message chat.Seq, text string, mentions []chat.UserID) (chat.Ack, error) {
	return c.edit(ctx, conv, message, text, append([]chat.UserID{}, mentions...)) // nil would keep the old ones
}

func (c *Client) edit(ctx context.Context, conv chat.ConvID, message chat.Seq, text string, mentions []chat.UserID) (chat.Ack, error) {
	t := sealed.Text{Type: chat.Edit, Target: message, Content: sealed.Content{Text: text, Mentions: mentions}}
	if text == "" && chat.IsPrivate(conv) { // the service cannot see that
		return chat.Ack{}, fault("edit", chat.Invalid, "the message text is empty", nil)
	}
	return c.actOn(ctx, conv, t, func(text string) wire.Request {
		return &wire.EditRequest{Header: in(conv), Target: message, Text: text, Mentions: mentions}
	})
}

// Erase deletes a message: its text is in no answer any more. Admins delete those of others,
// too.
func (c *Client) Erase(ctx context.Context, conv chat.ConvID, message chat.Seq) (chat.Ack, error) {
	return c.actOn(ctx, conv, sealed.Text{Type: chat.Redact, Target: message}, func(text string) wire.Request {
		return &wire.EraseRequest{Header: in(conv), Target: message, Text: text}
	})
}

// React sets the caller's reaction to a message, an emoji, in place of an earlier one; ""
// takes that back.
func (c *Client) React(ctx context.Context, conv chat.ConvID, message chat.Seq, emoji string) (chat.Ack, error) {
	if chat.IsPrivate(conv) && emoji != "" && spelling(emoji) == "" {
		return chat.Ack{}, fault("react", chat.Invalid, "a reaction in a private conversation must be a single emoji without a skin tone", nil)
	}
	return c.actOn(ctx, conv, sealed.Text{Type: chat.React, Target: message, Content: sealed.Content{Text: emoji}}, func(text string) wire.Request {
		return &wire.ReactRequest{Header: in(conv), Target: message, Text: text}
	})
}

// Pin pins a message for all members, which takes an admin of a group or channel.
func (c *Client) Pin(ctx context.Context, conv chat.ConvID, message chat.Seq) (chat.Ack, error) {
	return c.act(ctx, &wire.PinRequest{Header: in(conv), Target: message})
}

// Unpin takes the pin of a message away.
func (c *Client) Unpin(ctx context.Context, conv chat.ConvID, message chat.Seq) (chat.Ack, error) {
	return c.act(ctx, &wire.UnpinRequest{Header: in(conv), Target: message})
}

// actOn sends the request that wrap makes of a text: of the sealed one in a private conversation.
func (c *Client) actOn(ctx context.Context, conv chat.ConvID, t sealed.Text, wrap func(text string) wire.Request) (chat.Ack, error) {
	if chat.IsPrivate(conv) {
		return c.actPrivate(ctx, wrap("").Type().String(), conv, t, wrap)
	}
	return c.act(ctx, wrap(t.Text))
}

func (c *Client) act(ctx context.Context, req wire.Request) (chat.Ack, error) {
	r, err := c.submit(ctx, req)
	return r.Ack, err
}
