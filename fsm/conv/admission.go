package conv

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// entrance is the way in which users add themselves. With the zero value, the caller changes the members by its own right.
type entrance struct {
	link      *rows.Invitation
	directory bool
}

// planned is the outcome of a list of member changes.
type planned struct {
	changes         []chat.Change // [action.plan] replaces each requested role with the granted one
	stored          []rows.Member // the rows of those users before the changes
	typ             chat.EntryType
	members, owners int         // after the changes
	successor       chat.UserID // a member who must be made an owner first
}

// plan decides a list of member changes, and stores a rejection that depends on the state. Every way of joining or leaving a
// conversation passes through it, except [Vacate], so it enforces the invariants of membership:
//
//   - No member is banned, and the members do not exceed the conversation's limit.
//   - A former reader returns as a reader, unless an admin decides otherwise.
//   - A conversation with members has an owner, if one of them is eligible; see [action.planOwner].
func (a *action) plan(p *planned, via entrance) (fsm.Result, error) {
	res, err := a.checkInvitation(via.link)
	if err == nil && !res.Refused() {
		if res := a.checkChanges(p.changes); res.Refused() {
			return res, nil
		}
		res, err = a.planValid(p, via)
	}
	if err != nil || !res.Refused() || a.m.kind == rows.ByProvisioner { // which has no client ID to store
		return res, err
	}
	return a.keep(res)
}

func (a *action) planValid(p *planned, via entrance) (res fsm.Result, err error) {
	p.stored = make([]rows.Member, len(p.changes))
	for i, ch := range p.changes {
		if p.stored[i], _, err = rows.ReadMember(a.m.tx.W, &a.h.Prefix, ch.User); err != nil {
			return res, err
		}
	}
	if res := a.planRoles(p, via); res.Refused() {
		return res, nil
	}
	if res, err := a.planOwner(p); err != nil || res.Refused() {
		return res, err
	}
	if a.h.Moderated && a.role != chat.NoRole && p.typ == chat.MemberAdded { // a restricted member must not bring in others
		if res, err := a.m.checkRestriction(a.h, []byte(a.user), a.role); err != nil || res.Refused() {
			return res, err
		}
	}
	if res, err := a.checkBans(p.changes); err != nil || res.Refused() {
		return res, err
	}
	for i, ch := range p.changes {
		if p.changes[i].Role, err = a.grantedRole(ch, &p.stored[i], via, RoleSearchEntriesMax/len(p.changes)); err != nil {
			return res, err
		}
		if p.changes[i] != ch && via == (entrance{}) && a.m.kind == rows.ByUser { // the entry must match the request, or a retry would conflict
			return WasReader(ch.User), nil
		}
	}
	return res, nil
}

// checkInvitation rejects an invitation if its creator may no longer invite. It also rejects the invitation if another member
// removed the joining user from the conversation after the invitation was created.
func (a *action) checkInvitation(i *rows.Invitation) (res fsm.Result, err error) {
	if i == nil || a.m.tx.Level < fsm.Level3 {
		return res, nil
	}
	if a.h.Frozen(a.m.kind, rows.Invite) {
		return ChannelArchived(), nil
	}
	by, err := a.h.role(a.m.tx.W, []byte(i.By))
	if err != nil || !a.h.RoleMay(by.role, rows.Invite) {
		return notFound, err
	}
	if a.h.Moderated && a.m.tx.Level >= fsm.Level5 { // a restriction from an earlier level has not revoked the link
		if res, err := a.m.checkRestriction(a.h, []byte(i.By), by.role); err != nil || res.Refused() {
			return notFound, err
		}
	}
	if banned, err := a.m.banned(a.h, a.user); err != nil || banned {
		return youAreBanned, err
	}
	former, _, err := rows.ReadMember(a.m.tx.W, &a.h.Prefix, a.user)
	if err != nil || former.Seq <= i.After {
		return res, err
	}
	removal, err := rows.ReadEntry(a.m.tx.W, &a.h.Prefix, former.Seq)
	if string(removal.Sender) != string(a.user) {
		res = fsm.Refuse(chat.Forbidden, "you were removed from this conversation: ask an admin for a new invitation").WithReason(chat.ReasonRemoved)
	}
	return res, err
}

// planRoles checks the changes against the actor's role and the conversation's limits.
func (a *action) planRoles(p *planned, via entrance) fsm.Result {
	for i, ch := range p.changes {
		was := p.stored[i].Role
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
		succeeds := ch.Role == chat.Owner && a.may(rows.RemoveOwner) // restoring a backup may have to replace the owners
		if typ == chat.MemberAdded && a.h.Frozen(a.m.kind, rows.Invite) && !succeeds {
			return ChannelArchived()
		}
		leaving := typ == chat.MemberRemoved && ch.User == a.user
		if !leaving && via == (entrance{}) && !a.may(rows.RoleChange(was, ch.Role)) {
			return fsm.Refuse(chat.Forbidden, "your role does not allow this change to the members")
		}
		if a.m.tx.Level < fsm.Level3 && typ == chat.MemberAdded && len(p.stored[i].Intervals) >= chat.RejoinsMax {
			return fsm.Refuse(chat.MemberLimit, "this user has been added 64 times, which is the limit until the cluster is upgraded to feature level 3")
		}
	}
	if p.members > int(a.h.MembersMax) {
		return a.m.tooManyMembers(a.h.Kind, a.h.MembersMax)
	}
	return fsm.Result{}
}

// planOwner handles changes that would leave members without an owner. The application may remove the last owner, because a moderator must
// be able to ban anyone. Its command names the successor, because only the accounts show who is a guest, and they are in other Raft groups.
// Other such changes are rejected, unless the conversation is exempt.
func (a *action) planOwner(p *planned) (res fsm.Result, err error) {
	h, level := a.h, a.m.tx.Level
	switch {
	case p.members == 0 || p.owners > 0:
		return res, nil
	case level < fsm.Level4, h.Owners > 0 && !a.may(rows.RemoveOwner):
		return lastOwner, nil
	case level < fsm.Level5, h.Owners == 0 && h.Members > 0: // the members of a conversation that already has no owner can still come and go
		return res, nil
	}
	first, err := rows.ReadEntry(a.m.tx.W, &h.Prefix, 1)
	switch creator := chat.DeviceID(first.Device); {
	case err != nil, creator == chat.AppDevice, creator == chat.ImportDevice && (h.Owners == 0 || a.m.kind == rows.ByImporter):
		return res, err
	case p.typ == chat.MemberAdded:
		return Abandoned(), nil
	case p.typ == chat.RoleChanged:
		return lastOwner, nil
	}
	if level < fsm.Level7 {
		return res, a.chooseSuccessor(p)
	}
	named, _, err := rows.ReadMember(a.m.tx.W, &h.Prefix, a.successor)
	if named.Role != chat.NoRole && !slices.Contains(p.changes, chat.Change{User: a.successor}) {
		p.successor = a.successor
	}
	return res, err
}

// chooseSuccessor is the rule of feature levels 5 and 6, which can choose a guest or a disabled user.
func (a *action) chooseSuccessor(p *planned) error {
	h := a.h
	var best chat.Member // the member who has held the highest role for the longest time
	left := successorsMax
	return rows.EachMember(a.m.tx.W, &h.Prefix, &h.Conv, chat.Reader, func(m chat.Member) bool {
		if (m.Role > best.Role || m.Role == best.Role && m.Seq < best.Seq) && !slices.Contains(p.changes, chat.Change{User: m.User}) {
			best, p.successor = m, m.User
		}
		left--
		return left > 0 || !h.Indexed()
	})
}

// successorsMax limits the members of a large channel among whom a command chooses an owner. They begin with the admins.
const successorsMax = 1000

// RoleSearchEntriesMax limits the entries that one command reads to find the roles of returning members, who share it equally.
const RoleSearchEntriesMax = 2000

// grantedRole returns the role that a user gets from a change. It reads at most `entries` entries.
func (a *action) grantedRole(ch chat.Change, former *rows.Member, via entrance, entries int) (chat.Role, error) {
	m, h := a.m, a.h
	if former.Role != chat.NoRole || former.Seq == 0 {
		return ch.Role, nil
	}
	sponsor := m.actor(a.role)
	if via.link != nil {
		creator, err := h.role(m.tx.W, []byte(via.link.By))
		if err != nil {
			return ch.Role, err
		}
		sponsor = via.link.Sponsor(creator.role, former.Seq)
	}
	if !via.directory && rows.ReturningRole(m.tx.Level, sponsor, ch.Role, &h.Conv) == ch.Role {
		return ch.Role, nil
	}
	if wasReader, err := m.leftAsReader(h, ch.User, former.Seq, entries); err != nil || !wasReader {
		return ch.Role, err
	}
	return chat.Reader, nil
}

// leftAsReader reports whether a user was a reader until the entry `left`. Earlier feature levels did not always record that, so it also
// searches the preceding entries.
func (m *Machine) leftAsReader(h *hot, user chat.UserID, left chat.Seq, entries int) (bool, error) {
	wasReader, err := rows.Get(m.tx.W, rows.Named(&h.Prefix, rows.KindFormerReader, user), nil)
	if err != nil || wasReader || m.tx.Level < fsm.Level5 {
		return wasReader, err
	}
	err = rows.ScanEntries(m.tx.W, &h.Prefix, left-min(left-1, chat.Seq(entries)), left-1, true, func(e *rows.Stored) (bool, error) {
		for _, ch := range rows.ChangeList(&e.View) {
			if ch.User == user {
				wasReader = ch.Role == chat.Reader
				return false, nil
			}
		}
		return true, nil
	})
	return wasReader, err
}

// trackReader records whether a user who leaves was a reader, given the role before the change. Without the record,
// a reader could gain write access by leaving and joining again.
func (m *Machine) trackReader(h *hot, was chat.Role, ch chat.Change) error {
	if m.tx.Level < fsm.Level4 || m.tx.Level < fsm.Level5 && h.Kind != chat.Channel {
		return nil
	}
	key := rows.Named(&h.Prefix, rows.KindFormerReader, ch.User)
	if was == chat.Reader && ch.Role == chat.NoRole {
		return m.put(key, nil)
	}
	if recorded, err := rows.Get(m.tx.W, key, nil); err != nil || !recorded {
		return err
	}
	return m.tx.W.Delete(key)
}

// checkMemberList validates the members of a new conversation, or a list of changes.
func checkMemberList(level fsm.Level, list []chat.Change, lowest chat.Role) fsm.Result {
	switch {
	case slices.ContainsFunc(list, func(ch chat.Change) bool { return !validMember(level, ch, lowest) }):
		return badMember
	case hasDouble(list):
		return fsm.Refuse(chat.Invalid, "the same user is listed more than once")
	}
	return fsm.Result{}
}

func validMember(level fsm.Level, ch chat.Change, lowest chat.Role) bool {
	return level.ValidUserID(string(ch.User)) && ch.Role >= lowest && ch.Role <= chat.Owner
}

var (
	badMember = fsm.Refuse(chat.Invalid, "a member has a malformed user ID or an invalid role")
	lastOwner = fsm.Refuse(chat.LastOwner, "a conversation must keep at least one owner: make another member an owner first")
)

// Abandoned is the rejection of a new member after all others have left. Making them the owner would give a stranger control of the history.
func Abandoned() fsm.Result {
	return fsm.Refuse(chat.Forbidden, "all members have left this conversation: a server administrator must add an owner before others can join").
		WithReason(chat.ReasonAbandoned)
}

// WasReader is the rejection of a caller who lacks the right [rows.PromoteReader].
func WasReader(user chat.UserID) fsm.Result {
	return fsm.Refuse(chat.Forbidden, string(user)+" had read-only access before leaving, and can return as a writer only if an admin adds or invites them").
		WithReason(chat.ReasonAdminRequired)
}
