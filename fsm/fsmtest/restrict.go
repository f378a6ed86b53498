package fsmtest

import (
	"fmt"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
)

// Restriction returns a user's latest ban or restriction by replaying the entries. The result may have expired, and has no reason.
func (c *Conversation) Restriction(u chat.UserID) (r chat.Restriction) {
	for _, e := range c.Entries {
		if e.Type != chat.Edit || e.Target != 1 {
			continue
		}
		at := c.decided[e.Seq]
		switch change := chat.ParseRestrictionChange(e.Body.Text); u {
		case "":
		case change.Ban:
			r = chat.Restriction{User: u, Banned: true, By: e.Sender, TimeMS: at}
		case change.Restrict:
			r = chat.Restriction{User: u, UntilMS: at + change.DurationMS, By: e.Sender, TimeMS: at}
		case change.Unban, change.Unrestrict, change.Deleted:
			r = chat.Restriction{}
		}
	}
	if c.over[u] {
		r.TimeMS, r.UntilMS = 0, 0
	}
	return r
}

// restricted reports whether a restriction prevents a member from writing.
func (c *Conversation) restricted(ms int64, u chat.UserID) bool {
	r := c.Restriction(u)
	return c.acting(u).Role < chat.Admin && c.writtenBy(0, r.TimeMS, ms)+r.UntilMS-r.TimeMS > c.now(ms)
}

// outsider returns the error code for a write by a non-member.
func (c *Conversation) outsider(u chat.UserID) chat.Code {
	if c.Restriction(u).Banned && c.Standings()[u] != nil {
		return chat.Forbidden
	}
	return c.membersOnly()
}

func restrictionText(c conv.Restrict) string {
	switch {
	case c.Ban && c.Lift:
		return fmt.Sprintf(`{"unban":%q}`, c.User)
	case c.Ban:
		return fmt.Sprintf(`{"ban":%q}`, c.User)
	case c.Lift:
		return fmt.Sprintf(`{"unrestrict":%q}`, c.User)
	}
	return fmt.Sprintf(`{"restrict":%q,"duration_ms":%d}`, c.User, c.DurationMS)
}

func (m *Model) restrict(ms int64, salt chat.Salt, c conv.Restrict, got fsm.Result) fsm.Result {
	in, text := m.Convs[c.Conv], restrictionText(c)
	if res, done := in.retried(m.level, ms, c.Actor, c.ClientID, got, func(e *chat.Entry) bool { return e.Type != chat.Edit || e.Body.Text != text }); done {
		return res
	}
	actor, old, role := in.acting(c.Actor), in.Restriction(c.User), chat.NoRole
	if s := in.Standings()[c.User]; s != nil {
		role = s.Role
	}
	timed := !c.Ban && !c.Lift
	switch {
	case !actor.member():
		return m.refuse(c, in.membersOnly())
	case in.Entries[0].Body.Kind == chat.Direct:
		return refuse(chat.Invalid)
	case actor.Role < chat.Admin:
		return m.refuse(c, chat.Forbidden)
	case c.User == c.Actor, timed && (c.DurationMS < 1000 || c.DurationMS > 366*day), !timed && c.DurationMS != 0, c.Lift && c.Reason != "":
		return refuse(chat.Invalid)
	case len(c.Reason) > 500:
		return refuse(chat.TooLarge)
	case c.Lift && c.Ban && !old.Banned, c.Lift && !c.Ban && old.UntilMS <= in.now(ms), timed && old.Banned:
		return m.refuse(c, chat.Invalid)
	case !c.Lift && role >= chat.Admin && (timed || actor.Role < chat.Owner):
		return m.refuse(c, chat.Forbidden)
	}
	if !c.Lift && old.TimeMS == 0 {
		for u := range in.over {
			in.discardExpired(ms, u)
		}
	}
	in.over[c.User] = false
	if timed && m.level >= fsm.Level5 {
		in.revokeInvitations(c.User)
	}
	if c.Ban && !c.Lift && role != chat.NoRole {
		removal := entry(c, chat.MemberRemoved, 0, chat.Body{Changes: []chat.Change{{User: c.User}}})
		removal.ClientID = chat.ClientID{}
		m.succeed(ms, ownSalt(salt, 0), in, removal, c.Successor)
		in.stopWebhooks(ms, ownSalt(salt, 0), demotedBy(removal.Body.Changes))
		in.add(ms, ownSalt(salt, 0), removal)
		in.revokeInvitations(c.User)
	}
	return in.add(ms, salt, altered(c, text))
}

// discardExpired discards a user's restriction if it had expired by the latest entry, and reports whether the user is left without one.
func (c *Conversation) discardExpired(ms int64, u chat.UserID) bool {
	c.over[u] = !c.Restriction(u).ActiveAt(min(c.stamp(0), c.now(ms)))
	return c.over[u]
}

func (m *Model) dropRestriction(ms int64, salt chat.Salt, c conv.DropRestriction) fsm.Result {
	if in := m.Convs[c.Conv]; in != nil && !in.discardExpired(ms, c.User) {
		body := chat.Body{ContentType: "application/json", Text: fmt.Sprintf(`{"user_deleted":%q}`, c.User)}
		in.add(ms, salt, chat.Entry{Conv: c.Conv, Sender: "chatnode", Device: chat.AppDevice, Type: chat.Edit, Target: 1, Body: body})
	}
	return fsm.Result{}
}

func (c *Conversation) revokeInvitations(by chat.UserID, sessions ...uint64) {
	for _, i := range c.Invitations {
		if i.Actor == by && (len(sessions) == 0 || slices.Contains(sessions, i.Session)) {
			i.Left = 0
		}
	}
}

func (m *Model) retire(ms int64, salt chat.Salt, c conv.Retire) fsm.Result {
	in := m.Convs[c.Conv]
	if in == nil {
		return fsm.Result{}
	}
	in.revokeInvitations(c.User, c.Sessions...)
	in.stopWebhooks(ms, salt, func(w *webhook) bool {
		return !c.KeepsWebhooks && w.Actor == c.User && (len(c.Sessions) == 0 || slices.Contains(c.Sessions, w.Session))
	}, c.Notify...)
	owner, successor := in.Standings()[c.User], in.Standings()[c.Successor]
	if !owner.member() || owner.Role != chat.Owner || !successor.member() || successor.Role != chat.Admin || successor.Seq != c.Seq {
		return fsm.Result{}
	}
	promotion := chat.Body{Changes: []chat.Change{{User: c.Successor, Role: chat.Owner}}}
	in.add(ms, salt, chat.Entry{Conv: c.Conv, Sender: c.User, Device: "succession", Type: chat.RoleChanged, Body: promotion})
	return fsm.Result{}
}

// moderate generates a command that imposes or lifts a ban or restriction, or that retires a user. The actor is usually an admin, and
// bans are soon lifted, so that the few users of a run can keep writing.
func (g *Generator) moderate(m *Model) fsm.Command {
	c := conv.Restrict{Conv: g.group(), Actor: g.User(), Device: "phone", ClientID: g.id(), User: g.User(), Ban: g.r.IntN(2) == 0}
	if in := m.Convs[c.Conv]; in != nil {
		all := in.Standings()
		if admins := slices.DeleteFunc(slices.Clone(g.Users), func(u chat.UserID) bool { return all[u] == nil || all[u].Role < chat.Admin }); len(admins) > 0 {
			c.Actor = oneOf(g, append(admins, oneOf(g, admins[0], c.Actor))...)
		}
		if s := all[c.User]; s != nil && g.r.IntN(6) == 0 {
			return conv.Retire{Conv: c.Conv, User: c.Actor, Successor: c.User, Seq: s.Seq - oneOf[chat.Seq](g, 0, 0, 1)}
		}
		if old := in.Restriction(c.User); old.User != "" && g.r.IntN(4) > 0 {
			c.Ban, c.Lift = old.Banned, true
		}
		if c.Lift && g.r.IntN(3) == 0 {
			return conv.DropRestriction{Conv: c.Conv, User: c.User}
		}
	}
	if c.Lift = c.Lift || g.r.IntN(10) == 0; !c.Lift {
		c.Reason = oneOf(g, "", "", "", "spam", "spam", "spam", strings.Repeat("x", 501))
	}
	if !c.Ban && !c.Lift {
		c.DurationMS = oneOf(g, 999, 5000, 60_000, 60_000, day)
	}
	if m.level >= fsm.Level7 {
		c.Successor = g.User()
	}
	g.sent = append(g.sent, c)
	return c
}
