package fsmtest

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
)

// synced is what the model knows about the SCIM groups that are mapped to a conversation.
type synced struct {
	versions map[string]uint64
	sources  map[chat.Seq]string // the source of each entry that SCIM appended
}

// grantedBy returns the source that added a current member, or "" if SCIM did not add the user.
func (c *Conversation) grantedBy(u chat.UserID) (source string) {
	for _, e := range c.Entries {
		if e.Type != chat.RoleChanged && slices.ContainsFunc(e.Body.Changes, func(ch chat.Change) bool { return ch.User == u }) {
			source = ""
			if e.Type == chat.MemberAdded {
				source = c.synced.sources[e.Seq]
			}
		}
	}
	return source
}

// removesSynced reports whether a command asks to remove a member whom only SCIM may remove.
func (c *Conversation) removesSynced(cmd conv.ChangeMembers, by chat.Role) bool {
	return cmd.Device != conv.DeletedDevice && slices.ContainsFunc(cmd.Changes, func(ch chat.Change) bool {
		return ch.Role == chat.NoRole && (ch.User == cmd.Actor || by >= chat.Admin) && c.grantedBy(ch.User) != ""
	})
}

func (m *Model) syncMembers(ms int64, salt chat.Salt, c conv.SyncMembers) fsm.Result {
	in := m.Convs[c.Conv]
	switch {
	case in == nil:
		return refuse(chat.NotFound)
	case in.Entries[0].Body.Kind == chat.Direct, len(slices.Compact(slices.Sorted(slices.Values(c.Users)))) != len(c.Users):
		return refuse(chat.Invalid)
	case c.Version < in.synced.versions[c.Source]:
		return refuse(chat.Conflict)
	case in.synced.versions == nil:
		in.synced = synced{versions: map[string]uint64{}, sources: map[chat.Seq]string{}}
	}
	in.synced.versions[c.Source] = c.Version
	all, members, owners := in.Standings(), 0, 0
	for _, s := range all {
		members, owners = count(members, owners, s.Role)
	}
	e := chat.Entry{Conv: c.Conv, Sender: conv.SCIMSender, Device: conv.SCIMDevice, Type: chat.MemberAdded}
	for _, u := range c.Users {
		switch {
		case !c.Remove && !all[u].member() && !in.Restriction(u).Banned && members < in.Options().MembersMax:
			members++
			e.Body.Changes = append(e.Body.Changes, chat.Change{User: u, Role: chat.Writer})
		case c.Remove && in.grantedBy(u) == c.Source && (all[u].Role != chat.Owner || owners > 1):
			if all[u].Role == chat.Owner {
				owners--
			}
			e.Type, e.Body.Changes = chat.MemberRemoved, append(e.Body.Changes, chat.Change{User: u})
		}
	}
	if len(e.Body.Changes) == 0 {
		return fsm.Result{}
	}
	if in.abandoned() || in.archived() && !c.Remove {
		return refuse(chat.Forbidden)
	}
	for i, ch := range e.Body.Changes {
		e.Body.Changes[i] = in.returning(ch, len(e.Body.Changes))
	}
	m.endInvitations(in, all, e.Body.Changes)
	in.stopWebhooks(ms, salt, demotedBy(e.Body.Changes))
	res := in.add(ms, salt, e)
	in.synced.sources[res.Ack.Seq] = c.Source
	return res
}

// endInvitations revokes the invitations of the users whose right to invite changes.
func (m *Model) endInvitations(conv *Conversation, all map[chat.UserID]*Standing, changes []chat.Change) {
	for _, ch := range changes {
		for _, i := range conv.Invitations {
			if m.level >= fsm.Level3 && i.Actor == ch.User && (!conv.mayInvite(ch.Role) || !conv.mayInvite(all[ch.User].Role)) {
				i.Left = 0
			}
		}
	}
}

func count(members, owners int, r chat.Role) (int, int) {
	if r != chat.NoRole {
		members++
	}
	if r == chat.Owner {
		owners++
	}
	return members, owners
}

// syncing sometimes replaces a change of members with a change that a SCIM group causes.
func (g *Generator) syncing(cmd fsm.Command) fsm.Command {
	change, ok := cmd.(conv.ChangeMembers)
	if !ok || g.r.IntN(3) > 0 {
		return cmd
	}
	return conv.SyncMembers{
		Conv: change.Conv, Source: oneOf(g, "corp", "corp", "lab"), Version: g.next + g.r.Uint64N(100), Remove: g.r.IntN(2) == 0,
		Users: []chat.UserID{g.User(), g.User(), g.User()}[:g.r.IntN(4)],
	}
}
