package router

import (
	"context"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
)

// A retried request may be encoded differently from the original and still mean the same, for example with an explicit
// default value or with members in a different order. The state machine compares a retry with the stored entry byte for
// byte, and that entry may have been written by any version. The router therefore always proposes a command unchanged
// first. Only if the state machine reports that the client ID was used for a different request does the router retry
// once with an equivalent encoding.

// Limits for searching a conversation's history for the entry of an earlier membership change.
const (
	rewordPages = 5 // history pages to read, starting from the latest entry
	rewordsMax  = 4 // concurrent searches
)

// plainText is the default content type of a message.
const plainText = "text/plain"

// retryEquivalent retries a rejected command in an equivalent encoding, if there is one. Otherwise it completes the
// proposal with the original rejection.
func (r *Router) retryEquivalent(p *taken) {
	p.cmd = conv.Unwrap(p.cmd) // the retry only needs to match an existing entry, so the wrapper is unnecessary
	tag, _, err := fsm.Split(p.cmd)
	switch {
	case err != nil:
	case (tag == fsm.TagAppend || tag == fsm.TagPost) && p.res.Code == chat.Conflict:
		if cmd := rewordMessage(p.cmd); cmd != nil {
			r.enqueue(p.to, cmd, p.deadline, p.done, true)
			return
		}
	case tag == fsm.TagCreate || tag == fsm.TagChangeMembers:
		if r.background(func() { r.rewordMembers(p) }) {
			return
		}
	}
	p.done(p.res, nil)
}

// rewordMessage returns the message command with its content type switched between empty and the explicit default. It
// returns nil for any other content type.
func rewordMessage(cmd []byte) []byte {
	c, err := conv.Decode(cmd)
	a, ok := c.(conv.Append)
	if err != nil || !ok {
		return nil
	}
	switch a.ContentType {
	case "":
		a.ContentType = plainText
	case plainText:
		a.ContentType = ""
	default:
		return nil
	}
	return fsm.Encode(nil, a)
}

// rewordMembers handles a retried command that was rejected because it differs from the original. It searches the
// conversation for an entry that lists the same members in a different order, and proposes the command again with the
// members in that order.
func (r *Router) rewordMembers(p *taken) {
	ctx, cancel := context.WithDeadline(r.life, p.deadline)
	defer cancel()
	if cmd := r.inItsOrder(ctx, p.cmd); cmd != nil {
		r.enqueue(p.to, cmd, p.deadline, p.done, true)
		return
	}
	p.done(p.res, nil)
}

func (r *Router) inItsOrder(ctx context.Context, cmd []byte) []byte {
	c, err := conv.Decode(cmd)
	if err != nil {
		return nil
	}
	switch c := c.(type) {
	case conv.Create:
		// The stored entry that created the conversation lists the creator first, whether or not the command includes
		// the creator.
		others := slices.DeleteFunc(slices.Clone(c.Members), func(m chat.Change) bool { return m.User == c.Creator })
		if len(others) < 2 {
			return nil
		}
		e := r.find(ctx, reads.Query{Conv: c.Conv, All: true, Mode: reads.After, Limit: 1}, func(e *chat.Entry) bool { return e.Seq == 1 })
		if e != nil && len(e.Body.Changes) > 0 && sameChanges(others, e.Body.Changes[1:]) {
			c.Members = e.Body.Changes[1:]
			return fsm.Encode(nil, c)
		}
	case conv.ChangeMembers:
		if len(c.Changes) < 2 {
			return nil
		}
		e := r.find(ctx, reads.Query{Conv: c.Conv, All: true}, func(e *chat.Entry) bool { return e.ClientID == c.ClientID && e.Sender == c.Actor })
		if e != nil && sameChanges(c.Changes, e.Body.Changes) {
			c.Changes = e.Body.Changes
			return fsm.Encode(nil, c)
		}
	}
	return nil
}

// find pages backward through a conversation's history until it finds a matching entry. It returns nil if there is none
// within rewordPages pages.
func (r *Router) find(ctx context.Context, q reads.Query, is func(*chat.Entry) bool) *chat.Entry {
	select {
	case r.rewords <- struct{}{}:
		defer func() { <-r.rewords }()
	case <-ctx.Done():
		return nil
	}
	for range rewordPages {
		page, err := Ask(ctx, r, q)
		if err != nil || len(page.Entries) == 0 {
			return nil
		}
		if i := slices.IndexFunc(page.Entries, func(e chat.Entry) bool { return is(&e) }); i >= 0 {
			return &page.Entries[i]
		}
		first := page.Entries[0].Seq
		if first == 1 || q.Mode == reads.After {
			return nil
		}
		q.Mode, q.Seq = reads.Before, first
	}
	return nil
}

// sameChanges reports whether two lists contain the same changes in any order. One of the lists comes from a stored
// entry, so it has no duplicate users.
func sameChanges(a, b []chat.Change) bool {
	return len(a) == len(b) && !slices.ContainsFunc(a, func(c chat.Change) bool { return !slices.Contains(b, c) }) &&
		!slices.ContainsFunc(b, func(c chat.Change) bool { return !slices.Contains(a, c) })
}

// taken holds a rejected command and its rejection. The command was rejected because its client ID or conversation ID
// is already in use.
type taken struct {
	to       target
	cmd      []byte
	deadline time.Time
	res      fsm.Result
	done     func(fsm.Result, error)
}

// background runs f in a new goroutine. The router waits for that goroutine when it closes. It returns false without
// running f if the router is already closing.
func (r *Router) background(f func()) bool {
	r.workMu.Lock()
	defer r.workMu.Unlock()
	if r.closing.Load() {
		return false
	}
	r.work.Go(f)
	return true
}
