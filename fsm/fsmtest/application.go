package fsmtest

import (
	"fmt"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// checkWithRights checks the wrapped command under the given rights.
func (m *Model) checkWithRights(ms int64, salt chat.Salt, c conv.WithRights, got fsm.Result) error {
	cmd, err := conv.Decode(c.Command)
	if err != nil {
		return err
	}
	m.as(c.Conv, c.Rights, chat.AppDevice, func() { err = m.Check(ms, salt, cmd, got) })
	return err
}

// as calls apply with the given rights. If they include the application role, the new entries of the conversation get the given device.
func (m *Model) as(id chat.ConvID, rights conv.Rights, device chat.DeviceID, apply func()) {
	in, before := m.Convs[id], 0
	m.rights = rights
	if in != nil {
		in.rights, before = rights, len(in.Entries)
	}
	apply()
	m.rights = conv.Rights{}
	if in == nil {
		in = m.Convs[id]
	}
	if in == nil {
		return
	}
	in.rights = conv.Rights{}
	for i := before; i < len(in.Entries) && rights.App; i++ {
		in.Entries[i].Device = device
	}
}

// acting returns the standing with which a user acts in the current command.
func (c *Conversation) acting(u chat.UserID) *Standing {
	if c.rights.App {
		return &Standing{Role: chat.Owner, Spans: []Span{{From: 1}}}
	}
	return c.Standings()[u]
}

// knowsAsApp reports whether the sender of a command may have learned with the application role that the conversation exists, from an entry
// or a stored rejection. A result then need not hide the conversation, even if the user has never been a member.
func (m *Model) knowsAsApp(cmd fsm.Command) bool {
	from := origin(cmd)
	in := m.Convs[from.Conv]
	return in != nil && m.level >= fsm.Level4 &&
		(slices.ContainsFunc(in.Entries, func(e chat.Entry) bool { return e.Sender == from.Sender && e.Device == chat.AppDevice }) ||
			slices.ContainsFunc(in.Refused[from.Sender], func(r Refusal) bool { return r.ID == from.ClientID && r.Code != chat.NotFound }))
}

// alwaysShared reports whether the history has been visible to new members since the conversation's creation. Former members can then
// delete what they have written with the application role after they left.
func (c *Conversation) alwaysShared() bool {
	var o Options
	for _, e := range c.Entries {
		o.follow(e)
		if o.SharedFrom != 1 {
			return false
		}
	}
	return true
}

// mayNotBegin reports whether the current command's rights forbid the first message of a conversation.
func (m *Model) mayNotBegin(c conv.Append) bool {
	return m.rights.NoDirect && c.Conv[:2] == "d~" && !m.saved(c.Conv, c.Sender)
}

func (c *Conversation) startErasure(user, by chat.UserID) {
	if c.erasures == nil {
		c.erasures = map[chat.UserID]rows.Erasure{}
	}
	c.erasures[user] = rows.Erasure{By: by, Scanned: c.erasures[user].Scanned, UpTo: chat.Seq(len(c.Entries))}
}

func (m *Model) eraseAll(ms int64, salt chat.Salt, c conv.EraseAll, got fsm.Result) fsm.Result {
	in, text := m.Convs[c.Conv], fmt.Sprintf(`{"erase_all":%q}`, c.User)
	if res, done := in.retried(m.level, ms, c.Actor, c.ClientID, got, func(e *chat.Entry) bool { return e.Type != chat.Edit || e.Body.Text != text }); done {
		return res
	}
	switch actor, author := in.acting(c.Actor), in.Standings()[c.User]; {
	case !actor.member():
		return m.refuse(c, in.membersOnly())
	case actor.Role < chat.Admin, actor.Role == chat.Admin && c.User != c.Actor && author != nil && author.Role >= chat.Admin:
		return m.refuse(c, chat.Forbidden)
	}
	in.startErasure(c.User, c.Actor)
	return in.add(ms, salt, altered(c, text))
}

func (m *Model) eraseUser(c conv.EraseUser) fsm.Result {
	if in := m.Convs[c.Conv]; in != nil && (in.Standings()[c.User] != nil || m.level >= fsm.Level5) {
		in.startErasure(c.User, c.User)
	}
	return fsm.Result{}
}

func (m *Model) eraseBatch(ms int64, salt chat.Salt, c conv.EraseBatch) fsm.Result {
	in := m.Convs[c.Conv]
	if in == nil {
		return fsm.Result{}
	}
	job := in.erasures[c.User]
	if job.Scanned != c.After || c.Through <= c.After || c.Through > job.UpTo {
		return fsm.Result{}
	}
	for i, seq := range c.Seqs {
		if seq > c.After && seq <= c.Through && in.Entries[seq-1].Sender == c.User {
			in.eraseEntry(ms, ownSalt(salt, i), in.Entries[seq-1], job.By)
		}
	}
	job.Scanned = c.Through
	in.erasures[c.User] = job
	return fsm.Result{}
}

// eraseEntry deletes the message that e is or edits, or removes the reaction that e is.
func (c *Conversation) eraseEntry(ms int64, salt chat.Salt, e chat.Entry, by chat.UserID) {
	if e.Type == chat.React && slices.ContainsFunc(c.held(e.Sender, e.Target), func(held chat.Entry) bool { return held.Seq == e.Seq }) {
		removal := chat.Body{Title: e.Body.Text}
		c.add(ms, salt, chat.Entry{Conv: e.Conv, Sender: e.Sender, Device: chat.EraseDevice, Type: chat.React, Target: e.Target, Body: removal})
	}
	if e.EditedMessage() != 0 {
		e = c.Entries[e.Target-1]
	}
	if e.Type != chat.Message || len(c.about(e.Seq, chat.Redact)) > 0 {
		return
	}
	redact := chat.Entry{Conv: e.Conv, Sender: by, Device: chat.EraseDevice, Type: chat.Redact, Target: e.Seq}
	if e.ThreadOnly {
		redact.Body.Title = fmt.Sprintf(`{"thread":%d}`, c.Thread(e.Seq))
	}
	c.add(ms, salt, redact)
	for _, text := range append([]chat.Entry{e}, c.about(e.Seq, chat.Edit)...) {
		if !text.Erased() {
			c.erase(text.Seq)
		}
	}
}

func (m *Model) report(ms int64, salt chat.Salt, c conv.Report, got fsm.Result) (res fsm.Result) {
	in := m.Convs[c.Conv]
	switch {
	case m.Deleted[c.Conv] != nil, in != nil && (in.Entries[0].Device != chat.AppDevice || in.Shown().Open):
		return refuse(chat.Forbidden)
	case in == nil && c.Text == "":
		return refuse(chat.NotFound)
	case in == nil:
		in = &Conversation{level: m.level}
		m.Convs[c.Conv] = in
		in.add(ms, ownSalt(salt, 0), chat.Entry{
			Conv: c.Conv, Sender: "chatnode", Device: chat.AppDevice, Type: chat.Created,
			Body: chat.Body{Title: "Reports", Kind: chat.Group, Policy: chat.AllHistory, MembersMax: 500},
		})
	}
	switch first := in.find(ms, c.Reporter, c.ClientID, got); {
	case first != nil && first.Type == chat.Message && (first.Erased() || c.Text == "" || first.Body.Text == c.Text):
		return in.ack(first.Seq, true)
	case first != nil:
		return refuse(chat.Conflict)
	case c.Text == "":
		return refuse(chat.NotFound)
	}
	message := conv.Append{Conv: c.Conv, Sender: c.Reporter, Device: "any", ClientID: c.ClientID, ContentType: chat.ReportContentType, Text: c.Text}
	message.KeepUnread = m.level >= fsm.Level10
	m.as(c.Conv, conv.Rights{App: true}, chat.AppDevice, func() { res = m.append(ms, salt, message, got) })
	return res
}

// erasing generates a report, or a command that starts or continues the deletion of a user's messages.
func (g *Generator) erasing(m *Model) fsm.Command {
	id, user := g.group(), g.User()
	if in := m.Convs[id]; in != nil {
		if job := in.erasures[user]; job.Running() {
			c := conv.EraseBatch{Conv: id, User: user, After: job.Scanned, Through: min(job.Scanned+chat.Seq(1+g.r.IntN(conv.EraseBatchMax)), job.UpTo)}
			for seq := c.After + 1; seq <= c.Through; seq++ { // the state machine must ignore the entries of other users
				c.Seqs = append(c.Seqs, seq)
			}
			return c
		}
	}
	report := chat.Report{Conv: id, Seq: chat.Seq(1 + g.r.IntN(9)), Sender: g.User(), Text: "spam"}
	c := oneOf[fsm.Command](g,
		conv.EraseAll{Conv: id, Actor: g.User(), Device: "phone", ClientID: g.id(), User: user},
		conv.EraseUser{Conv: id, User: user},
		conv.Report{Conv: oneOf(g, "reports", "reports", id), Reporter: user, ClientID: g.id(), Text: oneOf(g, "", report.Encode(), report.Encode())},
	)
	g.sent = append(g.sent, c)
	return c
}

// withRights sometimes wraps a user's command with the rights of the application or of a restricted token.
func (g *Generator) withRights(id chat.ConvID, cmd fsm.Command) fsm.Command {
	tag, _, _ := fsm.Split(conv.Unwrap(fsm.Encode(nil, cmd)))
	modeled := []fsm.Tag{
		fsm.TagAppend, fsm.TagAct, fsm.TagRevise, fsm.TagEditLevel4, fsm.TagSetPreview, fsm.TagReplacePreview,
		fsm.TagCreate, fsm.TagCreateWithPermissions, fsm.TagChangeMembers, fsm.TagAlter, fsm.TagAlterWithPermissions, fsm.TagPin, fsm.TagDelete,
		fsm.TagRestrict, fsm.TagEraseAll, fsm.TagReact,
	}
	if g.r.IntN(6) > 0 || !slices.Contains(modeled, tag.Base()) {
		return cmd
	}
	rights := oneOf(g, conv.Rights{App: true}, conv.Rights{App: true}, conv.Rights{NoDirect: true}, conv.Rights{App: true, NoDirect: true})
	return conv.WithRights{Conv: id, Rights: rights, Command: fsm.Encode(nil, cmd)}
}

func (c *Conversation) hasOwner() bool {
	for _, s := range c.Standings() {
		if s.Role == chat.Owner {
			return true
		}
	}
	return false
}
