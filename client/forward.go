package client

import (
	"context"
	"iter"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/content/markdown"
	"github.com/chatnode/chatnode/wire"
)

// Save copies a message to the caller's saved messages ([chat.SavedID]).
// To forward a message to another conversation, set [Message.Forward].
func (c *Client) Save(ctx context.Context, conv chat.ConvID, message chat.Seq) (chat.Ack, error) {
	return c.Send(ctx, Message{To: c.Welcome().User, Forward: wire.Source{Conv: conv, Seq: message}})
}

// Reactors yields the users who reacted to a message with the given emoji, ordered by user ID. An empty emoji matches
// all reactions, and yields a user once for each.
func (c *Client) Reactors(ctx context.Context, conv chat.ConvID, message chat.Seq, emoji string) iter.Seq2[chat.Reactor, error] {
	return func(yield func(chat.Reactor, error) bool) {
		for place := ""; ; {
			req := &wire.ReactionsRequest{Header: in(conv), Target: message, Text: emoji, Place: place}
			if chat.IsPrivate(conv) {
				req.Text = ""
			}
			r, err := c.do(ctx, req)
			if err == nil && chat.IsPrivate(conv) {
				r.Reactors.Who, err = c.openReactors(ctx, conv, message, emoji, r.Reactors.Who)
			}
			if err != nil {
				yield(chat.Reactor{}, err)
				return
			}
			for _, who := range r.Reactors.Who {
				if !yield(who, nil) {
					return
				}
			}
			if place = r.Reactors.Before; place == "" {
				return
			}
		}
	}
}

// Preview returns the link preview that the server would generate for the given link, or the zero value if no preview
// is available. It requires the server feature "previews".
func (c *Client) Preview(ctx context.Context, link string) (chat.LinkPreview, error) {
	r, err := c.do(ctx, &wire.PreviewRequest{URL: link})
	return r.Preview, err
}

// DropPreview removes the link preview from one of the caller's messages.
func (c *Client) DropPreview(ctx context.Context, conv chat.ConvID, message chat.Seq) (chat.Ack, error) {
	return c.act(ctx, &wire.DropPreviewRequest{Header: in(conv), Target: message})
}

// FirstLink returns the first link in text that is eligible for a preview, or "" if there is none. It ignores
// links inside Markdown code. Use the result for [Message.Preview].
func FirstLink(text string) string {
	for _, span := range markdown.Parse(text) {
		if link := span.Destination(text); chat.ValidPreviewURL(link) {
			return link
		}
	}
	return ""
}

// checkCopy validates a forwarded message locally, so that the client does not send a request that the server would
// reject.
func (m *Message) checkCopy() error {
	if m.Forward == (wire.Source{}) {
		return nil
	}
	req := wire.SendRequest{
		Text: m.Text, ContentType: m.ContentType, Mentions: m.Mentions, Attachments: m.Attachments, Forward: m.Forward, Preview: m.Preview,
		Data: m.Data, More: m.More,
	}
	return req.CheckCopy()
}
