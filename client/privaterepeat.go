package client

import (
	"context"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/sealed"
	"github.com/chatnode/chatnode/wire"
)

// No two keys are alike, so the service cannot tell a repeated change of members from another under the same id. And the repeat
// may not even get there: who has given his role away cannot sign it again. So the client finds it in the log of keys.

// ownChange is a removal or a key that the user has made.
type ownChange struct {
	ack     chat.Ack      // without a root
	changes []chat.Change // of the service's list
	named   []chat.UserID // by the statement: those whom the service listed already are not among the changes
}

// noteOwn follows the entries of the log of keys that count. It is called under the lock.
func (r *room) noteOwn(e *chat.Entry) {
	if e.Sender != r.user {
		return
	}
	made := ownChange{ack: chat.Ack{Seq: e.Seq, MsgNo: e.MsgNo, TimeMS: e.TimeMS, Dup: true}}
	for _, ch := range e.Body.Changes {
		made.changes = append(made.changes, chat.Change{User: chat.UserID(clone(string(ch.User))), Role: ch.Role})
	}
	// The changes that come with a key stand right before it, in an entry without an id.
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

// changedBefore gives the answer to a change of members that the log has under its id, as far as that was read. It is the zero
// one if there is none.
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

// removedBefore is changedBefore for a removal, which must not depend on keys: where they cannot be read, the service decides.
func (c *Client) removedBefore(ctx context.Context, req *wire.MembersRequest) (chat.Ack, error) {
	if req.ID.IsZero() || c.cfg.Keys == nil {
		return chat.Ack{}, nil
	}
	if r, err := c.room(ctx, "members", req.Conv); err == nil && r.sync(ctx) == nil {
		return r.changedBefore(ctx, req.ID, req.Changes)
	}
	return chat.Ack{}, nil
}
