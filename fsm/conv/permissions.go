package conv

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/wire"
)

// AlterWithPermissions is an [Alter] that also changes permissions and [Options].
// Alter.Fields may be zero. One entry records all changes.
type AlterWithPermissions struct {
	Alter
	Permissions chat.Permissions
	Options     Options
}

// CreateWithPermissions creates a conversation and sets its permissions and options in one step, so that no member can act in
// between. Released clients hash the first entry and cannot accept new fields in it, so these settings are recorded in a later
// entry, as if the creator had changed them immediately.
type CreateWithPermissions struct {
	Create
	Statement   // the first key; set only for an end-to-end encrypted conversation
	Permissions chat.Permissions
	Options     Options // a listed channel is also made public; the history policy, and a member limit that is not large, belong in Create
}

// Tag implements [fsm.Command].
func (c AlterWithPermissions) Tag() fsm.Tag {
	return fsm.TagAlterWithPermissions.At(settingsLevel(c.Permissions, c.Options))
}

// Tag implements [fsm.Command].
func (c CreateWithPermissions) Tag() fsm.Tag {
	return fsm.TagCreateWithPermissions.At(settingsLevel(c.Permissions, c.Options))
}

func settingsLevel(p chat.Permissions, o Options) fsm.Level {
	if o.NeedsLevel5() {
		return max(rows.PermissionsLevel(p), fsm.Level5)
	}
	return rows.PermissionsLevel(p)
}

// AppendBody implements [fsm.Command].
func (c AlterWithPermissions) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// AppendBody implements [fsm.Command].
func (c CreateWithPermissions) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *AlterWithPermissions) Walk(f *fsm.Codec) {
	c.Alter.Walk(f)
	walkLevel4Settings(f, &c.Permissions, &c.Options)
}

// Walk implements [fsm.Walker].
func (c *CreateWithPermissions) Walk(f *fsm.Codec) {
	c.Create.Walk(f)
	c.walk(f)
	walkLevel4Settings(f, &c.Permissions, &c.Options)
	if limit := c.Options.MembersMax; c.Options.Policy != 0 || c.Options.Archiving != 0 || limit != 0 && limit <= chat.ChannelMembersMax {
		f.Refuse()
	}
}

// walkLevel4Settings encodes or decodes permissions and options. Their field numbers are 30 to 39, and from 40. At least one
// must be set, because otherwise the command would be a second encoding of an older command.
func walkLevel4Settings(f *fsm.Codec, p *chat.Permissions, o *Options) {
	for i, field := range chat.PermissionFields {
		fsm.Text(f, 30+i, field.In(p))
	}
	o.walk(f)
	if p.IsZero() && *o == (Options{}) {
		f.Refuse()
	}
}

// checkLevel4Settings validates permissions and options for a conversation.
func checkLevel4Settings(id chat.ConvID, kind chat.Kind, p chat.Permissions, o *Options) fsm.Result {
	if res := fsm.Refuse(p.Check(kind)); res.Refused() {
		return res
	}
	if p.Invite == chat.PermitMembers && chat.IsPrivate(id) {
		return fsm.Refuse(chat.Invalid, "only admins can add members to an end-to-end encrypted conversation, because clients accept only their keys")
	}
	return o.check(id, kind)
}

// appendPermissions appends the JSON fields that record a change of permissions in an entry. The output must never change,
// because it is stored and hashed.
func appendPermissions(fields []string, p chat.Permissions) []string {
	for _, f := range chat.PermissionFields {
		if value := *f.In(&p); value != "" {
			fields = append(fields, `"`+f.Name+`":`+string(wire.AppendString(nil, string(value))))
		}
	}
	return fields
}

// changePermissions applies a change of permissions. If the change takes the right to invite away from the members, it revokes
// their invitations, so that granting the right again does not revive them.
func (m *Machine) changePermissions(h *hot, changes chat.Permissions) error {
	restricts := h.Permissions.Invite == chat.PermitMembers && changes.Invite == chat.PermitAdmins
	h.Permissions = h.Permissions.Updated(changes)
	if !restricts {
		return nil
	}
	var creators, members []chat.UserID
	err := rows.Each(m.tx.W, &h.Prefix, rows.KindInvitation, func(_ []byte, i rows.Invitation) bool {
		if i.Left > 0 && !slices.Contains(creators, i.By) {
			creators = append(creators, i.By)
		}
		return true
	})
	if err != nil {
		return err
	}
	for _, user := range creators {
		member, _, err := rows.ReadMember(m.tx.W, &h.Prefix, user)
		if err != nil {
			return err
		}
		if !h.KeepsLinks(member.Role) {
			members = append(members, user)
		}
	}
	return m.endInvitations(h, members)
}

// alterWithPermissions applies [AlterWithPermissions].
func (m *Machine) alterWithPermissions(c *AlterWithPermissions) (fsm.Result, error) {
	return m.alterWith(c, nil)
}

// createWithPermissions applies [CreateWithPermissions].
func (m *Machine) createWithPermissions(c *CreateWithPermissions) (res fsm.Result, err error) {
	if res := checkLevel4Settings(c.Conv, c.Kind, c.Permissions, &c.Options); res.Refused() {
		return res, nil
	}
	recordedAt := chat.Seq(2)
	if chat.IsPrivate(c.Conv) {
		recordedAt++ // after the first key
		res, err = m.createPrivate(&CreatePrivate{c.Create, c.Statement})
	} else {
		res, err = m.create(&c.Create)
	}
	if err != nil || res.Refused() {
		return res, err
	}
	h, _, err := m.find([]byte(c.Conv))
	if err != nil {
		return res, err
	}
	change := AlterWithPermissions{Permissions: c.Permissions, Options: c.Options}
	if c.Options.Listing == Listed {
		change.Fields, change.Open = chat.AlterOpen, true
	}
	if !res.Ack.Dup {
		_, err = (&action{m: m, h: h, user: c.Creator, role: chat.Owner, device: c.Device}).changeSettings(&change, nil)
		return res, err
	}
	// Acknowledging a conversation that was created with other permissions would make the caller rely on a restriction that
	// does not exist.
	if recordedAt <= h.Seq {
		e, err := rows.ReadEntry(m.tx.W, &h.Prefix, recordedAt)
		if err != nil || e.ClientID.IsZero() && alters(change.text())(&e.View) {
			return res, err
		}
	}
	return fsm.Refuse(chat.Exists, "a conversation with this ID already exists, and was created with different settings"), nil
}

// mayPost is like [Machine.mayWrite], but also applies the permission to post. That permission covers messages and edits, but
// not reactions, deletions or key changes.
func (m *Machine) mayPost(h *hot, user []byte, role chat.Role) (fsm.Result, error) {
	res, err := m.mayWrite(h, user, role)
	if err == nil && !res.Refused() && !m.may(h, role, rows.Post) {
		res = fsm.Refuse(chat.Forbidden, "only admins can post in this conversation").WithReason(chat.ReasonOnlyAdminsPost)
	}
	return res, err
}
