package conv

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// readOwn updates the read state of the user who sent the latest message. Unless [Machine.keepsUnread], that reads everything before it. A
// thread-only reply does not advance the sender's read position, and does not count as unread in the conversation for anyone. A scheduled
// message to the sender alone is a reminder, and stays unread itself.
func (m *Machine) readOwn(h *hot, v *AppendView) error {
	if !m.hasFeeds() {
		return nil
	}
	sender, threadOnly := v.Sender, v.ThreadOnly
	if m.extending {
		return m.uncountImported(h, sender)
	}
	switch outsider, err := m.writesAsOutsider(h, sender); {
	case err != nil:
		return err
	case outsider && threadOnly:
		return m.uncount(h, h.MsgNo)
	case outsider:
		return nil
	}
	k, user, err := m.mark(h, sender)
	if err != nil {
		return err
	}
	k.Flags |= rows.Wrote
	k.Visitor = k.Visitor || v.Visitor && h.Kind == chat.Group
	k.Wrote = 0
	if h.SlowMode() > 0 {
		k.Wrote = m.reached(h)
	}
	m.markChanged(h, user, k)
	if threadOnly {
		return m.uncount(h, h.MsgNo)
	}
	if m.tx.Level >= fsm.Level7 && rows.ScheduledToSelf(h.ID, user, v.Device) {
		return nil
	}
	sending := &follower{m, h, user, k}
	if m.keepsUnread(v) || m.tx.Level >= fsm.Level6 && v.scheduled() {
		if stays, err := sending.staysBehind(); err != nil || stays {
			return err
		}
	}
	return sending.readToOwn(v)
}

func (v *AppendView) scheduled() bool { return string(v.Device) == string(chat.ScheduledDevice) }

// keepsUnread reports whether a message leaves everything unread that its sender has not read, in threads too. It is false only for
// the commands of release 0.9.0 and earlier, below feature level 9, and for reports below level 10.
func (m *Machine) keepsUnread(v *AppendView) bool {
	return v.KeepUnread || m.tx.Level >= fsm.Level9 && v.scheduled()
}

// staysBehind reports whether unread messages precede the latest message, which the member has sent. If so, it excludes that message from
// the member's unread count.
func (f *follower) staysBehind() (bool, error) {
	k, before := f.mark, f.h.MsgNo-1
	if k.ReadNo >= before {
		return false, nil
	}
	latest, err := rows.LatestCounted(f.m.tx.W, &f.h.Prefix, before)
	if err != nil || latest <= k.ReadNo {
		return false, err
	}
	if f.m.tx.Level >= fsm.Level9 {
		k.Own = k.Own.With(f.h.MsgNo)
	}
	return true, nil
}

// readToOwn advances the member's read position to the latest message, which the member has sent.
func (f *follower) readToOwn(v *AppendView) error {
	m, h, k := f.m, f.h, f.mark
	markedUnread := k.Flags & rows.Unread
	passesOthers := k.Skipped || k.ReadNo < h.MsgNo-1
	inMembersName := m.device != "" || v.scheduled()
	if inMembersName || v.KeepUnread && k.Skipped {
		m.skipTo(k, h.HeadInfo)
	} else {
		k.ReadTo(h.Seq, h.MsgNo)
		if passesOthers {
			f.tellReceipt()
		}
	}
	if m.keepsUnread(v) {
		k.Flags |= markedUnread
	}
	k.Flags &^= rows.Mentioned
	return f.readAlong(0)
}

// tellReceipt publishes the receipt that a message implies. Clients cannot infer it, because an entry does not say whether it was sent with
// [Append.KeepUnread].
func (f *follower) tellReceipt() {
	if tx := f.m.tx; tx.Level >= fsm.Level9 && tx.Feeds != nil && sendsReceipts(f.h, f.mark) {
		receipt := f.mark.Receipt()
		tx.Feeds.Delivered(f.h.ID, f.user, receipt.Read, receipt.Delivered)
	}
}

// followOwn updates the thread's read state for the member who sent the latest entry, which is a reply. The member follows the thread, and
// has read it.
func (f *follower) followOwn(thread chat.Seq, v *AppendView) error {
	m, h := f.m, f.h
	if v.ThreadOnly {
		f.mark.LiftedMS = h.TimeMS
	}
	m.markChanged(h, f.user, f.mark)
	if m.tx.Level >= fsm.Level9 && v.Controls.Click != "" { // pressing a button is not taking part in the thread
		return nil
	}
	room, err := m.indexFollower(h, thread, f.user, true, chat.ThreadFollowersMax)
	if err != nil || !room {
		return err
	}
	if m.keepsUnread(v) {
		return m.putFollower(h, thread, f.user)
	}
	if err := f.readTo(rows.Behind{Thread: thread}, h.Seq); err != nil {
		return err
	}
	return f.updateMark()
}
