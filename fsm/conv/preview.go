package conv

import (
	"math"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// A link preview is stored in its message's JSON metadata. Adding a preview later, or removing it, is recorded as an edit that
// leaves the text unchanged, because released clients already understand edits. Every later edit repeats the preview, so
// readers need only the latest edit. Deleting the message erases the preview along with the edits.

// SetPreview adds a link preview to one of the sender's messages, for the case that the preview was not ready when the message
// was sent. If Preview is the zero value, it removes the preview instead. A message whose preview was removed can get
// another one only through [ReplacePreview].
type SetPreview struct {
	Conv     chat.ConvID
	Sender   chat.UserID
	Device   chat.DeviceID
	ClientID chat.ClientID
	Target   chat.Seq
	Preview  chat.LinkPreview
}

// Tag implements [fsm.Command].
func (SetPreview) Tag() fsm.Tag { return fsm.TagSetPreview }

// Subjects implements [fsm.Overwriter].
func (c SetPreview) Subjects() []string { return fsm.SubjectOf("text", c.Target) }

// Harmless implements [fsm.SometimesHarmless]. Only a removal needs protection, because a later edit can request a new preview.
func (c SetPreview) Harmless() bool { return c.Preview != chat.LinkPreview{} }

// AppendBody implements [fsm.Command].
func (c SetPreview) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *SetPreview) Walk(f *fsm.Codec) {
	walkAction(f, &c.Conv, &c.Sender, &c.Device, &c.ClientID)
	fsm.Uint(f, 5, &c.Target, math.MaxUint64)
	fsm.One(f, 6, (*linkPreview)(&c.Preview))
}

// ReplacePreview sets the link preview that the sender requested with an edit. Unlike [SetPreview], it also applies to a message
// that has or once had a preview. It has no effect if the message has changed again since that edit, so a slow web site cannot
// undo a later edit or a removal of the preview.
type ReplacePreview struct {
	SetPreview
	Edit chat.Seq // the edit that requested the preview
}

// Tag implements [fsm.Command].
func (ReplacePreview) Tag() fsm.Tag { return fsm.TagReplacePreview }

// AppendBody implements [fsm.Command].
func (c ReplacePreview) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *ReplacePreview) Walk(f *fsm.Codec) {
	c.SetPreview.Walk(f)
	fsm.Uint(f, 7, &c.Edit, math.MaxUint64)
	if c.Edit == 0 {
		f.Refuse()
	}
}

type linkPreview chat.LinkPreview

func (p *linkPreview) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &p.URL)
	fsm.Text(f, 2, &p.Title)
	fsm.Text(f, 3, &p.Text)
	fsm.Text(f, 4, &p.Site)
}

// fitPreview drops the link preview if it is invalid, does not match a link in the text, or is too large. A message is
// never rejected because of its preview.
func (v *AppendView) fitPreview() {
	if p := v.Preview; p != nil && (!p.Valid() || !chat.HasLink(string(v.Text), p.URL) || len(v.structure()) > chat.StructureBytesMax-threadBytes) {
		v.Preview = nil
	}
}

// setPreview applies [SetPreview].
func (m *Machine) setPreview(c *SetPreview) (fsm.Result, error) {
	return m.replacePreview(&ReplacePreview{SetPreview: *c})
}

// replacePreview applies [ReplacePreview], or a [SetPreview] if c.Edit is 0.
func (m *Machine) replacePreview(c *ReplacePreview) (fsm.Result, error) {
	a, res, err := m.start(c.Conv, c.Sender, c.Device, c.ClientID, func(e *rows.View) bool {
		return e.Type == chat.Edit && e.Target == c.Target && (e.Erased() || rows.StructureOf(e).Preview != nil)
	})
	if a == nil {
		return res, err
	}
	msg, err := m.message(a.h, []byte(a.user), c.Target)
	if err != nil {
		return res, err
	}
	if msg == nil || msg.Erased != 0 {
		m.tx.EraseCommand() // the command contains a link from a message that may have been deleted
	}
	res, err = m.mayWrite(a.h, []byte(a.user), a.role)
	switch {
	case err != nil:
		return res, err
	case res.Refused():
		return a.keep(res)
	case !chat.ValidID(c.Device):
		return badDevice, nil
	case chat.IsPrivate(c.Conv):
		return notSealed, nil
	case c.Preview != chat.LinkPreview{} && !c.Preview.Valid():
		return fsm.Refuse(chat.Invalid, "the link preview is malformed"), nil
	case msg == nil:
		return a.keep(noMessage)
	case msg.Erased != 0:
		return a.keep(fsm.Refuse(chat.Invalid, "this message has been deleted").WithReason(chat.ReasonMessageDeleted))
	case !a.mayOn(msg.sender, rows.ChangeContent):
		return a.refuse(chat.Forbidden, "only the sender of a message can remove its link preview")
	}
	return a.writePreview(msg, &c.Preview, c.Edit)
}

// writePreview appends the edit that changes the preview, unless the change is obsolete. requestedBy is the edit that requested
// the preview, or 0.
func (a *action) writePreview(msg *target, p *chat.LinkPreview, requestedBy chat.Seq) (fsm.Result, error) {
	now, err := a.m.versionOf(a.h, msg)
	if err != nil {
		return fsm.Result{}, err
	}
	if now.isCall { // it has no link, and an edit would replace its outcome
		return a.m.repeat(a.h, msg.seq, nil)
	}
	obsolete := now.preview != nil && (now.preview.URL == "" || p.URL != "")
	if requestedBy != 0 {
		obsolete = len(msg.Edits) == 0 || slices.Max(msg.Edits) != requestedBy || now.preview != nil && now.preview.URL == p.URL
	}
	if obsolete || p.URL != "" && !chat.HasLink(now.text, p.URL) {
		return a.m.repeat(a.h, msg.seq, nil)
	}
	return a.rewrite(msg, now.text, &revision{
		preview: p, asSent: !now.edited,
		contentType: now.contentType, data: now.data, more: now.more, streamed: now.streamed, rewritten: now.rewritten,
		buttons: now.editedButtons, pollClosed: now.pollClosed,
	})
}

// version is the current state of a message, after its latest edit.
type version struct {
	text      string
	edited    bool // the sender has edited the text; a change of only the preview does not count
	forwarded bool
	isCall    bool              // the message records a call
	preview   *chat.LinkPreview // nil if the message never had a link preview
	replaced  bool              // the preview was set by an edit

	contentType string    // "" unless an edit has set it
	data        chat.Data // "" unless an edit has set it
	more        bool
	streamed    bool
	rewritten   bool

	buttons       []chat.Button
	editedButtons []chat.Button // nil unless an edit has set them
	clicks        bool          // the message is a click on a button
	pollClosed    bool
}

func (m *Machine) versionOf(h *hot, msg *target) (version, error) {
	if m.tx.Level < fsm.Level3 {
		return version{}, nil
	}
	e, err := rows.ReadEntry(m.tx.W, &h.Prefix, msg.seq)
	s := rows.StructureOf(&e.View)
	v := version{text: string(e.Text), forwarded: s.Forward != nil, preview: s.Preview, more: s.More, rewritten: s.Rewritten}
	v.buttons, v.clicks, v.isCall = s.Buttons, s.Click != "", s.Call != nil
	if err != nil || len(msg.Edits) == 0 {
		return v, err
	}
	e, err = rows.ReadEntry(m.tx.W, &h.Prefix, slices.Max(msg.Edits))
	s = rows.StructureOf(&e.View)
	v.text, v.edited = string(e.Text), !s.AsSent
	v.contentType, v.data, v.more, v.streamed, v.rewritten = string(e.ContentType), s.Data, s.More, s.Streamed, s.Rewritten
	if s.Preview != nil {
		v.preview, v.replaced = s.Preview, true
	}
	v.pollClosed = s.PollClosed
	if s.Buttons != nil {
		v.buttons, v.editedButtons = s.Buttons, s.Buttons
	}
	return v, err
}

// previewAfter returns the link preview for the JSON metadata of an edit with the given text. The preview is removed
// if the text no longer contains its link.
func (v *version) previewAfter(text string) *chat.LinkPreview {
	switch {
	case v.preview != nil && !chat.HasLink(text, v.preview.URL):
		return &chat.LinkPreview{}
	case v.replaced:
		return v.preview
	}
	return nil
}

// withFields adds fields to a JSON object, creating the object if it is empty. Each field must begin with a comma.
func withFields(object, fields []byte) []byte {
	switch {
	case len(fields) == 0:
		return object
	case len(object) == 0:
		return slices.Concat([]byte("{"), fields[1:], []byte("}"))
	}
	return slices.Concat(object[:len(object)-1], fields, []byte("}"))
}
