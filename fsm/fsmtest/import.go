package fsmtest

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// importBatch applies [conv.Import]. The model covers the imports of groups and channels that have an owner.
func (m *Model) importBatch(ms int64, salt chat.Salt, c conv.Import) fsm.Result {
	in := m.Convs[c.Conv]
	switch {
	case m.Deleted[c.Conv] != nil, in != nil && in.source == "":
		return refuse(chat.Exists)
	case in == nil && c.After == 0 && len(c.Entries) > 0:
		in = &Conversation{source: c.Source, importing: true, level: m.level}
		m.Convs[c.Conv] = in
	case in == nil, !in.importing, in.source != c.Source, int(c.After) != len(in.Entries):
		return fsm.Result{}
	}
	if c.Last || slices.ContainsFunc(c.Entries, func(e conv.ImportEntry) bool { return e.Op == conv.ImportMessage }) {
		defer in.readAll()
	}
	for i, e := range c.Entries {
		if e.TimeMS > ms || len(in.Entries) > 0 && in.stamp(e.TimeMS) != e.TimeMS {
			return refuse(chat.Invalid)
		}
		if res := m.importEntry(ownSalt(salt, i), c.Conv, e); res.Refused() {
			return res
		}
		added := &in.Entries[len(in.Entries)-1]
		added.Sender, added.Device, added.ClientID = e.Sender, chat.ImportDevice, chat.ClientID{}
	}
	in.importing = !c.Last
	return fsm.Result{}
}

func (m *Model) importEntry(salt chat.Salt, id chat.ConvID, e conv.ImportEntry) fsm.Result {
	in, key := m.Convs[id], IDv4(uint64(len(m.Convs[id].Entries)))
	var owner chat.UserID
	for u, s := range in.Standings() {
		if s.Role == chat.Owner {
			owner = u
		}
	}
	out := chat.Entry{Conv: id, Sender: e.Sender, Device: chat.ImportDevice, Target: e.Target, ThreadOnly: e.ThreadOnly}
	switch e.Op {
	case conv.ImportCreate:
		most := map[chat.Kind]uint32{chat.Group: 500, chat.Channel: 10_000}[e.Kind]
		out.Type, out.Body = chat.Created, chat.Body{Kind: e.Kind, Title: e.Text, Policy: chat.AllHistory, MembersMax: most, Changes: e.Changes}
	case conv.ImportMembers:
		out.Type, out.Body.Changes = chat.MemberAdded, e.Changes
		if e.Changes[0].Role == chat.NoRole {
			out.Type = chat.MemberRemoved
		} else if in.Standings()[e.Changes[0].User].member() {
			out.Type = chat.RoleChanged
		}
	case conv.ImportMessage:
		title := in.structure(conv.Append{Mentions: e.Mentions, Attachments: e.Attachments, Target: e.Target, ThreadOnly: e.ThreadOnly})
		out.Type, out.Body = chat.Message, chat.Body{ContentType: e.ContentType, Text: e.Text, Title: title}
		defer in.followImported(e)
	case conv.ImportReact:
		out.Type, out.Body.Text = chat.React, e.Text
	case conv.ImportErase:
		return m.act(e.TimeMS, salt, conv.Edit{Act: conv.Act{Conv: id, Sender: owner, Device: "d", ClientID: key, Type: chat.Redact, Target: e.Target}}, fsm.Result{})
	case conv.ImportPin:
		return m.pin(e.TimeMS, salt, conv.Pin{Conv: id, Actor: owner, Device: "d", ClientID: key, Target: e.Target}, fsm.Result{})
	case conv.ImportSettings:
		return m.alter(e.TimeMS, salt, importedSettings(conv.Alter{Conv: id, Actor: owner, Device: "d", ClientID: key}, e), fsm.Result{})
	}
	return in.add(e.TimeMS, salt, out)
}

func importedSettings(base conv.Alter, e conv.ImportEntry) conv.AlterWithPermissions {
	c := conv.AlterWithPermissions{Alter: base, Options: conv.Options{MembersMax: e.MembersMax}}
	if e.Text != "" {
		c.Fields, c.Topic = chat.AlterTopic, e.Text
	}
	if e.Public {
		c.Fields, c.Open, c.Options.Listing = c.Fields|chat.AlterOpen, true, conv.Listed
	}
	if e.Archived {
		c.Options.Archiving = conv.Archive
	}
	if e.AdminsOnly {
		c.Permissions.Post = chat.PermitAdmins
	}
	return c
}

// followImported makes the members who take part in an imported reply follow its thread. All followers have read the reply.
func (c *Conversation) followImported(e conv.ImportEntry) {
	if e.Target != 0 {
		seq := chat.Seq(len(c.Entries))
		thread := c.Thread(seq)
		c.join(thread, seq, slices.Concat(e.Mentions, []chat.UserID{e.Sender})...)
		for u := range c.followers[thread] {
			c.followers[thread][u] = seq
		}
	}
}

func (c *Conversation) readAll() {
	for u, s := range c.Standings() {
		if s.member() {
			c.Marks[u].readTo(chat.Seq(len(c.Entries)))
			c.Marks[u].Flags &^= rows.Mentioned
		}
	}
}

// waitsForImport reports whether a command would append to a conversation whose import is incomplete.
func (m *Model) waitsForImport(cmd fsm.Command) bool {
	in := m.Convs[origin(cmd).Conv]
	return in != nil && in.importing && !slices.Contains([]fsm.Tag{fsm.TagCreate, fsm.TagCreateWithPermissions, fsm.TagDelete}, cmd.Tag())
}
