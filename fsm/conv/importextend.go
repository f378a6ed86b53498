package conv

import (
	"cmp"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// An import can extend a conversation that people already use (ADR 0121). The importer decides what is new from an earlier read, so the
// state machine protects the edits and member changes that were made here in the meantime.

// setOriginalTime records when an imported message was written, unless the message would then be rejected for its size.
func (v *AppendView) setOriginalTime(ms int64) {
	v.originalMS = ms
	if len(v.Attachments) > 0 && len(v.structure()) > chat.StructureBytesMax-threadBytes {
		v.originalMS = 0
	}
}

// checkImportedMembers rejects changes of memberships that were last changed here.
func (m *Machine) checkImportedMembers(h *hot, changes []chat.Change) (res fsm.Result, err error) {
	for _, ch := range changes {
		member, known, err := rows.ReadMember(m.tx.W, &h.Prefix, ch.User)
		if err != nil {
			return res, err
		}
		if !known {
			continue
		}
		if e, err := rows.ReadEntry(m.tx.W, &h.Prefix, member.Seq); err != nil || !e.Imported() {
			return fsm.Refuse(chat.Conflict, "the membership of "+string(ch.User)+" was changed on this server: omit this change"), err
		}
	}
	return res, nil
}

// importEdit is [action.edit] for an import, which may only replace text that an import wrote.
func (a *action) importEdit(msg *target, text string, r revision) (fsm.Result, error) {
	w, p := a.m.tx.W, &a.h.Prefix
	for _, seq := range slices.Backward(append([]chat.Seq{msg.seq}, msg.Edits...)) {
		e, err := rows.ReadEntry(w, p, seq)
		if err != nil {
			return fsm.Result{}, err
		}
		if e.Imported() {
			if len(e.ContentType) > 0 { // which an edit without a content type would keep
				r.contentType = cmp.Or(r.contentType, "text/plain")
			}
			return a.edit(msg, text, r)
		}
		if only, err := rows.OnlyPreview(w, p, seq); err != nil || !only {
			return editedHere, err
		}
	}
	return editedHere, nil
}

var editedHere = fsm.Refuse(chat.Conflict, "the message was written or edited on this server: omit this edit")

// uncountImported replaces [Machine.readOwn] in an extension. The sender may not have read the messages that were written here, and other
// read positions cannot pass those either, so the latest message is excluded from unread counts like a deleted one.
func (m *Machine) uncountImported(h *hot, sender []byte) error {
	f, err := m.follower(h, chat.UserID(sender))
	if f != nil && err == nil && f.mark.Flags&rows.Wrote == 0 {
		f.mark.Flags |= rows.Wrote
		m.markChanged(h, f.user, f.mark)
	}
	h.annotated.Deleted = h.Seq
	m.headChanged(h)
	return cmp.Or(err, m.uncount(h, h.MsgNo))
}
