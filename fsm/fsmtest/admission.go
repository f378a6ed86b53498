package fsmtest

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
)

// returning limits one of n additions to the role reader, if the user left as a reader, and that is recorded or within reach of the search.
func (c *Conversation) returning(ch chat.Change, n int) chat.Change {
	s, recordedAfter := c.Standings()[ch.User], c.level4
	if c.Entries[0].Body.Kind == chat.Channel {
		recordedAfter = c.level3
	}
	if c.level >= fsm.Level5 && s != nil && !s.member() && s.was == chat.Reader &&
		(s.Seq > recordedAfter || int(s.Seq-s.wasSince) <= conv.RoleSearchEntriesMax/n) {
		ch.Role = chat.Reader
	}
	return ch
}

// hidesMessages reports whether only an owner may make the channel public.
func (c *Conversation) hidesMessages() bool {
	return c.level >= fsm.Level5 && !c.Shown().Open && c.Options().SharedFrom != 1 && c.Entries[len(c.Entries)-1].MsgNo > 0
}

// needsOwner reports whether not even the application may leave the members without an owner.
func (c *Conversation) needsOwner() bool {
	first := c.Entries[0]
	return c.level >= fsm.Level5 && first.Body.Kind != chat.Direct && first.Device != chat.AppDevice && (c.source == "" || c.hasOwner())
}

// abandoned reports whether the next member must be an owner.
func (c *Conversation) abandoned() bool {
	return c.needsOwner() && !slices.ContainsFunc(slices.Collect(maps.Values(c.Standings())), (*Standing).member)
}

// succeed promotes a member if the entry e, which comes next, removes the last owner.
func (m *Model) succeed(ms int64, salt chat.Salt, in *Conversation, e chat.Entry, named chat.UserID) {
	if e.Type != chat.MemberRemoved || !in.needsOwner() || !in.hasOwner() {
		return
	}
	all := in.Standings()
	maps.DeleteFunc(all, func(u chat.UserID, s *Standing) bool {
		return !s.member() || slices.Contains(e.Body.Changes, chat.Change{User: u})
	})
	rest := slices.SortedFunc(maps.Keys(all), func(a, b chat.UserID) int {
		return cmp.Or(cmp.Compare(all[b].Role, all[a].Role), cmp.Compare(all[a].Seq, all[b].Seq), cmp.Compare(a, b))
	})
	if len(rest) == 0 || all[rest[0]].Role == chat.Owner {
		return
	}
	if m.level >= fsm.Level7 {
		rest[0], in.ownerless = named, all[named] == nil
		if in.ownerless {
			return
		}
	}
	e.Type, e.ClientID, e.Body.Changes = chat.RoleChanged, chat.ClientID{}, []chat.Change{{User: rest[0], Role: chat.Owner}}
	m.endInvitations(in, all, e.Body.Changes)
	in.add(ms, ownSalt(salt, 1), e)
}

// checked is the state of a conversation at the last call of [Model.checkMembership].
type checked struct {
	entries   int
	ownerless bool
}

// checkMembership asserts the invariants of membership after a command, and records the feature level of the new entries.
func (m *Model) checkMembership() error {
	for id, c := range m.Convs {
		before := c.checked
		c.entries = len(c.Entries)
		if m.level < fsm.Level4 {
			c.level3 = chat.Seq(c.entries)
		}
		if m.level < fsm.Level5 {
			c.level4 = chat.Seq(c.entries)
		}
		if !slices.ContainsFunc(c.Entries[before.entries:], func(e chat.Entry) bool { return len(e.Body.Changes) > 0 || e.Target == 1 }) {
			continue
		}
		members, owners := 0, 0
		for u, s := range c.Standings() {
			members, owners = count(members, owners, s.Role)
			if s.member() && c.Restriction(u).Banned {
				return fmt.Errorf("the banned user %s is a member of %s", u, id)
			}
		}
		c.ownerless = members > 0 && owners == 0
		if members > c.Options().MembersMax || c.ownerless && !before.ownerless && before.entries > 0 && c.needsOwner() {
			return fmt.Errorf("%s has %d members and %d owners", id, members, owners)
		}
	}
	return nil
}
