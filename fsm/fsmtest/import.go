package fsmtest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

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
	case in == nil, !in.importing && !c.Extend, in.source != c.Source, c.After != in.imported:
		return fsm.Result{}
	}
	in.inBatch = true
	defer func() { in.inBatch = false }()
	head := chat.Seq(len(in.Entries))
	if !in.importing {
		defer in.catchUp(in.Entries[head-1].MsgNo)
	} else if c.Last || slices.ContainsFunc(c.Entries, func(e conv.ImportEntry) bool { return e.Op == conv.ImportMessage }) {
		defer in.readAll()
	}
	for i, e := range c.Entries {
		var originalMS int64
		if len(in.Entries) > 0 && in.stamp(e.TimeMS) != e.TimeMS {
			originalMS, e.TimeMS = e.TimeMS, in.stamp(e.TimeMS)
		}
		if e.Target > c.After {
			e.Target += head - c.After
		}
		switch {
		case cmp.Or(originalMS, e.TimeMS) > ms, originalMS != 0 && !c.Extend:
			return refuse(chat.Invalid)
		case in.changedHere(e):
			return refuse(chat.Conflict)
		}
		if res := m.importEntry(ownSalt(salt, i), c.Conv, e, originalMS); res.Refused() {
			return res
		}
		added := &in.Entries[len(in.Entries)-1]
		added.Sender, added.Device, added.ClientID = e.Sender, chat.ImportDevice, chat.ClientID{}
		in.imported = added.Seq
	}
	in.importing = in.importing && !c.Last
	return fsm.Result{}
}

// changedHere reports whether an imported entry would overwrite a text or a membership that no import wrote.
func (c *Conversation) changedHere(e conv.ImportEntry) bool {
	return slices.ContainsFunc(c.Entries, func(old chat.Entry) bool {
		edits := e.Op == conv.ImportEdit && (old.Seq == e.Target || old.EditedMessage() == e.Target)
		return old.Device != chat.ImportDevice && (edits || slices.ContainsFunc(e.Changes, func(ch chat.Change) bool {
			return slices.ContainsFunc(old.Body.Changes, func(was chat.Change) bool { return was.User == ch.User })
		}))
	})
}

// uncounted reports whether a message is excluded from the conversation's unread count from the start.
func uncounted(e chat.Entry) bool { return e.ThreadOnly || e.Device == chat.ImportDevice }

// catchUp advances the read positions that had reached the message `before`, if there are later ones.
func (c *Conversation) catchUp(before chat.MsgNo) {
	head := c.Entries[len(c.Entries)-1]
	for u, s := range c.Standings() {
		if k := c.Marks[u]; s.member() && head.MsgNo > before && c.Entries[max(k.Read, 1)-1].MsgNo >= before {
			flags := k.Flags
			k.readTo(head.Seq)
			k.Flags = flags
		}
	}
}

func (m *Model) importEntry(salt chat.Salt, id chat.ConvID, e conv.ImportEntry, originalMS int64) fsm.Result {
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
		if originalMS != 0 {
			title = "{" + strings.TrimPrefix(fmt.Sprintf(`%s,"original_time":%d}`, strings.Trim(title, "{}"), originalMS), ",")
		}
		out.Type, out.Body = chat.Message, chat.Body{ContentType: e.ContentType, Text: e.Text, Title: title}
		defer in.followImported(e)
	case conv.ImportReact:
		out.Type, out.Body.Text = chat.React, e.Text
	case conv.ImportUnreact:
		out.Type, out.Body.Title = chat.React, e.Text
	case conv.ImportEdit:
		title := cmp.Or(in.structure(conv.Append{Mentions: e.Mentions}), `{"mentions":[]}`)
		out.Type, out.Body = chat.Edit, chat.Body{ContentType: e.ContentType, Text: e.Text, Title: title}
	case conv.ImportErase:
		return m.act(e.TimeMS, salt, conv.Edit{Act: conv.Act{Conv: id, Sender: owner, Device: "d", ClientID: key, Type: chat.Redact, Target: e.Target}}, fsm.Result{})
	case conv.ImportPin, conv.ImportUnpin:
		return m.pin(e.TimeMS, salt, conv.Pin{Conv: id, Actor: owner, Device: "d", ClientID: key, Target: e.Target, Unpin: e.Op == conv.ImportUnpin}, fsm.Result{})
	case conv.ImportSettings:
		return m.alter(e.TimeMS, salt, importedSettings(conv.Alter{Conv: id, Actor: owner, Device: "d", ClientID: key}, e), fsm.Result{})
	}
	return in.add(e.TimeMS, salt, out)
}

func importedSettings(base conv.Alter, e conv.ImportEntry) conv.AlterWithPermissions {
	c := conv.AlterWithPermissions{Alter: base, Permissions: e.Permissions, Options: conv.Options{MembersMax: e.MembersMax}}
	if e.Text != "" || e.Set&conv.ImportSetTopic != 0 {
		c.Fields, c.Topic = chat.AlterTopic, e.Text
	}
	if e.Set&conv.ImportSetTitle != 0 {
		c.Fields, c.Title = c.Fields|chat.AlterTitle, e.Title
	}
	if e.Set&conv.ImportSetPublic != 0 {
		c.Fields |= chat.AlterOpen
	}
	if e.Set&conv.ImportSetArchived != 0 {
		c.Options.Archiving = conv.Unarchive
	}
	if e.Set&conv.ImportSetAdminsOnly != 0 {
		c.Permissions.Post = chat.PermitMembers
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

// followImported makes the sender of an imported reply follow its thread.
func (c *Conversation) followImported(e conv.ImportEntry) {
	if e.Target != 0 {
		seq := chat.Seq(len(c.Entries))
		thread := c.Thread(seq)
		c.join(thread, seq, e.Sender)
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
	return in != nil && in.importing && !slices.Contains([]fsm.Tag{fsm.TagCreate, fsm.TagCreateWithPermissions, fsm.TagDelete}, cmd.Tag().Base())
}
