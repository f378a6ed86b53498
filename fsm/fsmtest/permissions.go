package fsmtest

import (
	"encoding/json"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
)

// Permissions returns the conversation's current permissions by replaying its entries.
func (c *Conversation) Permissions() (p chat.Permissions) {
	for _, e := range c.Entries {
		if e.Type == chat.Edit && e.Target == 1 && json.Unmarshal([]byte(e.Body.Text), &p) != nil {
			panic("the model cannot decode a settings change that it wrote itself")
		}
	}
	return p
}

// adminsOnly reports whether the conversation's permissions forbid a member with the given role to post.
func (c *Conversation) adminsOnly(role chat.Role) bool {
	return role < chat.Admin && c.Permissions().Post == "admins"
}

// mayInvite reports whether a member with the given role may add members and create invitations.
func (c *Conversation) mayInvite(role chat.Role) bool {
	return role >= chat.Admin || role == chat.Writer && c.Permissions().Invite == "members"
}

// grants reports whether a permission that only admins have by default extends to a user who is not an admin.
func (c *Conversation) grants(p chat.Permission, ms int64, user chat.UserID) bool {
	return p == "members" && c.acting(user).Role == chat.Writer && !c.restricted(ms, user)
}

func validPermissions(p chat.Permissions) bool {
	return !slices.ContainsFunc(chat.PermissionFields, func(f chat.PermissionField) bool {
		return !slices.Contains([]chat.Permission{"", "admins", "members"}, *f.In(&p))
	})
}

func (m *Model) createWithPermissions(ms int64, salt chat.Salt, c conv.CreateWithPermissions, got fsm.Result) fsm.Result {
	if !validPermissions(c.Permissions) || !validOptions(c.Options, c.Kind) || c.Kind == chat.Direct && !c.Permissions.IsZero() {
		return refuse(chat.Invalid)
	}
	res := m.create(ms, salt, c.Create, got)
	if res.Refused() {
		return res
	}
	settings := conv.AlterWithPermissions{Permissions: c.Permissions, Options: c.Options}
	if c.Options.Listing == conv.Listed {
		settings.Fields, settings.Open = chat.AlterOpen, true
	}
	in, e := m.Convs[c.Conv], altered(c, change(settings))
	e.ClientID = chat.ClientID{}
	if !res.Ack.Dup {
		in.add(ms, salt, e)
	} else if len(in.Entries) < 2 || !in.Entries[1].ClientID.IsZero() || in.Entries[1].Body.Text != e.Body.Text {
		return refuse(chat.Exists)
	}
	return res
}

// withPermissions sometimes adds permissions and options to a command that creates or changes a conversation, or replaces a
// command with one of the channel directory.
func (g *Generator) withPermissions(m *Model, cmd fsm.Command) fsm.Command {
	p := chat.Permissions{
		Post:     oneOf[chat.Permission](g, "", "", "", "admins", "admins", "members", "members", "members", "owners"),
		Invite:   oneOf[chat.Permission](g, "", "admins", "members", "members"),
		Everyone: oneOf[chat.Permission](g, "", "admins", "members"),
	}
	for _, f := range chat.PermissionFields {
		if level := fsm.Level(f.Level); level > fsm.Level4 && level <= m.level {
			*f.In(&p) = oneOf[chat.Permission](g, "", "admins", "members", "members")
		}
	}
	p, o := oneOf(g, p, p, chat.Permissions{}), oneOf(g, g.options(), g.options(), conv.Options{})
	switch c := cmd.(type) {
	case conv.Accept:
		return g.joining(c)
	case conv.Create:
		o.Policy, o.ShareHistory = 0, false
		if !p.IsZero() || o != (conv.Options{}) {
			return conv.CreateWithPermissions{Create: c, Permissions: p, Options: o}
		}
	case conv.Alter:
		bare := conv.Alter{Conv: c.Conv, Actor: c.Actor, Device: c.Device, ClientID: c.ClientID}
		if m.level >= fsm.Level6 && g.r.IntN(4) == 0 {
			bare.Fields, bare.Topic = chat.AlterTopic, "news"
			return bare
		}
		public := bare
		public.Fields, public.Open = chat.AlterOpen, true
		if o.Listing == conv.Listed {
			c = oneOf(g, c, public, public)
		}
		if !p.IsZero() || o != (conv.Options{}) {
			return conv.AlterWithPermissions{Alter: oneOf(g, c, c, bare), Permissions: p, Options: o}
		}
	}
	return cmd
}
