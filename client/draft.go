package client

import (
	"context"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

// Draft is what the user is about to write in a conversation or thread, as the user's devices share it. One without a
// text and a reply is cleared.
type Draft = wire.SavedDraft

// Drafts lists the user's drafts that have changed after a version, 0 for all, the oldest change first. Cleared ones
// are among them. It needs the feature "drafts".
func (c *Client) Drafts(ctx context.Context, since uint64) (all []Draft, err error) {
	for {
		r, err := c.do(ctx, &wire.DraftsRequest{Since: since})
		if err != nil {
			return nil, err
		}
		all = append(all, r.Drafts.Drafts...)
		if !r.Drafts.More || len(r.Drafts.Drafts) == 0 {
			// The service gets no drafts of private conversations, so it would have made them up.
			return slices.DeleteFunc(all, func(d Draft) bool { return chat.IsPrivate(d.Conv) }), nil
		}
		since = all[len(all)-1].Version
	}
}

// SaveDraft replaces the draft whose version is d.Version, 0 for a new one, and returns it with its new version. If
// another device has changed the draft meanwhile, the error has the code [chat.Conflict].
func (c *Client) SaveDraft(ctx context.Context, d Draft) (Draft, error) {
	if chat.IsPrivate(d.Conv) {
		return Draft{}, fault("draft", chat.Forbidden, "drafts of private conversations cannot be saved on the server: store them on the device", nil)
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
