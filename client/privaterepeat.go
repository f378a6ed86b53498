package client

import (
	"context"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/sealed"
	"github.com/chatnode/chatnode/wire"
)

// This file makes membership changes in private conversations idempotent. The server cannot recognize a retry,
// because every attempt carries a different key. A retry may not even reach the server: a user who gave up a role no
// longer has the permission to sign the same change. The client therefore looks for the original change in the
// conversation's log.

// ownChange records a membership or key entry that this user created.
type ownChange struct {
	ack     chat.Ack      // the entry's ack, without a Merkle root
	changes []chat.Change // the changes to the server's member list
	named   []chat.UserID // users listed in the statement; `changes` omits those who were already on the server's member list
}

// noteOwn records a valid key or membership entry if this user created it. The caller must hold r.mu.
func (r *room) noteOwn(e *chat.Entry) {
	if e.Sender != r.user {
		return
	}
	made := ownChange{ack: chat.Ack{Seq: e.Seq, MsgNo: e.MsgNo, TimeMS: e.TimeMS, Dup: true}}
	for _, ch := range e.Body.Changes {
		made.changes = append(made.changes, chat.Change{User: chat.UserID(clone(string(ch.User))), Role: ch.Role})
	}
	// The membership changes that accompany a key entry are in the preceding entry, which has no client ID.
	if unnamed := r.own[chat.ClientID{}]; e.Type == chat.Key && unnamed.ack.Seq == e.Seq-1 {
		made.changes = unnamed.changes
	}
	for _, pin := range sealed.Named(e.Body.Text) {
		made.named = append(made.named, pin.User)
	}
	r.own[e.ClientID] = made
}

func (o *ownChange) is(changes []chat.Change) bool {
	for _, ch := range changes {
		listed := slices.ContainsFunc(o.changes, func(was chat.Change) bool { return was.User == ch.User })
		if !slices.Contains(o.changes, ch) && (listed || ch.Role == chat.NoRole || !slices.Contains(o.named, ch.User)) {
			return false
		}
	}
	return !slices.ContainsFunc(o.changes, func(was chat.Change) bool { return !slices.Contains(changes, was) })
}

// changedBefore returns the ack of an earlier membership change with the same ID, among the entries read so far.
// It returns the zero Ack if there is none.
func (r *room) changedBefore(ctx context.Context, id chat.ClientID, changes []chat.Change) (chat.Ack, error) {
	r.mu.Lock()
	made, found := r.own[id]
	r.mu.Unlock()
	switch {
	case !found || id.IsZero():
		return chat.Ack{}, nil
	case !made.is(changes):
		return chat.Ack{}, fault("members", chat.Conflict, "this request ID was already used for a different membership change: use a new ID", nil)
	}
	reply, err := r.c.do(ctx, &wire.ProofRequest{Header: in(r.id), FromSize: made.ack.Seq, Size: made.ack.Seq})
	if err != nil {
		return chat.Ack{}, err
	}
	made.ack.Root, made.ack.RootSize = reply.Proof.Root, made.ack.Seq
	return made.ack, nil
}

// removedBefore is like changedBefore, but for a removal. A removal must work without keys. If the log cannot be
// read, removedBefore therefore leaves deduplication to the server.
func (c *Client) removedBefore(ctx context.Context, req *wire.MembersRequest) (chat.Ack, error) {
	if req.ID.IsZero() || c.cfg.Keys == nil {
		return chat.Ack{}, nil
	}
	if r, err := c.room(ctx, "members", req.Conv); err == nil && r.sync(ctx) == nil {
		return r.changedBefore(ctx, req.ID, req.Changes)
	}
	return chat.Ack{}, nil
}
