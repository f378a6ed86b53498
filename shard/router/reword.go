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

// A request that is made again may be written otherwise and mean the same: with a
// default spelled out, or a set of members in another order. The log compares what
// it has byte by byte, and what it has may come from any version. So a command is
// proposed as it was given, always, and only where the log answers that its id
// stands for something else, once more in the words that the log may have.

// The search for the entry that a change of members made.
const (
	rewordPages = 5 // from the newest entry on
	rewordsMax  = 4 // searches at once
)

// plainText is what a message without a content type has.
const plainText = "text/plain"

// retryEquivalent answers a command that was refused with res, for which there may be other
// words.
func (r *Router) retryEquivalent(p *taken) {
	p.cmd = conv.Unwrap(p.cmd) // other words can only find an entry that is there already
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

// rewordMessage gives the message with its content type written the other way, nil
// where there is none.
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

// rewordMembers looks for the entry that names the same members in another order.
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
		// The creator stands before the others, whether the command names him or not.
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

// find reads pages, each before the last, until one has the entry.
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

// sameChanges reports whether two lists say the same in some order. The log has
// taken one of them, so no user is in it twice.
func sameChanges(a, b []chat.Change) bool {
	return len(a) == len(b) && !slices.ContainsFunc(a, func(c chat.Change) bool { return !slices.Contains(b, c) }) &&
		!slices.ContainsFunc(b, func(c chat.Change) bool { return !slices.Contains(a, c) })
}

// taken is a command and the log's answer that its id, or its conversation, is
// taken.
type taken struct {
	to       target
	cmd      []byte
	deadline time.Time
	res      fsm.Result
	done     func(fsm.Result, error)
}

// background runs f unless the router closes, which waits for it.
func (r *Router) background(f func()) bool {
	r.workMu.Lock()
	defer r.workMu.Unlock()
	if r.closing.Load() {
		return false
	}
	r.work.Go(f)
	return true
}
