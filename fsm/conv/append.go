package conv

import (
	"cmp"
	"strconv"
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/ids"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/sabotage"
	"github.com/chatnode/chatnode/wire"
)

// append appends one message.
//
// The retry check comes first: an accepted message must answer the same for as
// long as it is remembered, even to a sender who has since left. Membership is
// checked here and not at the edge, because here it cannot race with a removal.
func (m *Machine) append(v *AppendView) (fsm.Result, error) {
	if len(v.Direct) > 0 && !isDirectOf(v.Conv, v.Sender, v.Direct) {
		return fsm.Refuse(chat.Invalid, "the conversation ID does not match the direct conversation between the sender and the recipient"), nil
	}
	h, _, err := m.findAbridged(v.Conv)
	if err != nil {
		return fsm.Result{}, err
	}
	if h == nil {
		if len(v.Direct) == 0 {
			return notFound, nil
		}
		return m.openDirect(v)
	}
	if h.Importing && m.importedMS == 0 {
		return m.importInProgress(h, v.Sender), nil
	}
	seq, err := m.seen(h, &v.ClientID, v.Sender)
	if err != nil {
		return fsm.Result{}, err
	}
	if seq != 0 && !sabotage.NoDedup() {
		return m.retry(h, seq, v.Sender, func(e *rows.View) bool {
			was, resealed := rows.StructureOf(e), chat.IsPrivate(h.ID)                   // no two sealings of a text are alike
			v.thread, v.Preview = was.Thread, was.Preview                                // the preview may be ready for one attempt and not for another
			sameText := string(e.Text) == string(v.Text) || was.Rewritten || v.Rewritten // the before-send webhook may respond differently each time
			v.Controls.Buttons = m.retriedButtons(v.Controls.Buttons, v.Rewritten, &was)
			v.Rewritten = was.Rewritten
			return e.Type == chat.Message && e.Target == v.Target && (e.Erased() || resealed || v.repeatsForward(was.Forward) ||
				sameText && string(e.ContentType) == string(v.ContentType) && string(e.Title) == string(v.structure()))
		})
	}
	if res, err := m.checkNewID(h, v.Sender, &v.ClientID); err != nil || res.Refused() {
		return res, err
	}
	if !v.After.IsZero() {
		if seq, err = m.seen(h, &v.After, v.Sender); err != nil {
			return fsm.Result{}, err
		}
		if seq == 0 {
			return m.mask(h, v.Sender, ids.NoPredecessor(&v.After, m.now(h)))
		}
	}
	who, err := m.senderRole(h, v.Sender)
	if err != nil {
		return fsm.Result{}, err
	}
	res, err := m.mayPost(h, v.Sender, who.role)
	if err != nil {
		return fsm.Result{}, err
	}
	if !res.Refused() && h.MsgNo == 0 {
		res = m.mayBeginDirect(v)
	}
	if res.Refused() {
		return m.refuse(h, v.Sender, &v.ClientID, res)
	}
	if v.SourceGone { // for good: an earlier attempt that has the copy may still be on its way
		return m.refuse(h, v.Sender, &v.ClientID, noSource)
	}
	if res := h.checkSealed(v); res.Refused() {
		return res, nil
	}
	if res, err := m.checkNewMessage(v); err != nil || res.Refused() {
		return res, err
	}
	if res := m.mayCall(h, v, who.role); res.Refused() {
		return m.refuse(h, v.Sender, &v.ClientID, res)
	}
	if h.SlowMode() > 0 && !m.may(h, who.role, rows.ExceedLimits) {
		if res, err := m.slowed(h, v.Sender); err != nil || res.Refused() {
			return res, err
		}
	}
	if v.Target != 0 {
		return m.reply(h, who.user, v)
	}
	return m.writeMessage(h, who.user, v)
}

// mayWrite refuses a user who may not write.
func (m *Machine) mayWrite(h *hot, user []byte, role chat.Role) (res fsm.Result, err error) {
	switch allowed := m.may(h, role, rows.Write); {
	case allowed && !m.actor(role).Restrictable(m.tx.Level):
		return res, nil
	case role != chat.NoRole && h.Frozen(m.kind, rows.Write):
		return ChannelArchived(), nil
	case !allowed && m.kind != rows.ByUser:
		return appInPrivate, nil
	case role == chat.NoRole:
		return m.rejectNonMember(h, user)
	case !allowed:
		return fsm.Refuse(chat.Forbidden, "you have read-only access to this conversation").WithReason(chat.ReasonReadOnly), nil
	case h.Moderated: // never true for a direct conversation
		return m.checkRestriction(h, user, role)
	}
	blocked, err := m.blocked(h, user)
	if blocked {
		res = Blocked()
	}
	return res, err
}

// Blocked is the rejection of a write whose only recipient has blocked its author.
func Blocked() fsm.Result {
	return fsm.Refuse(chat.Forbidden, "this user does not accept messages from you").WithReason(chat.ReasonBlocked)
}

// slowed refuses a message that comes too soon after the one before. The same one is taken later.
func (m *Machine) slowed(h *hot, sender []byte) (res fsm.Result, err error) {
	k, _, err := m.mark(h, sender)
	if err != nil || k.Wrote == 0 || m.tx.Future(k.Wrote) {
		return res, err
	}
	if wait := k.Wrote + h.SlowMode().Milliseconds() - m.now(h); wait > 0 {
		return fsm.RefuseFor(wait, "slow mode: you can send one message every "+h.SlowMode().String()).WithReason(chat.ReasonSlowMode), nil
	}
	return res, nil
}

// structure is what a message has besides its text, as the JSON object that stands in its
// title. The log depends on each byte.
func (v *AppendView) structure() []byte {
	var b []byte
	if len(v.Mentions) > 0 {
		b = append(b, `,"mentions":[`...)
		for i, u := range v.Mentions {
			if i > 0 {
				b = append(b, ',')
			}
			b = wire.AppendString(b, string(u))
		}
		b = append(b, ']')
	}
	if len(v.Attachments) > 0 {
		b = wire.AppendAttachments(b, v.Attachments)
	}
	b = wire.AppendPreview(appendOrigin(b, v.Forward), v.Preview)
	if v.thread != 0 {
		b = strconv.AppendUint(append(b, `,"thread":`...), uint64(v.thread), 10)
	}
	if v.ThreadOnly {
		b = append(b, `,"only":"thread"`...)
	}
	if v.Everyone != "" {
		b = wire.AppendString(append(b, `,"everyone":`...), string(v.Everyone))
	}
	if v.originalMS != 0 {
		b = strconv.AppendInt(append(b, `,"original_time":`...), v.originalMS, 10)
	}
	b = v.Controls.appendFields(appendData(appendFlag(appendFlag(b, "more", v.More), "rewritten", v.Rewritten), v.Data))
	b = wire.AppendCallSummary(b, v.call)
	if len(b) == 0 {
		return nil
	}
	b[0] = '{' // in the place of the first comma
	return append(b, '}')
}

func (m *Machine) writeMessage(h *hot, sender chat.UserID, v *AppendView) (fsm.Result, error) {
	res, err := m.write(h, sender, &rows.View{
		Type: chat.Message, Sender: v.Sender, Device: v.Device, ClientID: v.ClientID,
		ContentType: v.ContentType, Text: v.Text, Target: v.Target, Title: v.structure(), ThreadOnly: v.ThreadOnly,
	})
	if err == nil && len(v.Attachments) > 0 {
		err = m.addFiles(h, sender, v.Attachments)
	}
	if err != nil {
		return res, err
	}
	if err := cmp.Or(m.readOwn(h, v), m.call(h, v.Everyone)); err != nil || len(v.Mentions) == 0 {
		return res, err
	}
	return res, m.mentionUsersAndGroups(h, rows.Mention{TimeMS: h.TimeMS, Conv: h.ID, Seq: h.Seq}, v.Sender, v, v.ThreadOnly || m.extending)
}

// openDirect creates the direct conversation that the message begins and appends
// the message to it.
func (m *Machine) openDirect(v *AppendView) (fsm.Result, error) {
	if res := ids.Check(&v.ClientID, m.tx.TimeMS); res.Refused() {
		return res, nil
	}
	if !v.After.IsZero() {
		return fsm.Refuse(chat.PredecessorAbsent, ""), nil
	}
	if v.Target != 0 {
		return noMessage, nil
	}
	if res := m.mayBeginDirect(v); res.Refused() {
		return res, nil
	}
	if res, err := m.checkNewMessage(v); err != nil || res.Refused() {
		return res, err
	}
	sender := chat.UserID(v.Sender)
	var h *hot
	begin := func() (res fsm.Result, err error) {
		h, res, err = m.beginDirect(sender, chat.UserID(v.Direct), chat.DeviceID(v.Device))
		return res, err
	}
	var res fsm.Result
	var err error
	if m.tx.Level >= fsm.Level6 {
		res, err = m.withOwnSalt(0, begin)
	} else {
		res, err = begin()
	}
	if err != nil || h == nil {
		return res, err
	}
	return m.writeMessage(h, sender, v)
}

// isDirectOf reports whether conv is the direct conversation of a and b.
func isDirectOf(conv, a, b []byte) bool {
	if string(b) < string(a) {
		a, b = b, a
	}
	const mark, gap = "d~", "~"
	return len(conv) == len(mark)+len(a)+len(gap)+len(b) &&
		string(conv[:2]) == mark && string(conv[2:2+len(a)]) == string(a) &&
		string(conv[2+len(a):3+len(a)]) == gap && string(conv[3+len(a):]) == string(b)
}

// checkMessage holds a message to the limits.
func checkMessage(v *AppendView) fsm.Result {
	v.fitPreview()
	switch {
	case v.SourceGone:
		return noSource
	case !chat.ValidID(v.Device):
		return badDevice
	case !validContentType(v.ContentType):
		return badContentType
	case len(v.Text) == 0 && len(v.Attachments) == 0:
		return fsm.Refuse(chat.Invalid, "the message is empty")
	case len(v.Text) > chat.TextBytesMax:
		return fsm.Refuse(chat.TooLarge, "the message is too long: the limit is 400 KB").WithReason(chat.ReasonMessageTooLong)
	case !utf8.Valid(v.Text):
		return fsm.Refuse(chat.InvalidUTF8, "")
	case len(v.Mentions) > chat.MentionsMax:
		return fsm.Refuse(chat.TooLarge, "a message can mention at most 50 users").
			WithReason(chat.ReasonTooManyMentions).WithArgs(chat.Args{Limit: chat.MentionsMax})
	case len(v.Text) > chat.TextRunesMax && !chat.IsPrivate(v.Conv) && utf8.RuneCount(v.Text) > chat.TextRunesMax:
		return fsm.Refuse(chat.TooLarge, "the message is too long: the limit is 99,999 characters").WithReason(chat.ReasonMessageTooLong)
	}
	if res := checkCall(v); res.Refused() {
		return res
	}
	if res := checkData(v.Data); res.Refused() {
		return res
	}
	if res := checkControls(v); res.Refused() {
		return res
	}
	return checkAttachments(v)
}

func checkAttachments(v *AppendView) fsm.Result {
	if len(v.Attachments) > chat.AttachmentsMax {
		return fsm.Refuse(chat.TooLarge, "a message can have at most 10 attachments").
			WithReason(chat.ReasonTooManyAttachments).WithArgs(chat.Args{Limit: chat.AttachmentsMax})
	}
	for i := range v.Attachments {
		if code, msg := v.Attachments[i].Check(); code != chat.OK {
			return fsm.Refuse(code, msg)
		}
	}
	if (len(v.Attachments) > 0 || v.Data != "" || len(v.Controls.Buttons) > 0) && len(v.structure()) > chat.StructureBytesMax-threadBytes {
		return fsm.Refuse(chat.TooLarge, "the message's attachment details, mentions and data exceed 16 KB: shorten the file names and descriptions, or send fewer")
	}
	return fsm.Result{}
}

// threadBytes is room for the thread in the structure of a message.
const threadBytes = 32

var badContentType = fsm.Refuse(chat.Invalid, "the content type must be at most 64 printable ASCII characters")

// validContentType takes printable ASCII, "" included.
func validContentType(b []byte) bool {
	if len(b) > chat.ContentTypeMax {
		return false
	}
	for _, c := range b {
		if c < ' ' || c > '~' {
			return false
		}
	}
	return true
}
