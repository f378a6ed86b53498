package fsmtest

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
)

// link is the only URL that occurs in generated messages.
const link = "https://tea.example/a"

func hasLink(text string) bool { return slices.Contains(strings.Fields(text), link) }

func (m *Model) saved(in chat.ConvID, user chat.UserID) bool {
	return m.level >= fsm.Level3 && in == chat.DirectID(user, user)
}

// repeats reports whether a command is a retry of the message e, which must not be erased.
func (c *Conversation) repeats(e *chat.Entry, cmd conv.Append) bool {
	was := e.Structure()
	if f := was.Forward; f != nil && (cmd.SourceGone || cmd.Forward != nil && cmd.Forward.Sender == f.Sender && cmd.Forward.TimeMS == f.TimeMS) {
		return true
	}
	if was.Rewritten || cmd.Rewritten {
		cmd.Text = e.Body.Text
	}
	cmd.Preview, cmd.Rewritten = was.Preview, was.Rewritten
	return badData(cmd.Data) == chat.OK && sameBody(e.Body, chat.Body{ContentType: cmd.ContentType, Text: cmd.Text, Title: c.structure(cmd)})
}

// lastPreview returns the link preview from the last of the entries that has one.
func lastPreview(entries []chat.Entry) (p *chat.LinkPreview) {
	for _, e := range entries {
		p = cmp.Or(e.Structure().Preview, p)
	}
	return p
}

// onlyPreviews reports whether all edits changed only the link preview.
func onlyPreviews(edits []chat.Entry) bool {
	return !slices.ContainsFunc(edits, func(e chat.Entry) bool { return !e.Structure().AsSent })
}

// editStructure is the JSON metadata of an edit.
type editStructure struct {
	Mentions []chat.UserID     `json:"mentions,omitzero"`
	Preview  *chat.LinkPreview `json:"preview,omitempty"`
	AsSent   bool              `json:"as_sent,omitempty"`

	More      bool      `json:"more,omitempty"`
	Streamed  bool      `json:"streamed,omitempty"`
	Rewritten bool      `json:"rewritten,omitempty"`
	Data      chat.Data `json:"data,omitempty"`

	contentType string // stored in the entry's body
}

func (s editStructure) title() string {
	b, _ := json.Marshal(s) // cannot fail with strings and booleans
	return strings.TrimPrefix(string(b), "{}")
}

// edited returns the metadata of an edit of the message msg.
func (c *Conversation) edited(msg *chat.Entry, cmd conv.Edit) editStructure {
	edits := c.about(msg.Seq, chat.Edit)
	s := editStructure{Preview: lastPreview(edits), More: cmd.More, Streamed: c.latest(msg).Structure().More, Rewritten: cmd.Rewritten}
	if len(edits) > 0 {
		last := c.latest(msg)
		s.Mentions, s.Data, s.contentType = last.Structure().Mentions, last.Structure().Data, last.Body.ContentType
	}
	if cmd.SetsMentions {
		s.Mentions = append([]chat.UserID{}, cmd.Mentions...)
	}
	s.Data, s.contentType = cmp.Or(cmd.Data, s.Data), cmp.Or(cmd.ContentType, s.contentType)
	if cmp.Or(s.Preview, msg.Structure().Preview) != nil && !hasLink(cmd.Text) {
		s.Preview = &chat.LinkPreview{}
	}
	return s
}

func (m *Model) setPreview(ms int64, salt chat.Salt, c conv.SetPreview, requestedBy chat.Seq, got fsm.Result) fsm.Result {
	in := m.Convs[c.Conv]
	if res, done := in.retried(m.level, ms, c.Sender, c.ClientID, got, func(e *chat.Entry) bool {
		return e.Type != chat.Edit || e.Target != c.Target || !e.Erased() && e.Structure().Preview == nil
	}); done {
		return res
	}
	s, msg := in.acting(c.Sender), in.message(c.Sender, c.Target)
	switch {
	case !s.member():
		return m.refuse(c, in.outsider(c.Sender))
	case s.Role < chat.Writer, in.blocked(c.Sender), in.restricted(ms, c.Sender), in.archived():
		return m.refuse(c, chat.Forbidden)
	case msg == nil || msg.Erased():
		return m.refuse(c, chat.Invalid)
	case msg.Sender != c.Sender:
		return m.refuse(c, chat.Forbidden)
	}
	edits := in.about(c.Target, chat.Edit)
	versions := append([]chat.Entry{*msg}, edits...)
	text, now := versions[len(edits)].Body.Text, lastPreview(versions)
	switch {
	case c.Preview.URL != "" && !hasLink(text),
		requestedBy == 0 && now != nil && (now.URL == "" || c.Preview.URL != ""),
		requestedBy != 0 && (len(edits) == 0 || edits[len(edits)-1].Seq != requestedBy || now != nil && now.URL == c.Preview.URL):
		return in.ack(c.Target, true)
	}
	edit, last := in.edited(msg, conv.Edit{Act: conv.Act{Text: text}}), in.latest(msg).Structure()
	edit.More, edit.Streamed, edit.Rewritten = last.More, last.Streamed, last.Rewritten
	edit.Preview, edit.AsSent = &c.Preview, onlyPreviews(edits)
	return in.add(ms, salt, entry(c, chat.Edit, c.Target, chat.Body{ContentType: edit.contentType, Text: text, Title: edit.title()}))
}

// copying sometimes turns a message into a forward, adds a link to it, or replaces it with a link preview command.
func (g *Generator) copying(m *Model, c conv.Append) fsm.Command {
	preview := chat.LinkPreview{URL: link, Title: "Tea", Text: oneOf(g, "", "green")}
	switch g.r.IntN(12) {
	case 0:
		c.Forward = &chat.Origin{Sender: g.User(), TimeMS: Epoch}
	case 1:
		c.Text, c.Attachments, c.SourceGone = "", nil, true
	case 2:
		c.Preview = &preview // a preview whose link is not in the text
	case 3, 4:
		c.Text, c.Preview = "see "+link, oneOf(g, nil, &preview)
	case 5, 6, 7:
		var linked []chat.Entry
		for _, id := range slices.Sorted(maps.Keys(m.Convs)) {
			all := m.Convs[id].Entries
			linked = append(linked, slices.DeleteFunc(slices.Clone(all[max(len(all)-20, 0):]), func(e chat.Entry) bool { return !hasLink(e.Body.Text) })...)
		}
		if len(linked) == 0 {
			break
		}
		e := oneOf(g, linked...)
		if e.Type == chat.Edit && m.level >= fsm.Level4 {
			late := conv.SetPreview{Conv: e.Conv, Sender: e.Sender, Device: "phone", ClientID: c.ClientID, Target: e.Target, Preview: preview}
			return conv.ReplacePreview{SetPreview: late, Edit: e.Seq}
		}
		edit := conv.Act{Conv: e.Conv, Sender: e.Sender, Device: "phone", ClientID: c.ClientID, Type: chat.Edit, Target: e.Seq, Text: oneOf(g, link, link+"b")}
		return oneOf[fsm.Command](g, edit, conv.SetPreview{
			Conv: e.Conv, Sender: oneOf(g, e.Sender, e.Sender, c.Sender), Device: "phone", ClientID: c.ClientID, Target: e.Seq,
			Preview: oneOf(g, preview, chat.LinkPreview{}),
		})
	}
	return c
}
