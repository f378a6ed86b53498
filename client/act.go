package client

import (
	"context"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/sealed"
	"github.com/chatnode/chatnode/wire"
)

// Edit replaces the text of one of the caller's messages. The message keeps its mentions.
func (c *Client) Edit(ctx context.Context, conv chat.ConvID, message chat.Seq, text string) (chat.Ack, error) {
	return c.EditMessage(ctx, conv, message, Revision{Text: text})
}

// EditWithMentions is like [Client.Edit], but also replaces the message's mentions. Use [MentionedUsers] to
// extract them from the text.
func (c *Client) EditWithMentions(ctx context.Context, conv chat.ConvID, message chat.Seq, text string, mentions []chat.UserID) (chat.Ack, error) {
	return c.EditMessage(ctx, conv, message, Revision{Text: text, Mentions: append([]chat.UserID{}, mentions...)})
}

// Revision is the new content of an edited message.
type Revision struct {
	Text     string        // the new text
	Mentions []chat.UserID // the new mentions; nil keeps the current ones

	// Preview is a link in Text for which the server should create a link preview; see [FirstLink]. If it is empty, the
	// message keeps its preview as long as Text contains that link. It is ignored in private conversations.
	Preview string

	// ContentType is the new media type of Text. If it is empty, the message keeps its current type; in a private conversation, it
	// returns to the type that it was sent with.
	ContentType string

	Data chat.Data // the new custom data; empty keeps the current data. See [Message.Data].
	More bool      // keep a streamed message unfinished; see [Message.More]

	Buttons []chat.Button // the new buttons; nil keeps the current ones, and an empty list removes them. See [Message.Buttons].
}

// EditMessage is like [Client.Edit], but can also replace the message's mentions, link preview, content type and custom data.
func (c *Client) EditMessage(ctx context.Context, conv chat.ConvID, message chat.Seq, r Revision) (chat.Ack, error) {
	t := sealed.Text{Type: chat.Edit, Target: message, Content: sealed.Content{Text: r.Text, Mentions: r.Mentions, ContentType: r.ContentType}}
	if chat.IsPrivate(conv) {
		r.Preview, r.ContentType = "", "" // the server must not learn these
	}
	if err := checkMessageData("edit", conv, r.Data); err != nil {
		return chat.Ack{}, err
	}
	if r.Buttons != nil {
		if err := checkNotPrivate("edit", conv, "buttons"); err != nil {
			return chat.Ack{}, err
		}
	}
	if r.Text == "" && chat.IsPrivate(conv) { // the server cannot check encrypted text
		return chat.Ack{}, fault("edit", chat.Invalid, "the message text is empty", nil)
	}
	return c.actOn(ctx, conv, t, func(text string) wire.Request {
		return &wire.EditRequest{
			Header: in(conv), Target: message, Text: text, Mentions: r.Mentions, Preview: r.Preview, ContentType: r.ContentType, Data: r.Data, More: r.More,
			Buttons: r.Buttons,
		}
	})
}

// Erase deletes a message for all members, so that the server no longer returns its text. Users can delete their
// own messages, and admins can also delete the messages of others.
func (c *Client) Erase(ctx context.Context, conv chat.ConvID, message chat.Seq) (chat.Ack, error) {
	return c.actOn(ctx, conv, sealed.Text{Type: chat.Redact, Target: message}, func(text string) wire.Request {
		return &wire.EraseRequest{Header: in(conv), Target: message, Text: text}
	})
}

// Pin pins a message for all members. In a group conversation or channel, the caller must be an admin.
func (c *Client) Pin(ctx context.Context, conv chat.ConvID, message chat.Seq) (chat.Ack, error) {
	return c.act(ctx, &wire.PinRequest{Header: in(conv), Target: message})
}

// Unpin removes a message from the conversation's pinned messages.
func (c *Client) Unpin(ctx context.Context, conv chat.ConvID, message chat.Seq) (chat.Ack, error) {
	return c.act(ctx, &wire.UnpinRequest{Header: in(conv), Target: message})
}

// actOn sends the request that the function `wrap` builds from the text of t. In a private conversation, it encrypts
// the text first.
func (c *Client) actOn(ctx context.Context, conv chat.ConvID, t sealed.Text, wrap func(text string) wire.Request) (chat.Ack, error) {
	if chat.IsPrivate(conv) {
		return c.actPrivate(ctx, wrap("").Type().String(), conv, t, wrap, c.act)
	}
	return c.act(ctx, wrap(t.Text))
}

func (c *Client) act(ctx context.Context, req wire.Request) (chat.Ack, error) {
	r, err := c.submit(ctx, req)
	return r.Ack, err
}
