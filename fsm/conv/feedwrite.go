package conv

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/invariant"
	"github.com/chatnode/chatnode/internal/sabotage"
)

// feedChanges collects the conversation list rows ([rows.Head] and [rows.Mark]) that a batch of commands has changed. These
// rows are written at the end of the batch, or earlier if one of them must be read.
type feedChanges struct {
	heads []*hot
	marks []changedMark
}

type changedMark struct {
	h    *hot
	user chat.UserID
	row  *rows.Mark
}

func (m *Machine) hasFeeds() bool { return m.tx.Level >= fsm.Level2 }

// headChanged records that the conversation's [rows.Head] row, which conversation lists are built from, must be rewritten.
func (m *Machine) headChanged(h *hot) {
	if sabotage.FeedSkip() && h.Seq%32 == 0 { // skip rarely: readers could not find the end if the last entry were always skipped
		return
	}
	if !h.headChanged && m.hasFeeds() {
		h.headChanged = true
		m.feed.heads = append(m.feed.heads, h)
	}
}

// skipTo advances a read position without an action of the member. Below feature level 7, the others see that as a read receipt.
func (m *Machine) skipTo(k *rows.Mark, to rows.HeadInfo) {
	if m.tx.Level >= fsm.Level7 {
		k.SkipTo(to.Seq, to.MsgNo)
	} else {
		k.ReadTo(to.Seq, to.MsgNo)
	}
}

// uncount excludes a message from unread counts.
func (m *Machine) uncount(h *hot, no chat.MsgNo) error {
	var set rows.Number
	key, bit := rows.DeletedBit(&h.Prefix, no)
	if _, err := rows.Get(m.tx.W, key, &set); err != nil {
		return err
	}
	return m.put(key, new(set|bit))
}

func (m *Machine) markChanged(h *hot, user chat.UserID, k *rows.Mark) {
	if !k.Changed {
		k.Changed = true
		m.feed.marks = append(m.feed.marks, changedMark{h, user, k})
	}
}

// mark returns a member's read state (read position and personal settings), from the cache or from its row.
func (m *Machine) mark(h *hot, user []byte) (*rows.Mark, chat.UserID, error) {
	at := h.place(user)
	if at >= 0 && h.roles[at].mark != nil {
		return h.roles[at].mark, h.roles[at].user, nil
	}
	k, err := m.storedMark(h.ID, user)
	if err != nil || at < 0 {
		return k, chat.UserID(user), err
	}
	h.roles[at].mark = k
	return k, h.roles[at].user, nil
}

// changedMarksMax is the maximum number of pending read states that findMark searches linearly. If there are more, findMark
// first writes them to the store.
const changedMarksMax = 64

// findMark returns a member's read state when the member cache does not have it. findMark checks the unwritten changes of the
// current batch of commands before it reads the row, because the member may have been evicted from the cache after this batch
// changed the read state.
func (m *Machine) findMark(id chat.ConvID, user []byte) (_ *rows.Mark, ok bool, _ error) {
	if len(m.feed.marks) > changedMarksMax {
		if err := m.writeFeeds(); err != nil {
			return nil, false, err
		}
	}
	for _, c := range m.feed.marks {
		if string(c.user) == string(user) && c.h.ID == id {
			return c.row, true, nil
		}
	}
	k, ok, err := rows.ReadMark(m.tx.W, m.tx.Group, user, id)
	return &k, ok, err
}

// storedMark is like findMark, but for a current member, whose read state must exist.
func (m *Machine) storedMark(id chat.ConvID, user []byte) (*rows.Mark, error) {
	k, ok, err := m.findMark(id, user)
	if err == nil && !ok {
		err = invariant.Broken("the row that stores a conversation member's read position is missing", "conv", id, "user", string(user))
	}
	return k, err
}

// writeFeeds writes the pending changes to the rows that conversation lists are built from ([rows.Head] and [rows.Mark]).
func (m *Machine) writeFeeds() error {
	for _, h := range m.feed.heads {
		h.headChanged = false
		if !h.awake {
			if err := m.wake(h); err != nil {
				return err
			}
		}
		m.key = h.Prefix.HeadKey(m.key[:0])
		head := rows.Head{
			Index: m.tx.Index, Newest: h.HeadInfo, CardIndex: h.cardIndex, Card: h.Card(), Trimmed: h.Trimmed.MsgNo, Annotated: h.annotated,
			Called: h.called, Archived: h.Archived, Awake: h.awake, InCall: h.inCall,
		}
		if err := m.put(m.key, &head); err != nil {
			return err
		}
		// For a deleted conversation, announce only the deletion and not the many commands that erase its content.
		if m.tx.Feeds != nil && (!h.Deleted || h.cardIndex == m.tx.Index) {
			m.tx.Feeds.Moved(m.tx.Index, h.ID, h.Seq)
		}
		if sink, ok := m.tx.Sink.(fsm.LargeChannelSink); ok && h.Large() {
			sink.LargeChannel(h.ID)
		}
	}
	for _, c := range m.feed.marks {
		c.row.Changed = false
		if err := m.setMark(c.h, c.user, c.row); err != nil {
			return err
		}
	}
	clear(m.feed.heads)
	clear(m.feed.marks)
	m.feed = feedChanges{heads: m.feed.heads[:0], marks: m.feed.marks[:0]}
	return nil
}

func (m *Machine) setMark(h *hot, user chat.UserID, k *rows.Mark) error {
	k.Index = m.tx.Index
	if at := h.place([]byte(user)); at >= 0 {
		h.roles[at].mark = k
	}
	if !h.active() || k.Role == chat.NoRole {
		if err := m.unindex(h.ID, user); err != nil {
			return err
		}
	}
	m.key = rows.MarkKey(m.key[:0], m.tx.Group, user, h.ID)
	return m.put(m.key, k)
}

// cardChanged records a change to the data that conversation lists show, such as the title or the member count.
func (m *Machine) cardChanged(h *hot) {
	h.cardIndex = m.tx.Index
	m.headChanged(h)
}

// join writes the read state of a new or returning member, with the read position set to the entry `read`.
func (m *Machine) join(h *hot, user chat.UserID, role chat.Role, read rows.HeadInfo) error {
	k, _, err := rows.ReadMark(m.tx.W, m.tx.Group, user, h.ID)
	if err != nil {
		return err
	}
	return m.joinWith(h, user, k, role, read)
}

// joinNew is like join for a conversation that is being created, in which nobody has a read state yet.
func (m *Machine) joinNew(h *hot, user chat.UserID, role chat.Role, read rows.HeadInfo) error {
	return m.joinWith(h, user, rows.Mark{}, role, read)
}

// joinWith is like join for a member whose previous read state is k.
func (m *Machine) joinWith(h *hot, user chat.UserID, k rows.Mark, role chat.Role, read rows.HeadInfo) error {
	k.Role, k.Left, k.Title = role, rows.HeadInfo{}, ""
	m.skipTo(&k, read)
	if read.MsgNo == h.MsgNo {
		k.Flags &^= rows.Mentioned
	}
	if err := (&follower{m, h, user, &k}).readAlong(read.Seq); err != nil {
		return err
	}
	if h.active() { // otherwise setMark does it
		if err := m.unindex(h.ID, user); err != nil {
			return err
		}
	}
	return m.setMark(h, user, &k)
}

// startOfHistory returns the entry before the history that a new member may see without a gap.
func (m *Machine) startOfHistory(h *hot, user chat.UserID) (rows.HeadInfo, error) {
	member, _, err := rows.ReadMember(m.tx.W, &h.Prefix, user)
	if err != nil {
		return rows.HeadInfo{}, err
	}
	visible := h.Widen(member.Access).Intervals
	first := visible[len(visible)-1].From
	if first == 1 {
		return rows.HeadInfo{}, nil
	}
	e, err := rows.ReadEntry(m.tx.W, &h.Prefix, first-1)
	return e.Head(), err
}

// add writes the read state of a member whom the latest entry adds. See [ChangeMembers.Unread] for the parameter `unread`.
func (m *Machine) add(h *hot, c chat.Change, unread bool) error {
	if !unread {
		return m.join(h, c.User, c.Role, h.HeadInfo)
	}
	read, err := m.startOfHistory(h, c.User)
	if err != nil {
		return err
	}
	k, _, err := rows.ReadMark(m.tx.W, m.tx.Group, c.User, h.ID)
	if err != nil {
		return err
	}
	k.EmailAll = h.Kind == chat.Group // the conversation is handed to this member, as a ticket is to an agent
	return m.joinWith(h, c.User, k, c.Role, read)
}

// changeMarks updates the read state rows after a member change, which must be the latest entry.
func (m *Machine) changeMarks(h *hot, changes []chat.Change, typ chat.EntryType, unread bool) error {
	if !m.hasFeeds() {
		return nil
	}
	m.cardChanged(h)
	m.tellMembers(h, changes)
	for _, c := range changes {
		if typ == chat.MemberAdded {
			if err := m.add(h, c, unread); err != nil {
				return err
			}
			continue
		}
		k, err := m.storedMark(h.ID, []byte(c.User))
		if err != nil {
			return err
		}
		k.Role = c.Role
		if c.Role == chat.NoRole {
			k.Left, k.Title = h.HeadInfo, h.Title
			if err := (&follower{m, h, c.User, k}).leave(); err != nil {
				return err
			}
		}
		if err := m.setMark(h, c.User, k); err != nil {
			return err
		}
	}
	return nil
}

func (m *Machine) tellMembers(h *hot, changes []chat.Change) {
	if m.tx.Feeds != nil {
		m.tx.Feeds.MembersChanged(m.tx.Index, h.ID, changes)
	}
}

// storedHead reads a conversation's [rows.Head] row, which conversation lists are built from. ok is false if the row has not
// been written yet.
func (m *Machine) storedHead(p *rows.Prefix) (row rows.Head, ok bool, err error) {
	if !m.hasFeeds() {
		return row, false, nil
	}
	if err := m.writeFeeds(); err != nil {
		return row, false, err
	}
	return rows.ReadHead(m.tx.W, p)
}

// adopt writes the rows that conversation lists are built from ([rows.Head] and [rows.Mark]) for a conversation that was last
// changed below feature level 2. It marks everything as read, so that an upgrade creates no unread messages.
func (m *Machine) adopt(h *hot) error {
	var members []chat.Change
	err := rows.Each(m.tx.W, &h.Prefix, rows.KindMember, func(user []byte, row rows.Member) bool {
		if row.Role != chat.NoRole {
			members = append(members, chat.Change{User: chat.UserID(user), Role: row.Role})
		}
		return true
	})
	if err != nil {
		return err
	}
	creator := chat.UserID("")
	if h.MsgNo == 0 {
		e, err := rows.ReadEntry(m.tx.W, &h.Prefix, 1)
		if err != nil {
			return err
		}
		creator = chat.UserID(e.Sender)
	}
	return m.list(h, members, creator, m.join)
}

// list writes the rows that conversation lists are built from (one [rows.Head], and a [rows.Mark] for each member), with
// everything marked as read. If the conversation has no messages yet, only its creator gets a read position, and the other
// members start with nothing read.
func (m *Machine) list(h *hot, members []chat.Change, creator chat.UserID, join func(*hot, chat.UserID, chat.Role, rows.HeadInfo) error) error {
	if !m.hasFeeds() {
		return nil
	}
	m.tellMembers(h, members)
	for _, c := range members {
		read := h.HeadInfo
		if h.MsgNo == 0 && c.User != creator {
			read = rows.HeadInfo{}
		}
		if err := join(h, c.User, c.Role, read); err != nil {
			return err
		}
	}
	m.cardChanged(h)
	return nil
}
