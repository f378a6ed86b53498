package conv

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// A thread consists of a message and all direct and indirect replies to it. Each message can have a note ([rows.Note]), a row
// that summarizes later activity. The note of the first message holds the reply count. When a reply is itself replied to, its
// note records the thread, so finding the thread takes one lookup regardless of the depth of the replies.

// reply appends a message that replies to another message.
func (m *Machine) reply(h *hot, sender chat.UserID, v *AppendView) (res fsm.Result, err error) {
	to, err := m.message(h, v.Sender, v.Target)
	if err != nil {
		return res, err
	}
	if to == nil {
		return m.refuse(h, v.Sender, &v.ClientID, noMessage)
	}
	if v.Controls.Click != "" {
		if res, err = m.checkClick(h, to, v); err != nil {
			return res, err
		} else if res.Refused() {
			return m.refuse(h, v.Sender, &v.ClientID, res)
		}
	}
	thread, err := rows.ThreadOf(m.tx.W, &h.Prefix, to.seq, to.answers)
	root := to.Note
	if err == nil && thread != to.seq {
		v.thread, to.Thread = thread, thread
		root, err = rows.ReadNote(m.tx.W, &h.Prefix, thread)
		err = cmp.Or(err, m.put(rows.NoteKey(&h.Prefix, to.seq), &to.Note))
	}
	if err != nil {
		return res, err
	}
	if to.click && m.tx.Level >= fsm.Level9 {
		v.clicker = to.sender
	}
	res, err = m.writeMessage(h, sender, v)
	if err != nil {
		return res, err
	}
	root.Replied(sender, h.TimeMS)
	err = cmp.Or(m.put(rows.NoteKey(&h.Prefix, thread), &root), m.put(h.Prefix.Numbered(rows.KindReply, thread, h.Seq), nil))
	return res, cmp.Or(err, m.tellFollowers(h, thread, sender, v))
}

// redactionOf returns the JSON metadata for the entry that deletes msg. For a thread-only reply, the metadata identifies the
// thread. A client that shows only the conversation's main timeline has not loaded that reply, and could not otherwise tell
// which reply count to decrement.
func (m *Machine) redactionOf(h *hot, msg *target) ([]byte, error) {
	if !msg.threadOnly {
		return nil, nil
	}
	thread, err := rows.ThreadOf(m.tx.W, &h.Prefix, msg.seq, msg.answers)
	return fmt.Appendf(nil, `{"thread":%d}`, thread), err
}

// recount updates the reply count and the repliers of a thread after one of its replies was deleted. The deleted reply
// keeps its position in the thread.
func (m *Machine) recount(h *hot, msg *target) error {
	thread, err := rows.ThreadOf(m.tx.W, &h.Prefix, msg.seq, msg.answers)
	if err != nil || thread == msg.seq {
		return err
	}
	seqs, err := rows.Answers(m.tx.W, &h.Prefix, thread, 0, true, rows.RecountMax)
	if err != nil {
		return err
	}
	var newest []rows.Reply
	for _, seq := range slices.Backward(seqs) {
		note, err := rows.ReadNote(m.tx.W, &h.Prefix, seq)
		if err != nil {
			return err
		}
		e, err := rows.ReadEntry(m.tx.W, &h.Prefix, seq)
		if err != nil {
			return err
		}
		newest = append(newest, rows.Reply{Sender: chat.UserID(e.Sender), TimeMS: e.TimeMS, Deleted: note.Erased != 0})
	}
	root, err := rows.ReadNote(m.tx.W, &h.Prefix, thread)
	if err != nil {
		return err
	}
	root.Recount(msg.sender, newest)
	return m.put(rows.NoteKey(&h.Prefix, thread), &root)
}
