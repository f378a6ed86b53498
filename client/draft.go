package client

import (
	"context"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

// Draft is an unsent message in a conversation or thread, synchronized between the user's devices. A draft with
// no text and no reply target has been cleared.
type Draft = wire.SavedDraft

// Drafts returns the user's drafts that changed after the version `since`, oldest change first. Pass 0 to get all
// drafts. The result includes cleared drafts.
func (c *Client) Drafts(ctx context.Context, since uint64) (all []Draft, err error) {
	for {
		r, err := c.do(ctx, &wire.DraftsRequest{Since: since})
		if err != nil {
			return nil, err
		}
		all = append(all, r.Drafts.Drafts...)
		if !r.Drafts.More || len(r.Drafts.Drafts) == 0 {
			// Drafts of private conversations are never sent to the server, so any that it returns are forged.
			return slices.DeleteFunc(all, func(d Draft) bool { return chat.IsPrivate(d.Conv) }), nil
		}
		since = all[len(all)-1].Version
	}
}

// SaveDraft stores a draft and returns it with its new version. d.Version must be the version of the draft being
// replaced, or 0 for a new draft. If another device has changed the draft since then, the error has the code
// [chat.Conflict].
func (c *Client) SaveDraft(ctx context.Context, d Draft) (Draft, error) {
	if chat.IsPrivate(d.Conv) {
		return Draft{}, fault("draft", chat.Forbidden, "drafts of encrypted conversations cannot be saved on the server: store them on the device", nil)
	}
	r, err := c.do(ctx, &wire.DraftRequest{Header: in(d.Conv), Thread: d.Thread, Text: d.Text, Reply: d.Reply, Base: d.Version})
	if err != nil {
		return Draft{}, err
	}
	if len(r.Drafts.Drafts) != 1 {
		return Draft{}, fault("draft", chat.Internal, "the server's response does not contain the saved draft", nil)
	}
	return r.Drafts.Drafts[0], nil
}
