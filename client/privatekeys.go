package client

import (
	"context"
	"errors"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/sealed"
	"github.com/chatnode/chatnode/wire"
)

// refresh fetches the conversation's key and membership entries. It also fetches the key logs (the signed records of
// devices and keys) of the conversation's members and of the users in `others`.
func (r *room) refresh(ctx context.Context, others ...chat.UserID) error {
	began := time.Now()
	if err := r.sync(ctx); err != nil {
		return err
	}
	r.mu.Lock()
	users := slices.Concat(usersOf(r.keys.Members()), others, []chat.UserID{r.user})
	r.mu.Unlock()
	if err := r.readUsers(ctx, users...); err != nil {
		return err
	}
	return r.locked(func() error { r.fresh = began; return nil })
}

func usersOf(changes []chat.Change) (users []chat.UserID) {
	for _, ch := range changes {
		users = append(users, ch.User)
	}
	return users
}

// dueLocked reports whether this device must create a new conversation key before it sends a message. It returns an
// error if the device may neither send nor create keys.
func (r *room) dueLocked(op string, nowMS int64) (sealed.Need, error) {
	if r.device == nil {
		return 0, lockedError(op)
	}
	own := r.log(r.user)
	r.keys.Unlock(own)
	if r.keys.MustConfirm(r.device, r.log) != "" {
		return 0, fault(op, chat.Forbidden, "this device has no access to the conversation yet", ErrUnconfirmed)
	}
	switch err := r.keys.MayWrite(r.device, own); {
	case err == nil:
		return r.keys.Due(r.log, r.through, nowMS), nil
	case r.keys.Number() == 0 && !chat.IsPrivateGroup(r.id): // the peer's first statement was invalid, so create a new first key
		return sealed.Closed, nil
	case slices.Contains(r.keys.Ghosts(), r.user):
		return 0, refusedBy(op, sealed.ErrDevice)
	default:
		return 0, refusedBy(op, err)
	}
}

// writable returns the conversation's state once this device can send with its latest key. It creates a new key
// if one is due.
func (c *Client) writable(ctx context.Context, op string, conv chat.ConvID, stale bool) (*room, error) {
	r, err := c.room(ctx, op, conv)
	if err != nil {
		return nil, err
	}
	for range racesMax {
		r.mu.Lock()
		stale = stale || time.Since(r.fresh) > refreshAfter
		r.mu.Unlock()
		if stale {
			if err := r.refresh(ctx); err != nil {
				return nil, err
			}
		}
		var p sealed.Proposal
		need, nowMS := sealed.NoNeed, c.nowMS()
		err = r.locked(func() (err error) {
			if need, err = r.dueLocked(op, nowMS); err == nil && need != sealed.NoNeed && stale {
				p, err = r.keys.NextKey(r.device, r.log, sealed.Plan{})
			}
			return refusedBy(op, err)
		})
		switch {
		case err == nil && need == sealed.NoNeed:
			return r, nil
		case !stale: // refresh the logs before failing or creating a key
		case err != nil:
			return nil, err
		default:
			if _, err := c.submit(ctx, keyRequest(conv, p)); err != nil && chat.CodeOf(err) != chat.StaleKey {
				return nil, err
			}
		}
		stale = true
	}
	return nil, errRaces(op)
}

func errRaces(op string) error {
	return fault(op, chat.Busy, "the members or devices of this conversation kept changing during the request: try again", nil)
}

// mendLocked creates a new key in the background if a member cannot decrypt the current keys. If this device is
// affected, mendLocked starts immediately. Otherwise it waits for a random time, because many members may notice the
// problem and only one needs to act.
func (r *room) mendLocked(nowMS int64) {
	need, err := r.dueLocked(opKeys, nowMS)
	if err != nil || r.mending || need != sealed.Unopened && need != sealed.Unreached {
		return
	}
	r.mending = nil == r.c.background(func(ctx context.Context) {
		if need == sealed.Unreached {
			mono.Sleep(ctx, rand.N(r.c.cfg.BackoffMax))
		}
		if _, err := r.c.writable(ctx, opKeys, r.id, true); err != nil && ctx.Err() == nil {
			r.c.log.Warn("failed to replace a conversation key that some members cannot decrypt", "conv", r.id, "err", err)
		}
		r.mu.Lock()
		defer r.mu.Unlock()
		r.mending = false
	})
}

// rekey creates a new conversation key and applies the changes in `plan`.
func (c *Client) rekey(ctx context.Context, op string, conv chat.ConvID, id chat.ClientID, plan sealed.Plan) (chat.Ack, error) {
	r, err := c.room(ctx, op, conv)
	if err != nil {
		return chat.Ack{}, err
	}
	clashed := false
	for range racesMax {
		if err := r.refresh(ctx, append(usersOf(plan.Changes), plan.LetIn...)...); err != nil {
			return chat.Ack{}, err
		}
		if ack, err := r.changedBefore(ctx, id, plan.Changes); err != nil || ack.Dup {
			return ack, err
		}
		var p sealed.Proposal
		last := false
		err := r.locked(func() (err error) {
			_, err = r.dueLocked(op, 0)
			if confirms := errors.Is(err, ErrUnconfirmed) && slices.Contains(plan.LetIn, r.keys.MustConfirm(r.device, r.log)); err != nil && !confirms {
				return err
			}
			p, err = r.propose(op, r.keys, plan)
			if last = !r.keys.CutsHistory(r.user, plan); err == nil && !last {
				p, err = r.propose(op, r.keys, sealed.Plan{})
			}
			return err
		})
		if err != nil {
			return chat.Ack{}, err
		}
		req := keyRequest(conv, p)
		if last {
			req.ID = id
		}
		switch ack, err := c.act(ctx, req); {
		case err == nil && last:
			return ack, r.syncAndConfirm(ctx, op, func() bool { return r.keys.State(p.Number) == p.State })
		case chat.CodeOf(err) == chat.Conflict && !clashed: // another process may just have made this change with the same ID
			clashed = true
		case err != nil && chat.CodeOf(err) != chat.StaleKey:
			return ack, err
		}
	}
	return chat.Ack{}, errRaces(op)
}

// syncAndConfirm fetches the conversation's latest statements, and then checks that they contain a change that the server has acknowledged.
func (r *room) syncAndConfirm(ctx context.Context, op string, done func() bool) error {
	if err := r.sync(ctx); err != nil {
		return err
	}
	return r.confirm(op, done)
}

// propose creates the signed statement that introduces a conversation's next encryption key. The caller must hold k.mu.
func (k *keyring) propose(op string, keys *sealed.Conv, plan sealed.Plan) (sealed.Proposal, error) {
	if k.device == nil {
		return sealed.Proposal{}, lockedError(op)
	}
	members := usersOf(keys.Members())
	for _, ch := range plan.Changes {
		if ch.Role != chat.NoRole && !slices.Contains(members, ch.User) && k.log(ch.User).Denied() {
			return sealed.Proposal{}, fault(op, chat.Forbidden,
				"cannot add "+string(ch.User)+": their keys were reset, and one of their earlier devices disputes the reset", nil)
		}
	}
	p, err := keys.NextKey(k.device, k.log, plan)
	return p, refusedBy(op, err)
}

// createPrivate implements [Client.Create] for a private conversation, and creates its first key.
func (c *Client) createPrivate(ctx context.Context, n Conversation) (Created, error) {
	const op = "create"
	r, err := c.room(ctx, op, n.Conv)
	if err != nil {
		return Created{}, err
	}
	req := n.request()
	plan := sealed.Plan{Changes: n.Members, Title: chat.CleanName(n.Title), Policy: n.Policy}
	if peer := chat.DirectPeer(n.Conv, r.user); peer != "" {
		req.Kind, req.To, plan = chat.Direct, peer, sealed.Plan{Changes: []chat.Change{{User: peer, Role: chat.Writer}}}
	} else if !chat.IsPrivateGroup(n.Conv) || n.Kind != chat.Group {
		return Created{}, fault(op, chat.Invalid, "an encrypted conversation must be a group conversation, or a direct conversation that includes you", nil)
	}
	if len(n.Members) > chat.MembersPerCommand {
		return Created{}, checkRequest(op, req)
	}
	if err := r.readUsers(ctx, append(usersOf(plan.Changes), r.user)...); err != nil {
		return Created{}, err
	}
	err = r.locked(func() error {
		p, err := r.propose(op, sealed.NewConv(n.Conv), plan)
		req.Text, req.Boxes = p.Text, p.Boxes
		return err
	})
	if err != nil {
		return Created{}, err
	}
	reply, err := c.submit(ctx, req)
	if code := chat.CodeOf(err); code == chat.Conflict || code == chat.Exists {
		reply.Ack, err = c.createdBefore(ctx, req, err)
	}
	if err != nil {
		return Created{}, err
	}
	// Verify who created the conversation. Otherwise a malicious server could substitute its own group with additional
	// members.
	own := func() bool { return req.Kind == chat.Direct || r.keys.Founder() == r.user }
	return Created{Conv: n.Conv, Ack: reply.Ack}, r.syncAndConfirm(ctx, op, own)
}

// createdBefore distinguishes a retry of a create request from a real ID conflict. The server cannot tell them apart,
// because each attempt carries a different key.
func (c *Client) createdBefore(ctx context.Context, req *wire.CreateRequest, refusal error) (chat.Ack, error) {
	page, err := c.history(ctx, Query{Conv: req.Conv, Page: wire.After, Limit: 1})
	if err != nil || len(page.Entries) == 0 {
		return chat.Ack{}, refusal
	}
	first := &page.Entries[0]
	if req.Kind != chat.Direct && (first.Seq != 1 || first.ClientID != req.ID) {
		return chat.Ack{}, refusal
	}
	return chat.Ack{Seq: 1, TimeMS: first.TimeMS, Root: chat.LeafHash(first), RootSize: 1, Dup: true}, nil
}

// changePrivate implements [Client.ChangeMembersWithID] for a private conversation.
func (c *Client) changePrivate(ctx context.Context, req *wire.MembersRequest) (chat.Ack, error) {
	const op = "members"
	if err := checkRequest(op, &wire.MembersRequest{Header: wire.Header{Conv: req.Conv, ID: NewID()}, Changes: req.Changes}); err != nil {
		return chat.Ack{}, err
	}
	if slices.ContainsFunc(req.Changes, func(ch chat.Change) bool { return ch.Role != chat.NoRole }) {
		return c.rekey(ctx, op, req.Conv, req.ID, sealed.Plan{Changes: req.Changes})
	}
	ack, err := c.removedBefore(ctx, req)
	repeat := ack.Dup // a retry: the first call may not have rotated the key, and the user may have rejoined
	if err == nil && !repeat {
		// The removal request itself carries no new conversation key. A member therefore cannot block the removal by
		// repeatedly creating new keys, and an unapproved device can still leave.
		ack, err = c.act(ctx, req)
	}
	gone := usersOf(req.Changes)
	if err != nil || c.cfg.Keys == nil || slices.Contains(gone, c.Welcome().User) {
		return ack, err
	}
	// Rotate the conversation key. Until the key is rotated, only the server keeps the removed member from reading new
	// messages.
	r, err := c.writable(ctx, op, req.Conv, true)
	switch {
	case chat.CodeOf(err) == chat.Forbidden: // the next member who sends a message rotates the key
		return ack, nil
	case err != nil || repeat:
		return ack, err
	}
	return ack, r.confirm(op, func() bool {
		return !slices.ContainsFunc(r.keys.Members(), func(m chat.Change) bool { return slices.Contains(gone, m.User) })
	})
}

// LetIn readmits a user to a private conversation by giving that user the conversation's keys. The user must be in
// [Privacy.Ghosts] (added without a member's signature) or [Privacy.Anew] (reset their keys). Have the caller confirm
// the person's identity first, because a malicious server can put anyone in those lists.
//
// If both users of a direct conversation have reset their keys, each of them must call LetIn for the other; see [Privacy.Confirm].
func (c *Client) LetIn(ctx context.Context, conv chat.ConvID, user chat.UserID) (chat.Ack, error) {
	return c.rekey(ctx, opPair, conv, chat.ClientID{}, sealed.Plan{LetIn: []chat.UserID{user}})
}

// Privacy describes who can read a private conversation according to the statements that its members signed. It also
// shows where the server's member list differs from those statements.
type Privacy struct {
	Title   string        // the signed title
	Members []chat.Change // the signed member list, in the order of joining

	Ghosts  []chat.UserID // users who are on the server's member list although no member added them; they cannot decrypt anything
	Anew    []chat.UserID // members who reset their keys; they cannot decrypt new messages until readmitted
	Denied  []chat.UserID // the users in Anew whose key reset is disputed by one of their earlier devices
	Differs []chat.UserID // users found to have seen a different history than this device

	Outside bool // this device cannot decrypt new messages until a member readmits the user

	// Confirm is set if both users of a direct conversation have reset their keys. It is the other user, whom this user must readmit with
	// [Client.LetIn] before sending. In a user's conversation with themselves, it is that user.
	Confirm chat.UserID
}

// Privacy fetches the latest signed records of members and devices, and reports who can read a private conversation.
func (c *Client) Privacy(ctx context.Context, conv chat.ConvID) (p Privacy, err error) {
	const op = "privacy"
	if !chat.IsPrivate(conv) {
		return p, fault(op, chat.Invalid, "this conversation is not private (end-to-end encrypted)", nil)
	}
	r, err := c.room(ctx, op, conv)
	if err != nil {
		return p, err
	}
	if err := r.refresh(ctx); err != nil {
		return p, err
	}
	err = r.locked(func() error {
		p = Privacy{Title: r.keys.Title(), Members: r.keys.Members(), Ghosts: r.keys.Ghosts(), Differs: slices.Sorted(maps.Keys(r.differs))}
		if r.device != nil {
			p.Confirm = r.keys.MustConfirm(r.device, r.log)
		}
		for _, m := range p.Members {
			if l := r.log(m.User); r.keys.StartedAnew(l) || m.User == p.Confirm {
				p.Anew = append(p.Anew, m.User)
				if l.Denied() {
					p.Denied = append(p.Denied, m.User)
				}
			}
		}
		p.Outside = r.device != nil && !r.keys.Reaches(r.device, r.log(r.user))
		return nil
	})
	return p, err
}

// signedTitle returns a private conversation's title as signed by its admins.
func (c *Client) signedTitle(ctx context.Context, conv chat.ConvID) (title string, err error) {
	r, err := c.room(ctx, "info", conv)
	if err != nil {
		return "", err
	}
	if err := r.sync(ctx); err != nil {
		return "", err
	}
	err = r.locked(func() error { title = r.keys.Title(); return nil })
	return title, err
}
