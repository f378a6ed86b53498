package client

import (
	"context"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/sealed"
	"github.com/chatnode/chatnode/wire"
)

const opReact = "react"

// React sets the caller's emoji reaction to a message, replacing the one in [chat.Note.Own]. An empty emoji removes the caller's latest
// reaction. To let users have several reactions, use [Client.AddReaction].
func (c *Client) React(ctx context.Context, conv chat.ConvID, message chat.Seq, emoji string) (chat.Ack, error) {
	if err := checkEmoji(conv, emoji); err != nil {
		return chat.Ack{}, err
	}
	return c.actOn(ctx, conv, reactionText(message, emoji), func(text string) wire.Request {
		return &wire.ReactRequest{Header: in(conv), Target: message, Text: text}
	})
}

// AddReaction adds a reaction to a message, and keeps the caller's others. If the caller already has it, nothing changes and the
// acknowledgment has Dup set.
func (c *Client) AddReaction(ctx context.Context, conv chat.ConvID, message chat.Seq, emoji string) (chat.Ack, error) {
	return c.changeReaction(ctx, wire.ReactRequest{Header: in(conv), Target: message, Text: emoji, Action: wire.ReactAdd})
}

// RemoveReaction is the opposite of [Client.AddReaction]. A former member of an encrypted conversation must use [Client.React] instead.
func (c *Client) RemoveReaction(ctx context.Context, conv chat.ConvID, message chat.Seq, emoji string) (chat.Ack, error) {
	return c.changeReaction(ctx, wire.ReactRequest{Header: in(conv), Target: message, Text: emoji, Action: wire.ReactRemove})
}

func (c *Client) changeReaction(ctx context.Context, req wire.ReactRequest) (chat.Ack, error) {
	switch err := checkEmoji(req.Conv, req.Text); {
	case err != nil:
		return chat.Ack{}, err
	case req.Text == "":
		return chat.Ack{}, fault(opReact, chat.Invalid, "the reaction to add or remove is empty", nil)
	case !chat.IsPrivate(req.Conv):
		return c.act(ctx, &req)
	case req.Action == wire.ReactAdd:
		return c.addPrivateReaction(ctx, req)
	}
	return c.removePrivateReaction(ctx, req)
}

func checkEmoji(conv chat.ConvID, emoji string) error {
	if chat.IsPrivate(conv) && emoji != "" && spelling(emoji) == "" {
		return fault(opReact, chat.Invalid, "a reaction in an encrypted conversation must be a single emoji without a skin tone", nil)
	}
	return nil
}

func reactionText(message chat.Seq, emoji string) sealed.Text {
	return sealed.Text{Type: chat.React, Target: message, Content: sealed.Content{Text: emoji}}
}
