package importer

import (
	"maps"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
	"github.com/chatnode/chatnode/wire/imports"
)

// This file writes the entries that change members.

var (
	removedHere = source.Omitted("memberships", "the users have left or were removed here since an earlier import")
	keptHere    = source.Changed("memberships", "ended in the export, but changed here; these users stay, and can read the new messages")
	noRoom      = source.Omitted("memberships", "the conversation has reached its member limit")
)

// changeMembers writes the changes that precede the messages, and returns the members who remain to be added.
func (w *writer) changeMembers() (late []chat.Change) {
	if w.kind == chat.Direct {
		return nil
	}
	exported := map[chat.UserID]chat.Role{}
	for _, m := range slices.Concat(w.members, w.overflow) {
		exported[m.User] = m.Role
	}
	if !w.stored.Done && len(w.stored.messages) == 0 {
		w.introduce()
	}
	members := w.keepOneOwner(exported)
	w.room = w.limit()
	var removed, changed []chat.Change
	for _, u := range slices.Sorted(maps.Keys(w.stored.members)) {
		f, role := w.stored.members[u], exported[u]
		switch {
		case f.now == chat.NoRole:
			continue
		case w.Unlisted, len(w.members) == 0: // Slack lists no members for an archived channel
		case role == chat.NoRole && f.imported != chat.NoRole && f.local && w.age != older:
			w.count(keptHere, 1)
		case !f.accepts(w, "memberships", role):
		case role == chat.NoRole:
			removed = append(removed, chat.Change{User: u})
			continue
		default:
			changed = append(changed, chat.Change{User: u, Role: role})
		}
		w.room--
	}
	w.writeMembers(removed)
	w.writeMembers(changed)
	early := len(members)
	if !w.stored.Done {
		early = min(early, chat.MembersPerCommand)
	}
	w.addMembers(members[:early])
	return members[early:]
}

// introduce adds and removes the authors who are not members, before the first message. User erasure then finds their messages,
// but they can read nothing.
func (w *writer) introduce() {
	for users := range slices.Chunk(w.former, chat.MembersPerCommand) {
		var added, removed []chat.Change
		for _, u := range users {
			f, known := w.stored.members[u]
			if !known {
				added = append(added, chat.Change{User: u, Role: chat.Writer})
			}
			if !known || f.now != chat.NoRole && !f.local {
				removed = append(removed, chat.Change{User: u})
				delete(w.stored.members, u)
			}
		}
		w.writeMembers(added)
		w.writeMembers(removed)
	}
}

// keepOneOwner returns the export's members, and adjusts their roles to the stored ones. Exports have no owners, so the importer's choice
// applies only if the conversation would otherwise have none.
func (w *writer) keepOneOwner(exported map[chat.UserID]chat.Role) []chat.Change {
	if len(w.members) == 0 || w.members[0].Role != chat.Owner {
		return w.members
	}
	members, chosen, stays := slices.Clone(w.members), w.members[0].User, false
	for u, f := range w.stored.members {
		stays = stays || u != chosen && f.now == chat.Owner && (f.local || w.Unlisted)
	}
	if !stays && !w.stored.members[chosen].local || w.stored.members[chosen].now == chat.Owner {
		return members
	}
	members[0].Role = chat.Writer
	if slices.ContainsFunc(w.Admins, func(u *source.User) bool { return u.Account == chosen }) {
		members[0].Role = chat.Admin
	}
	eligible := map[chat.UserID]bool{}
	for _, u := range w.candidates() {
		eligible[u.Account] = !w.stored.members[u.Account].local
	}
	if i := slices.IndexFunc(members, func(m chat.Change) bool { return eligible[m.User] }); !stays && i >= 0 {
		members[i].Role, exported[members[i].User] = chat.Owner, chat.Owner
	}
	exported[chosen] = members[0].Role
	return members
}

// limit returns the stored conversation's member limit.
func (w *writer) limit() int {
	if w.stored.Head == 0 {
		return chat.ChannelMembersMax // a history has no more members than its kind allows
	}
	return int(w.stored.MembersMax)
}

// addMembers adds those of the users who are new, and raises the default limit of a channel if necessary.
func (w *writer) addMembers(members []chat.Change) {
	var added []chat.Change
	for _, m := range members {
		switch f := w.stored.members[m.User]; {
		case f.now != chat.NoRole:
		case f.local:
			w.count(removedHere, 1)
		case f.accepts(w, "memberships", m.Role):
			added = append(added, m)
		}
	}
	if len(added) > w.room && w.kind == chat.Channel && w.limit() == chat.ChannelMembersMax && !w.stored.ownLimit {
		w.write(imports.Entry{Type: imports.Settings, MembersMax: chat.LargeChannelMembersMax})
		w.room += chat.LargeChannelMembersMax - w.limit()
		w.stored.MembersMax = chat.LargeChannelMembersMax
	}
	w.count(noRoom, len(added)-w.room)
	added = added[:min(len(added), max(w.room, 0))]
	w.room -= len(added)
	w.writeMembers(added)
}

func (w *writer) writeMembers(changes []chat.Change) {
	for some := range slices.Chunk(changes, chat.MembersPerCommand) {
		w.write(imports.Entry{Type: imports.Members, Members: wireMembers(some)})
	}
}

func wireMembers(changes []chat.Change) (members []imports.Member) {
	for _, c := range changes {
		members = append(members, imports.Member{User: c.User, Role: c.Role.String()})
	}
	return members
}
