package conv

import (
	"cmp"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/wire"
)

// Once an edit has replaced the mentions, link preview, content type, custom data or buttons of a message, every later edit repeats the new value.
// Readers therefore need only the message and its latest edit.

// Edit is an edit with the fields of feature level 4. Like [Act] and [Revise], it finishes a streamed message unless More is set.
type Edit struct {
	Act
	SetsMentions bool // replace the message's mentions with Mentions
	Mentions     []chat.UserID
	ContentType  string    // the new content type; "" keeps the current one
	Data         chat.Data // the new custom data; "" keeps the current data
	More         bool      // the message remains unfinished
	Rewritten    bool      // the before-send webhook replaced the author's text

	Groups GroupMentions // requires SetsMentions and feature level 7

	SetsButtons bool // replace the message's buttons with Buttons; requires feature level 8
	Buttons     []chat.Button
}

// Tag implements [fsm.Command].
func (c Edit) Tag() fsm.Tag {
	if c.SetsButtons {
		return fsm.TagEditLevel4.At(fsm.Level8)
	}
	return c.Groups.tag(fsm.TagEditLevel4)
}

// AppendBody implements [fsm.Command].
func (c Edit) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *Edit) Walk(f *fsm.Codec) {
	c.Act.Walk(f)
	fsm.Texts(f, 8, &c.Mentions, chat.MentionsMax)
	fsm.Bool(f, 9, &c.SetsMentions)
	fsm.Text(f, 10, &c.ContentType)
	fsm.Text(f, 11, &c.Data)
	fsm.Bool(f, 12, &c.More)
	fsm.Bool(f, 13, &c.Rewritten)
	fsm.One(f, 14, &c.Groups)
	fsm.Bool(f, 15, &c.SetsButtons)
	walkButtons(f, 16, &c.Buttons)
	invalid := func(u chat.UserID) bool { return !chat.ValidUserID(string(u)) }
	if c.Type != chat.Edit || len(c.Mentions) > 0 && !c.SetsMentions || len(c.Buttons) > 0 && !c.SetsButtons || slices.ContainsFunc(c.Mentions, invalid) {
		f.Refuse()
	}
}

// applyEdit applies [Edit].
func (m *Machine) applyEdit(c *Edit) (fsm.Result, error) {
	r := revision{contentType: c.ContentType, data: c.Data, more: c.More, rewritten: c.Rewritten}
	if c.SetsMentions {
		r.mentions, r.groups = append([]chat.UserID{}, c.Mentions...), c.Groups
	}
	if c.SetsButtons {
		r.buttons = append([]chat.Button{}, c.Buttons...)
	}
	return m.actWith(&c.Act, r)
}

// revision is what a command sets besides the fields of [Act].
type revision struct {
	adds    bool   // the reaction joins the user's other reactions
	removes string // the reaction to remove

	mentions    []chat.UserID     // nil keeps the current mentions
	groups      GroupMentions     // the user groups among them
	preview     *chat.LinkPreview // nil keeps the link preview that the message was sent with
	contentType string
	data        chat.Data
	buttons     []chat.Button // nil keeps the current buttons
	asSent      bool          // see [chat.Structure] for these flags
	more        bool
	streamed    bool
	rewritten   bool
	pollClosed  bool
	call        *chat.CallSummary
}

// check validates the fields that an [Edit] adds to an [Act].
func (r *revision) check(conv chat.ConvID) fsm.Result {
	switch {
	case chat.IsPrivate(conv) && (r.contentType != "" || r.data != "" || r.rewritten || r.buttons != nil):
		return notSealed
	case !validContentType([]byte(r.contentType)):
		return badContentType
	}
	if code, msg := chat.CheckButtons(r.buttons); code != chat.OK {
		return fsm.Refuse(code, msg)
	}
	return checkData(r.data)
}

// repeats reports whether r matches the stored edit e of an earlier attempt, apart from the text.
func (r *revision) repeats(e *rows.View, was *chat.Structure) bool {
	if e.Erased() {
		return true
	}
	// The first attempt may have been applied below feature level 3, where the mentions of an edit are not stored.
	sameMentions := r.mentions == nil || len(e.Title) == 0 || slices.Equal(was.Mentions, r.mentions)
	return sameMentions && r.more == was.More && (r.data == "" || r.data == was.Data) && (r.contentType == "" || r.contentType == string(e.ContentType)) &&
		(r.buttons == nil || slices.Equal(r.buttons, was.Buttons))
}

// metadata returns the JSON metadata of the edit. mentions is a JSON object with the edit's mentions, or is empty. The output must
// never change, because it is stored and hashed.
func (r *revision) metadata(mentions []byte) []byte {
	fields := appendFlag(wire.AppendPreview(nil, r.preview), "as_sent", r.asSent)
	fields = appendFlag(appendFlag(appendFlag(fields, "more", r.more), "streamed", r.streamed), "rewritten", r.rewritten)
	fields = wire.AppendCallSummary(fields, r.call)
	return withFields(mentions, appendFlag(wire.AppendButtons(appendData(fields, r.data), r.buttons), "poll_closed", r.pollClosed))
}

// edit replaces the text of a message.
func (a *action) edit(msg *target, text string, r revision) (fsm.Result, error) {
	now, err := a.m.versionOf(a.h, msg)
	switch {
	case err != nil:
		return fsm.Result{}, err
	case !a.mayOn(msg.sender, rows.ChangeContent):
		return a.refuse(chat.Forbidden, "only the author of a message can edit it")
	case now.forwarded:
		return a.refuse(chat.Forbidden, "a forwarded message cannot be edited")
	case now.isCall:
		return a.refuse(chat.Forbidden, "the record of a call cannot be edited")
	case now.clicks:
		return a.refuse(chat.Forbidden, "a click cannot be edited, because it records which button was pressed")
	case msg.poll != nil:
		return a.refuse(chat.Forbidden, "a poll cannot be edited, because people have voted on its text; delete it and send a new one")
	case a.m.tx.Level < fsm.Level3 && len(msg.Edits) == rows.Level2EditsMax:
		return a.refuse(chat.Invalid, "this message has reached the limit of 64 edits")
	case r.more && !now.more: // otherwise a delayed update could overwrite the final text
		return a.refuse(chat.Invalid, "this message is finished, so it cannot be streamed; edit it without more, or send a new message")
	}
	if res := a.m.mayMentionGroups(a.h, &r.groups, a.role); res.Refused() {
		return a.keep(res)
	}
	r.preview, r.streamed = now.previewAfter(text), now.more
	r.contentType, r.data = cmp.Or(r.contentType, now.contentType), cmp.Or(r.data, now.data)
	if r.buttons == nil {
		r.buttons = now.editedButtons
	}
	return a.rewrite(msg, text, &r)
}

// rewrite appends an edit entry.
func (a *action) rewrite(msg *target, text string, r *revision) (fsm.Result, error) {
	mentions, err := a.replaceMentions(msg.seq, r.mentions, r.groups)
	if err != nil {
		return fsm.Result{}, err
	}
	if dropped := msg.Edited(a.h.Seq + 1); dropped != 0 {
		if err := a.m.eraseBody(a.h, dropped); err != nil {
			return fsm.Result{}, err
		}
	}
	metadata := r.metadata(mentions)
	if len(metadata) > chat.StructureBytesMax { // only with custom data, and only if the mentions and the preview are close to their limits too
		r.preview = &chat.LinkPreview{}
		metadata = r.metadata(mentions)
	}
	return a.annotate(msg, rows.View{Type: chat.Edit, ContentType: []byte(r.contentType), Text: []byte(text), Title: metadata})
}

// appendFlag appends a comma and a field with the value true to JSON metadata, if the flag is set.
func appendFlag(b []byte, name string, set bool) []byte {
	if !set {
		return b
	}
	return append(append(append(b, `,"`...), name...), `":true`...)
}

// appendData appends a comma and the field "data" to JSON metadata, unless there is no data.
func appendData(b []byte, data chat.Data) []byte {
	if data == "" {
		return b
	}
	return append(append(b, `,"data":`...), data...)
}

func checkData(data chat.Data) fsm.Result {
	if code, msg := data.Check(); code != chat.OK {
		return fsm.Refuse(code, msg)
	}
	return fsm.Result{}
}
