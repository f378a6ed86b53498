package fsmtest

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
)

// Visible are the entries that a user may see, as the user gets them.
func (c *Conversation) Visible(u chat.UserID) []chat.Entry { return c.withoutReplaced(c.permitted(u)) }

// permitted are the entries that a user may see, as they are stored. A former member sees only the entry that ended their membership.
func (c *Conversation) permitted(u chat.UserID) []chat.Entry {
	seen := c.ofMemberships(u)
	if len(seen) > 0 && !c.Shown().Open && !c.Standings()[u].member() {
		return seen[len(seen)-1:]
	}
	return seen
}

// ofMemberships are the entries that a user may see, or could see as a member.
func (c *Conversation) ofMemberships(u chat.UserID) (out []chat.Entry) {
	if c.Restriction(u).Banned {
		return nil
	}
	spans := []Span{{From: 1}}
	if !c.Shown().Open {
		s := c.Standings()[u]
		if s == nil {
			return nil
		}
		spans = s.Spans
	}
	for _, e := range c.Entries {
		for _, sp := range spans {
			last := sp.To
			if last == 0 {
				last = chat.Seq(len(c.Entries))
			}
			if e.Seq >= sp.From && e.Seq <= last && (e.Seq > c.Trimmed || e.Seq == last) {
				out = append(out, e)
			}
		}
	}
	for i, e := range out { // an edit must not reveal a message that the user may not see
		if e.Type == chat.Edit && e.Target != 1 && !e.Erased() && !slices.ContainsFunc(out, func(m chat.Entry) bool { return m.Seq == e.Target }) {
			out[i].BodyHash, out[i].Salt, out[i].Body = chat.BodyHash(e.Salt, &e.Body, nil), chat.Salt{}, chat.Body{}
		}
	}
	return out
}
