package fsmtest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
)

// structure returns the expected JSON metadata of a message, such as its mentions, attachments and thread.
func (c *Conversation) structure(cmd conv.Append) string {
	var s struct {
		Mentions    []chat.UserID     `json:"mentions,omitempty"`
		Attachments []chat.Attachment `json:"attachments,omitempty"`
		Forward     *chat.Origin      `json:"forward,omitempty"`
		Preview     *chat.LinkPreview `json:"preview,omitempty"`
		Thread      chat.Seq          `json:"thread,omitempty"`
		Only        string            `json:"only,omitempty"`
		Everyone    chat.Everyone     `json:"everyone,omitempty"`
		More        bool              `json:"more,omitempty"`
		Rewritten   bool              `json:"rewritten,omitempty"`
		Data        chat.Data         `json:"data,omitempty"`
	}
	s.Mentions, s.Attachments = cmd.Mentions, cmd.Attachments
	s.Forward, s.Preview = cmd.Forward, cmd.Preview
	s.Everyone = cmd.Everyone
	s.More, s.Rewritten = cmd.More, cmd.Rewritten
	if badData(cmd.Data) == chat.OK {
		s.Data = cmd.Data
	}
	if cmd.ThreadOnly {
		s.Only = "thread"
	}
	if c != nil && cmd.Target > 0 && int(cmd.Target) <= len(c.Entries) {
		if thread := c.Thread(cmd.Target); thread != cmd.Target {
			s.Thread = thread
		}
	}
	var b strings.Builder
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	if err := e.Encode(s); err != nil {
		panic(err) // cannot happen with strings and numbers
	}
	return strings.TrimPrefix(strings.TrimSpace(b.String()), "{}")
}

// Thread returns the first message of the thread that contains seq.
func (c *Conversation) Thread(seq chat.Seq) chat.Seq {
	for e := c.Entries[seq-1]; e.Type == chat.Message && e.Target != 0; e = c.Entries[seq-1] {
		seq = e.Target
	}
	return seq
}

// Replies returns the messages of a thread, except its first message.
func (c *Conversation) Replies(thread chat.Seq) (list []chat.Entry) {
	for _, e := range c.Entries {
		if e.Type == chat.Message && e.Seq != thread && c.Thread(e.Seq) == thread {
			list = append(list, e)
		}
	}
	return list
}

// message returns the message seq if the user may act on it, and otherwise nil.
func (c *Conversation) message(u chat.UserID, seq chat.Seq) *chat.Entry {
	visible := c.ofMemberships(u) // a former member may still delete their own messages
	if c.rights.App || c.alwaysShared() {
		visible = c.Entries
	}
	if seq <= c.Trimmed || !slices.ContainsFunc(visible, func(e chat.Entry) bool { return e.Seq == seq && e.Type == chat.Message }) {
		return nil
	}
	return &c.Entries[seq-1]
}

// about returns the entries of the given type that refer to the message seq.
func (c *Conversation) about(seq chat.Seq, typ chat.EntryType) (list []chat.Entry) {
	for _, e := range c.Entries {
		if e.Target == seq && e.Type == typ && seq != 1 {
			list = append(list, e)
		}
	}
	return list
}

// Note returns the expected note of a message, as the given user sees it.
func (c *Conversation) Note(seq chat.Seq, u chat.UserID) chat.Note {
	n := c.storedNote(seq, u)
	if c.withholds(seq, c.permitted(u)) {
		return chat.Note{Seq: seq, Erased: true, Replies: n.Replies, RepliedMS: n.RepliedMS, Repliers: n.Repliers}
	}
	return n
}

// storedNote is like [Conversation.Note], but counts only deletions as deletions.
func (c *Conversation) storedNote(seq chat.Seq, u chat.UserID) chat.Note {
	n := chat.Note{Seq: seq, Erased: len(c.about(seq, chat.Redact)) > 0}
	edits, reacts, replies := c.about(seq, chat.Edit), c.about(seq, chat.React), c.Replies(seq)
	replies = c.counted(replies)
	if n.Erased {
		reacts = nil
	}
	seen := c.permitted(u)
	edits = slices.DeleteFunc(edits, func(e chat.Entry) bool {
		return !slices.ContainsFunc(seen, func(s chat.Entry) bool { return s.Seq == e.Seq })
	})
	if len(seen) == 0 || seen[len(seen)-1].Seq != c.Entries[len(c.Entries)-1].Seq { // a former member
		replies, reacts = nil, nil
	}
	for i, e := range slices.Backward(replies) {
		if i == len(replies)-1 {
			n.Replies, n.RepliedMS = uint64(len(replies)), e.TimeMS
		}
		if len(n.Repliers) < 3 && !slices.Contains(n.Repliers, e.Sender) {
			n.Repliers = append(n.Repliers, e.Sender)
		}
	}
	n.Preview = lastPreview(edits)
	if !onlyPreviews(edits) && !n.Erased {
		last := edits[len(edits)-1]
		n.Text, n.Edit, n.EditedMS = last.Body.Text, last.Seq, last.TimeMS
		s := last.Structure()
		n.ContentType, n.Data, n.More, n.Streamed = last.Body.ContentType, s.Data, s.More, s.Streamed
	}
	n.Reactions = countReactions(reacts)
	if len(reacts) > 0 {
		n.Own = c.reaction(u, seq).Body.Text
		for _, e := range c.held(u, seq) {
			if e.Body.Text != n.Own {
				n.OwnOthers = append(n.OwnOthers, e.Body.Text)
			}
		}
	}
	return n
}

// counted returns the replies that a thread's reply count includes. The replies are recounted whenever one is deleted at
// feature level 3 or later. If that has happened, the result omits all deleted replies, and otherwise it includes them.
func (c *Conversation) counted(replies []chat.Entry) []chat.Entry {
	deleted, last := map[chat.Seq]bool{}, chat.Seq(0)
	for _, r := range replies {
		for _, e := range c.about(r.Seq, chat.Redact) {
			deleted[r.Seq], last = true, max(last, e.Seq)
		}
	}
	return slices.DeleteFunc(replies, func(r chat.Entry) bool { return deleted[r.Seq] && last > c.level2 })
}

// reaction returns the user's latest reaction entry for a message.
func (c *Conversation) reaction(u chat.UserID, seq chat.Seq) (last chat.Entry) {
	for _, e := range c.about(seq, chat.React) {
		if e.Sender == u {
			last = e
		}
	}
	return last
}

// hideAck changes the acknowledgment for a former member to refer to the target message instead of the new entry.
func (m *Model) hideAck(c conv.Act, res fsm.Result) fsm.Result {
	in := m.Convs[c.Conv]
	if res.Refused() || m.level < fsm.Level3 || in.Shown().Open {
		return res
	}
	s := in.acting(c.Sender)
	if s.member() || s != nil && slices.ContainsFunc(s.Spans, func(sp Span) bool { return sp.From <= res.Ack.Seq && res.Ack.Seq <= sp.To }) {
		return res
	}
	return in.ack(c.Target, res.Ack.Dup)
}

func (m *Model) sameText(c conv.Act, text string) bool {
	bare := strings.NewReplacer("\ufe0f", "").Replace
	return text == c.Text || m.level >= fsm.Level3 && c.Type == chat.React && bare(text) == bare(c.Text)
}

func (m *Model) badAct(c conv.Act) chat.Code {
	switch {
	case c.Type == chat.Edit:
		return badMessage(conv.Append{Device: c.Device, Text: c.Text})
	case !chat.ValidID(string(c.Device)):
		return chat.Invalid
	case c.Type == chat.Redact && c.Text == "":
		return chat.OK
	case c.Type != chat.React:
		return chat.Invalid
	case len(c.Text) > 64, len(c.Text) > 32 && m.level < fsm.Level3:
		return chat.TooLarge
	case !utf8.ValidString(c.Text):
		return chat.InvalidUTF8
	case strings.Contains(c.Text, " "):
		return chat.Invalid
	}
	return chat.OK
}

func (m *Model) act(ms int64, salt chat.Salt, edit conv.Edit, got fsm.Result) fsm.Result {
	return m.actOrReact(ms, salt, edit, conv.React{}, got)
}

// actOrReact is like act. If the command is a [conv.React], edit is derived from it.
func (m *Model) actOrReact(ms int64, salt chat.Salt, edit conv.Edit, react conv.React, got fsm.Result) fsm.Result {
	c, in := edit.Act, m.Convs[edit.Conv]
	if res, done := in.retried(m.level, ms, c.Sender, c.ClientID, got, func(e *chat.Entry) bool {
		return e.Type != c.Type || e.Target != c.Target || !e.Erased() && !m.repeatsAct(edit, e) || react.Remove && !m.sameEmoji(react.Text, e.Body.Title)
	}); done {
		return res
	}
	s, msg, removable := in.acting(c.Sender), in.message(c.Sender, c.Target), react.Remove || len(in.held(c.Sender, c.Target)) > 0
	own := msg != nil && msg.Sender == c.Sender
	switch {
	case in.Restriction(c.Sender).Banned && !m.rights.App:
		return m.refuse(c, in.outsider(c.Sender))
	case c.Type != chat.Redact && !s.member() && in.archived():
		return m.refuse(c, in.outsider(c.Sender))
	case s.member() && (c.Type != chat.Redact || c.Text != "" || !own && s.Role < chat.Admin) && in.archived():
		return m.refuse(c, chat.Forbidden)
	case m.level >= fsm.Level3 && s != nil && c.Text == "" && (c.Type == chat.Redact && (own || m.rights.App) || c.Type == chat.React && removable):
	case !s.member():
		return m.refuse(c, in.outsider(c.Sender))
	case s.Role < chat.Writer, in.blocked(c.Sender), in.restricted(ms, c.Sender), c.Type == chat.Edit && in.adminsOnly(s.Role):
		return m.refuse(c, chat.Forbidden)
	}
	if code := cmp.Or(m.badAct(c), badData(edit.Data)); code != chat.OK {
		return refuse(code)
	}
	if msg == nil {
		return m.refuse(c, chat.Invalid)
	}
	note := in.storedNote(c.Target, c.Sender)
	edits := in.about(c.Target, chat.Edit)
	var title, contentType string
	admin := m.rights.App || s.Role >= chat.Admin && in.Entries[0].Body.Kind != chat.Direct
	switch {
	case note.Erased && c.Type == chat.Redact:
		return in.ack(in.about(c.Target, chat.Redact)[0].Seq, true)
	case note.Erased:
		return m.refuse(c, chat.Invalid)
	case c.Type == chat.Edit && (!own || msg.Structure().Forward != nil), c.Type == chat.Redact && !own && !admin:
		return m.refuse(c, chat.Forbidden)
	case c.Type == chat.Edit && len(edits) == 64 && m.level < fsm.Level3:
		return m.refuse(c, chat.Invalid)
	case edit.More && !in.latest(msg).Structure().More:
		return m.refuse(c, chat.Invalid)
	case c.Type == chat.Edit:
		s := in.edited(msg, edit)
		title, contentType = s.title(), s.contentType
	case c.Type == chat.Redact && msg.ThreadOnly:
		title = fmt.Sprintf(`{"thread":%d}`, in.Thread(msg.Seq))
	case c.Type == chat.React:
		return m.changeReactions(ms, salt, c, react)
	}
	res := in.add(ms, salt, entry(c, c.Type, c.Target, chat.Body{ContentType: contentType, Text: c.Text, Title: title}))
	if c.Type == chat.Redact {
		in.erase(c.Target)
		for _, e := range edits {
			in.erase(e.Seq)
		}
	}
	return res
}

func (c *Conversation) erase(seq chat.Seq) {
	e := &c.Entries[seq-1]
	e.BodyHash = chat.BodyHash(e.Salt, &e.Body, nil)
	e.Salt, e.Body = chat.Salt{}, chat.Body{}
	c.dropSeed(seq)
}

// act generates a random edit, deletion or reaction, usually for one of a few messages.
func (g *Generator) act() fsm.Command {
	c := conv.Act{
		Conv: g.group(), Sender: g.User(), Device: "phone", ClientID: g.id(),
		Type:   []chat.EntryType{chat.Edit, chat.Edit, chat.React, chat.React, chat.React, chat.Redact, chat.Message}[g.r.IntN(7)],
		Target: chat.Seq(g.r.IntN(25) * (1 + g.r.IntN(3))),
	}
	switch c.Type {
	case chat.Edit:
		c.Text = g.text()
	case chat.React:
		c.Text = []string{"", "👍", "👍\ufe0f", "❤️", "no way"}[g.r.IntN(5)]
	}
	g.sent = append(g.sent, c)
	return c
}

// files are sample attachments. The last one is invalid.
var files = []chat.Attachment{
	{Name: "a <b> & \"c\".png", Type: "image/png", Size: 7, URL: "https://files.example.org/a?b=c&d", Width: 3, Height: 4, Alt: "茶"},
	{Name: "b", Reference: "bucket/b"}, {Name: "c/d", Reference: "x"},
}

// post generates a random message that is a reply, mentions users or has attachments.
func (g *Generator) post() fsm.Command {
	c := conv.Append{Conv: g.group(), Sender: g.User(), Device: "phone", ClientID: g.id(), Text: g.text(), Target: chat.Seq(g.r.IntN(40))}
	for range g.r.IntN(3) {
		c.Mentions = append(c.Mentions, g.User())
	}
	if g.r.IntN(4) == 0 {
		c.Attachments = files[g.r.IntN(3):]
		c.Attachments = c.Attachments[:g.r.IntN(len(c.Attachments)+1)]
	}
	g.sent = append(g.sent, c)
	return c
}
