package writes

import (
	"context"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/shard/router"
)

// A retried request may be encoded differently from the original and still mean the same, for example with an explicit
// default value or with members in a different order. The state machine compares a retry with the stored entry byte for
// byte, and that entry may have been written by any version. The router therefore always proposes a command unchanged
// first. Only if the state machine reports that the client ID was used for a different request does the router retry
// once with an equivalent encoding.

// Limits for searching a conversation's history for the entry of an earlier membership change.
const (
	searchPagesMax = 5 // history pages to read, starting from the latest entry
	searchesMax    = 4 // concurrent searches
)

// plainText is the default content type of a message.
const plainText = "text/plain"

// Equivalents finds equivalent encodings of retried commands. It is safe for concurrent use.
type Equivalents struct {
	searches chan struct{} // one element per running search
}

// NewEquivalents returns an Equivalents. A node needs one, for its router.
func NewEquivalents() *Equivalents { return &Equivalents{searches: make(chan struct{}, searchesMax)} }

// Of implements the function Equivalent of [router.Deps].
func (q *Equivalents) Of(encoded []byte) router.Rewrite {
	cmd, err := conv.Decode(conv.Unwrap(encoded)) // the retry only needs to match an existing entry, so the wrapper is unnecessary
	if err != nil {
		return nil
	}
	switch c := cmd.(type) {
	case conv.Append:
		other, ok := map[string]string{"": plainText, plainText: ""}[c.ContentType]
		if !ok {
			return nil
		}
		c.ContentType = other
		return func(context.Context, router.Reader) []byte { return fsm.Encode(nil, c) }
	case conv.Create:
		return q.inCreationOrder(&c, &c)
	case conv.CreateWithPermissions:
		return q.inCreationOrder(&c.Create, &c)
	case conv.ChangeMembers:
		return q.inChangeOrder(c)
	}
	return nil
}

// inCreationOrder lists the members of c in the order of the conversation's first entry, and then encodes cmd, which contains c.
func (q *Equivalents) inCreationOrder(c *conv.Create, cmd fsm.Command) router.Rewrite {
	// The stored entry lists the creator first, whether or not the command includes the creator.
	others := slices.DeleteFunc(slices.Clone(c.Members), func(m chat.Change) bool { return m.User == c.Creator })
	if len(others) < 2 {
		return nil
	}
	return func(ctx context.Context, r router.Reader) []byte {
		e := q.find(ctx, r, reads.Query{Conv: c.Conv, All: true, Mode: reads.After, Limit: 1}, func(e *chat.Entry) bool { return e.Seq == 1 })
		if e == nil || len(e.Body.Changes) == 0 || !sameChanges(others, e.Body.Changes[1:]) {
			return nil
		}
		c.Members = e.Body.Changes[1:]
		return fsm.Encode(nil, cmd)
	}
}

// inChangeOrder lists the changes of c in the order of the entry that its first attempt appended.
func (q *Equivalents) inChangeOrder(c conv.ChangeMembers) router.Rewrite {
	if len(c.Changes) < 2 {
		return nil
	}
	return func(ctx context.Context, r router.Reader) []byte {
		e := q.find(ctx, r, reads.Query{Conv: c.Conv, All: true}, func(e *chat.Entry) bool { return e.ClientID == c.ClientID && e.Sender == c.Actor })
		if e == nil || !sameChanges(c.Changes, e.Body.Changes) {
			return nil
		}
		c.Changes = e.Body.Changes
		return fsm.Encode(nil, c)
	}
}

// find pages backward through a conversation's history until it finds a matching entry. It returns nil if there is none
// within searchPagesMax pages.
func (q *Equivalents) find(ctx context.Context, r router.Reader, query reads.Query, matches func(*chat.Entry) bool) *chat.Entry {
	select {
	case q.searches <- struct{}{}:
		defer func() { <-q.searches }()
	case <-ctx.Done():
		return nil
	}
	for range searchPagesMax {
		page, err := router.Ask(ctx, r, query)
		if err != nil || len(page.Entries) == 0 {
			return nil
		}
		if i := slices.IndexFunc(page.Entries, func(e chat.Entry) bool { return matches(&e) }); i >= 0 {
			return &page.Entries[i]
		}
		first := page.Entries[0].Seq
		if first == 1 || query.Mode == reads.After {
			return nil
		}
		query.Mode, query.Seq = reads.Before, first
	}
	return nil
}

// sameChanges reports whether two lists contain the same changes in any order. One of the lists comes from a stored
// entry, so it has no duplicate users.
func sameChanges(a, b []chat.Change) bool {
	return len(a) == len(b) && !slices.ContainsFunc(a, func(c chat.Change) bool { return !slices.Contains(b, c) }) &&
		!slices.ContainsFunc(b, func(c chat.Change) bool { return !slices.Contains(a, c) })
}
