package conv

import (
	"cmp"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/invariant"
)

// changeMembers adds members, removes them or changes their roles: one entry
// for all changes of the command, which are of one sort.
func (m *Machine) changeMembers(c *ChangeMembers) (fsm.Result, error) {
	raw := rows.ChangeBytes(c.Changes)
	a, res, err := m.start(c.Conv, c.Actor, c.Device, c.ClientID, func(e *rows.View) bool {
		return e.Type >= chat.MemberAdded && e.Type <= chat.RoleChanged && string(e.ChangesRaw) == string(raw)
	})
	if a == nil {
		return res, err
	}
	if a.role == chat.NoRole {
		return a.keep(a.h.membersOnly())
	}
	if m.kind != rows.ByUser && chat.IsPrivate(c.Conv) && slices.ContainsFunc(c.Changes, func(ch chat.Change) bool { return ch.Role != chat.NoRole }) {
		return appInPrivate, nil
	}
	if c.needsKey() {
		return fsm.Refuse(chat.Forbidden, "adding members or changing roles in an encrypted conversation requires a new key: send a `key` request instead"), nil
	}
	if res, err = a.checkNotSynced(c.Changes); err != nil {
		return res, err
	}
	if res.Refused() {
		return a.keep(res)
	}
	a.successor, a.unread = c.Successor, c.Unread
	return a.changeMembers(c.Changes, entrance{})
}

// changeMembers applies the changes as far as [action.plan] grants them.
func (a *action) changeMembers(changes []chat.Change, via entrance) (res fsm.Result, err error) {
	m, h := a.m, a.h
	p := planned{changes: changes, members: h.Members, owners: h.Owners}
	if res, err = a.plan(&p, via); err != nil || res.Refused() {
		return res, err
	}
	if p.successor != "" {
		promotion := *a
		promotion.unnamed = true
		promote := func() (fsm.Result, error) {
			return promotion.changeMembers([]chat.Change{{User: p.successor, Role: chat.Owner}}, entrance{})
		}
		if res, err = m.withOwnSalt(1, promote); err != nil || res.Refused() {
			return res, err
		}
		p.owners++
	}
	stored := p.stored
	var formerAdmins []chat.UserID
	for i, ch := range changes {
		if h.RoleMay(stored[i].Role, rows.ManageWebhooks) && !h.RoleMay(ch.Role, rows.ManageWebhooks) {
			formerAdmins = append(formerAdmins, ch.User)
		}
	}
	if err := m.stopWebhooks(h, formerAdmins, nil); err != nil { // before the rows below refer to the next entry
		return res, err
	}
	h.Members, h.Owners = p.members, p.owners
	var inviters []chat.UserID
	for i, ch := range changes {
		if m.tx.Level >= fsm.Level3 && h.endsInvitations(stored[i].Role, ch.Role) {
			inviters = append(inviters, ch.User)
		}
		if err := cmp.Or(m.forgetAdmission(h, ch.User, &stored[i]), m.trackReader(h, stored[i].Role, ch)); err != nil {
			return res, err
		}
		if err := m.indexRole(h, stored[i].Role, chat.Member{User: ch.User, Role: ch.Role, Seq: h.Seq + 1}); err != nil {
			return res, err
		}
		if !stored[i].Change(h.Seq+1, ch.Role, h.JoinPolicy()) {
			return res, invariant.Broken("a current member's stored periods of membership have all ended", "conv", h.ID, "seq", h.Seq+1)
		}
		if err := m.setMember(h, ch.User, &stored[i]); err != nil {
			return res, err
		}
	}
	res, err = a.write(rows.View{Type: p.typ, Changes: len(changes), ChangesRaw: rows.ChangeBytes(changes)})
	return res, cmp.Or(err, m.extendIndexes(h), m.setConv(h), m.changeMarks(h, changes, p.typ, a.unread), m.endInvitations(h, inviters))
}

// checkChanges holds the list itself to the limits.
func (a *action) checkChanges(changes []chat.Change) fsm.Result {
	switch {
	case a.h.Kind == chat.Direct:
		return fixedMembers
	case !chat.ValidID(a.device):
		return badDevice
	case len(changes) == 0:
		return fsm.Refuse(chat.Invalid, "the request contains no member changes")
	case len(changes) > chat.MembersPerCommand:
		return fsm.Refuse(chat.TooLarge, "one request can change at most 100 members: split it into several requests")
	}
	return checkMemberList(a.m.tx.Level, changes, chat.NoRole)
}
