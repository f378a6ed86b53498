package conv

import (
	"cmp"
	"fmt"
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
	if m.rights.App && chat.IsPrivate(c.Conv) && slices.ContainsFunc(c.Changes, func(ch chat.Change) bool { return ch.Role != chat.NoRole }) {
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
	return a.changeMembers(c.Changes, a.role)
}

// changeMembers applies the changes that a role allows.
func (a *action) changeMembers(changes []chat.Change, by chat.Role) (res fsm.Result, err error) {
	m, h := a.m, a.h
	if res := a.checkChanges(changes); res.Refused() {
		return res, nil
	}
	stored := make([]rows.Member, len(changes))
	for i, ch := range changes {
		if stored[i], _, err = rows.ReadMember(m.tx.W, &h.Prefix, ch.User); err != nil {
			return res, err
		}
	}
	p := planned{members: h.Members, owners: h.Owners}
	if res, err = a.plan(&p, by, changes, stored); err != nil {
		return res, err
	}
	if res.Refused() {
		return a.keep(res)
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
		if stored[i].Role >= chat.Admin && ch.Role < chat.Admin {
			if err := m.endWebhooks(h, ch.User); err != nil {
				return res, err
			}
		}
		if !stored[i].Change(h.Seq+1, ch.Role, h.JoinPolicy()) {
			return res, invariant.Broken("a current member's stored periods of membership have all ended", "conv", h.ID, "seq", h.Seq+1)
		}
		if err := m.setMember(h, ch.User, &stored[i]); err != nil {
			return res, err
		}
	}
	res, err = a.write(rows.View{Type: p.typ, Changes: len(changes), ChangesRaw: rows.ChangeBytes(changes)})
	return res, cmp.Or(err, m.setConv(h), m.changeMarks(h, changes, p.typ), m.endInvitations(h, inviters))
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
	for _, ch := range changes {
		if !a.m.tx.Level.ValidUserID(string(ch.User)) || ch.Role > chat.Owner {
			return fsm.Refuse(chat.Invalid, "a member has a malformed user ID or an invalid role")
		}
	}
	if hasDouble(changes) {
		return fsm.Refuse(chat.Invalid, "the same user is listed more than once")
	}
	return fsm.Result{}
}

// planned is what a list of changes comes to.
type planned struct {
	typ             chat.EntryType
	members, owners int // after it
}

// plan decides whether a list of member changes is allowed, and stores its outcome in p. Every way of joining a conversation must
// pass through plan, because it enforces bans.
func (a *action) plan(p *planned, by chat.Role, changes []chat.Change, stored []rows.Member) (fsm.Result, error) {
	if res := a.planRoles(p, by, changes, stored); res.Refused() {
		return res, nil
	}
	if a.h.Moderated && a.role != chat.NoRole && p.typ == chat.MemberAdded { // a restricted member must not bring in others
		if res, err := a.m.checkRestriction(a.h, []byte(a.user), a.role); err != nil || res.Refused() {
			return res, err
		}
	}
	return a.checkBans(changes)
}

// planRoles checks the changes against the actor's role and the conversation's limits.
func (a *action) planRoles(p *planned, by chat.Role, changes []chat.Change, stored []rows.Member) fsm.Result {
	for i, ch := range changes {
		was := stored[i].Role
		var typ chat.EntryType
		switch {
		case ch.Role == chat.NoRole && was == chat.NoRole:
			return fsm.Refuse(chat.NotMember, "a user you are trying to remove is not a member")
		case ch.Role == chat.NoRole:
			typ = chat.MemberRemoved
			p.members--
		case was == chat.NoRole:
			typ = chat.MemberAdded
			p.members++
		case was == ch.Role:
			return fsm.Refuse(chat.AlreadyMember, "one of the users already has the requested role")
		default:
			typ = chat.RoleChanged
		}
		if p.typ != 0 && p.typ != typ {
			return fsm.Refuse(chat.Invalid, "one request can either add members, remove members or change roles: send a separate request for each")
		}
		p.typ = typ
		if was == chat.Owner {
			p.owners--
		}
		if ch.Role == chat.Owner {
			p.owners++
		}
		if leaving := typ == chat.MemberRemoved && ch.User == a.user; !leaving && !a.h.mayChange(by, typ, was, ch.Role) {
			return fsm.Refuse(chat.Forbidden, "your role does not allow this change to the members")
		}
		if a.m.tx.Level < fsm.Level3 && typ == chat.MemberAdded && len(stored[i].Intervals) >= chat.RejoinsMax {
			return fsm.Refuse(chat.MemberLimit, "this user has been added 64 times, which is the limit until the cluster is upgraded to feature level 3")
		}
	}
	switch {
	case p.members > int(a.h.MembersMax):
		return tooManyMembers(a.h.MembersMax)
	case p.members > 0 && p.owners == 0 && a.needsOwner():
		return fsm.Refuse(chat.LastOwner, "a conversation must keep at least one owner: make another member an owner first")
	}
	return fsm.Result{}
}

// needsOwner reports whether the conversation must have an owner after the action. The application can manage a conversation that has no
// owner, and the members of such a conversation must still be able to leave it.
func (a *action) needsOwner() bool {
	return a.m.tx.Level < fsm.Level4 || a.h.Owners > 0 && !a.m.rights.App
}

func tooManyMembers(most uint32) fsm.Result {
	return fsm.Refuse(chat.MemberLimit, fmt.Sprintf("this conversation is limited to %d members (members_max, set when it was created)", most)).
		WithReason(chat.ReasonConversationFull).WithArgs(chat.Args{Limit: int64(most)})
}

// mayChange reports whether a member with the role `actor` may change another user's role. An owner may make any change, and
// an admin may add and remove readers and writers. A writer may add them if the permissions allow it.
func (h *hot) mayChange(actor chat.Role, typ chat.EntryType, was, becomes chat.Role) bool {
	switch actor {
	case chat.Owner:
		return true
	case chat.Admin:
		return typ != chat.RoleChanged && was < chat.Admin && becomes < chat.Admin
	default:
		return typ == chat.MemberAdded && becomes < chat.Admin && h.Permissions.MayInvite(actor)
	}
}
