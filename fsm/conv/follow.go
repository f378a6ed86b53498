package conv

import (
	"cmp"
	"math"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/sabotage"
)

// Follow makes a member follow or unfollow the thread that contains a message.
type Follow struct {
	Conv   chat.ConvID
	User   chat.UserID
	Target chat.Seq // any message in the thread
	Stop   bool
}

// MarkThread advances a member's read position in a thread. The position never decreases.
type MarkThread struct {
	Conv   chat.ConvID
	User   chat.UserID
	Target chat.Seq // any message in the thread; 0 for all threads of the conversation
	Read   chat.Seq
}

// Tag implements [fsm.Command].
func (Follow) Tag() fsm.Tag { return fsm.TagFollow }

// Subjects implements [fsm.Overwriter].
func (c Follow) Subjects() []string { return fsm.SubjectOf("threads", c.User) }

// Tag implements [fsm.Command].
func (MarkThread) Tag() fsm.Tag { return fsm.TagMarkThread }

// AppendBody implements [fsm.Command].
func (c Follow) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// AppendBody implements [fsm.Command].
func (c MarkThread) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *Follow) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.Conv)
	fsm.Text(f, 2, &c.User)
	fsm.Uint(f, 3, &c.Target, math.MaxUint64)
	fsm.Bool(f, 4, &c.Stop)
}

// Walk implements [fsm.Walker].
func (c *MarkThread) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.Conv)
	fsm.Text(f, 2, &c.User)
	fsm.Uint(f, 3, &c.Target, math.MaxUint64)
	fsm.Uint(f, 4, &c.Read, math.MaxUint64)
}

// Limits on the work that one command may do to update thread followers and their read positions.
const (
	threadsReadMax   = 1000 // threads that are marked as read
	answersPassedMax = 256  // replies per thread that are skipped because they were read in the conversation
)

// follower is a member whose thread subscriptions or thread read positions a command changes.
type follower struct {
	m    *Machine
	h    *hot
	user chat.UserID
	mark *rows.Mark
}

// follower returns the state that is needed to update a member's followed threads, or nil if the user is not a member.
func (m *Machine) follower(h *hot, user chat.UserID) (*follower, error) {
	who, err := h.role(m.tx.W, []byte(user))
	if err != nil || who.role == chat.NoRole {
		return nil, err
	}
	k, user, err := m.mark(h, []byte(user))
	return &follower{m, h, user, k}, err
}

// findFollower returns the member that a command specifies, or nil and the command's rejection.
func (m *Machine) findFollower(conv chat.ConvID, user chat.UserID) (*follower, fsm.Result, error) {
	h, _, err := m.find([]byte(conv))
	if err != nil || h == nil {
		return nil, notFound, err
	}
	f, err := m.follower(h, user)
	if err != nil || f == nil {
		return nil, h.membersOnly(), err
	}
	return f, fsm.Result{}, nil
}

// threadOf returns the first message of the thread that contains the message seq, or 0 if the message does not exist or is not
// visible to the member.
func (f *follower) threadOf(seq chat.Seq) (chat.Seq, error) {
	msg, err := f.m.message(f.h, []byte(f.user), seq)
	if err != nil || msg == nil {
		return 0, err
	}
	return rows.ThreadOf(f.m.tx.W, &f.h.Prefix, msg.seq, msg.answers)
}

// follow applies [Follow].
func (m *Machine) follow(c *Follow) (fsm.Result, error) {
	f, res, err := m.findFollower(c.Conv, c.User)
	if f == nil {
		return res, err
	}
	thread, err := f.threadOf(c.Target)
	if err != nil || thread == 0 {
		return noMessage, err
	}
	if err := m.listFirstFollowers(f.h, thread); err != nil {
		return res, err
	}
	if c.Stop {
		return res, cmp.Or(m.removeFollower(f.h, thread, f.user), f.changed())
	}
	if room, err := m.indexFollower(f.h, thread, f.user, true, chat.ThreadFollowersMax); err != nil || !room {
		return threadFull, err
	}
	if err := m.putFollower(f.h, thread, f.user); err != nil || m.tx.Level < fsm.Level5 {
		return res, err
	}
	return res, f.changed() // the user's devices reload their lists of threads
}

// markThread applies [MarkThread].
func (m *Machine) markThread(c *MarkThread) (fsm.Result, error) {
	f, res, err := m.findFollower(c.Conv, c.User)
	if f == nil {
		return res, err
	}
	var threads []rows.Behind
	if c.Target == 0 {
		threads, err = rows.ReadBehind(m.tx.W, &f.h.Prefix, f.user, threadsReadMax)
	} else {
		var b rows.Behind
		if b.Thread, err = f.threadOf(c.Target); err != nil || b.Thread == 0 {
			return noMessage, err
		}
		var behind bool
		if behind, err = rows.Get(m.tx.W, rows.BehindKey(&f.h.Prefix, b.Thread, f.user), &b); behind {
			threads = append(threads, b)
		}
	}
	if err != nil || len(threads) == 0 {
		return res, err
	}
	for _, b := range threads {
		// These replies moved the conversation up in the user's conversation list. Reading the replies must not move the conversation down again.
		unread, err := b.Unread(m.tx.W, &f.h.Prefix, f.user, f.mark.Progress())
		if err := cmp.Or(err, f.readTo(b, min(c.Read, f.h.Seq))); err != nil {
			return res, err
		}
		f.mark.LiftedMS = max(f.mark.LiftedMS, unread.ThreadOnly.TimeMS)
	}
	return res, f.changed()
}

// readTo marks the thread's replies up to the sequence number `read` as read. It also marks any directly following replies that
// are not unread for the member; see [rows.UnreadReply].
func (f *follower) readTo(b rows.Behind, read chat.Seq) error {
	w, p := f.m.tx.W, &f.h.Prefix
	key := rows.BehindKey(p, b.Thread, f.user)
	seqs, err := rows.Answers(w, p, b.Thread, max(b.First, read+1), false, answersPassedMax)
	if err != nil {
		return err
	}
	for i, seq := range seqs {
		e, err := rows.ReadEntry(w, p, seq)
		if err != nil {
			return err
		}
		if rows.UnreadReply(&e.View, f.user, seq > f.mark.Read) || i == answersPassedMax-1 {
			return f.m.put(key, &rows.Behind{First: seq, ThreadOnly: e.ThreadOnly})
		}
	}
	return cmp.Or(w.Delete(key), f.m.putCaughtUp(p, b.Thread, f.user))
}

// readAlong updates the member's read positions in threads after the member's read position in the conversation has advanced. A
// reply that is also shown in the conversation counts as read once the member has read it there. Replies up to the sequence
// number given by the parameter `all` count as read even if they are thread-only.
func (f *follower) readAlong(all chat.Seq) error {
	if !f.mark.Behind {
		return nil
	}
	most := rows.ThreadsCounted
	if all > 0 {
		most = threadsReadMax
	}
	threads, err := rows.ReadBehind(f.m.tx.W, &f.h.Prefix, f.user, most)
	for _, b := range threads {
		if b.First <= all || !b.ThreadOnly && b.First <= f.mark.Read {
			err = cmp.Or(err, f.readTo(b, all))
		}
	}
	return cmp.Or(err, f.updateMark())
}

// updateMark records in the read state whether the member has unread replies in any thread. Conversation lists can then skip
// the thread rows of members who have no unread replies.
func (f *follower) updateMark() error {
	left, err := rows.ReadBehind(f.m.tx.W, &f.h.Prefix, f.user, 1)
	f.mark.Behind = len(left) > 0
	return err
}

// changed marks the member's read state as changed and notifies the member's devices.
func (f *follower) changed() error {
	err := f.updateMark()
	f.m.markChanged(f.h, f.user, f.mark)
	f.m.tellMark(f.h, f.user, f.mark)
	return err
}

// changedPrivately is like changed, for a change that concerns neither threads nor receipts.
func (f *follower) changedPrivately() {
	f.m.markChanged(f.h, f.user, f.mark)
	if f.m.tx.Feeds != nil {
		f.m.tx.Feeds.Marked(f.m.tx.Index, f.h.ID, f.user, 0, 0)
	}
}

// addFollower makes a user follow a thread from now on. It does nothing if the user is not a member. It ignores the limit on
// followers, because a mention in a thread-only reply notifies only a follower.
func (m *Machine) addFollower(h *hot, thread chat.Seq, user chat.UserID) error {
	who, err := h.role(m.tx.W, []byte(user))
	if err != nil || who.role == chat.NoRole {
		return err
	}
	if _, err := m.indexFollower(h, thread, user, true, math.MaxUint64); err != nil {
		return err
	}
	return m.putFollower(h, thread, user)
}

// putFollower writes the row of a follower, unless they already have unread replies.
func (m *Machine) putFollower(h *hot, thread chat.Seq, user chat.UserID) error {
	if _, behind, err := m.tx.W.Get(rows.BehindKey(&h.Prefix, thread, user)); err != nil || behind {
		return err
	}
	return m.putCaughtUp(&h.Prefix, thread, user)
}

// putCaughtUp writes the rows of a follower without unread replies. Every follower starts in that state.
func (m *Machine) putCaughtUp(p *rows.Prefix, thread chat.Seq, user chat.UserID) error {
	return cmp.Or(m.put(rows.CaughtUpKey(p, thread, user), nil), m.listFollowed(p, thread, user))
}

// listFirstFollowers writes the rows for the users who follow a thread from its start ([rows.FirstFollowers] and
// [Machine.allThreadsFollowers]), unless those rows have already been written. Most messages never start a thread, so this is deferred
// until the first reply or [Follow].
func (m *Machine) listFirstFollowers(h *hot, thread chat.Seq) error {
	users, err := rows.ImplicitFollowers(m.tx.W, &h.Prefix, h.ID, thread)
	if users == nil {
		return err
	}
	others, othersErr := m.allThreadsFollowers(h)
	err = cmp.Or(err, othersErr)
	for _, user := range append(users, others...) {
		err = cmp.Or(err, m.addFollower(h, thread, user))
	}
	return cmp.Or(err, m.put(rows.CaughtUpKey(&h.Prefix, thread, ""), nil))
}

// Limits of [Machine.allThreadsFollowers].
const (
	smallGroupMembersMax = 20   // in a larger group conversation, a thread is a side discussion
	memberRowsReadMax    = 1000 // including those of former members
)

// allThreadsFollowers returns the members of a small group conversation who follow all of its threads, as both users of a direct conversation
// do. Without a title, it is a direct conversation among several people, so these are all members. Otherwise they are its visitors, for
// whom every answer is meant.
func (m *Machine) allThreadsFollowers(h *hot) (users []chat.UserID, _ error) {
	enabled := m.tx.Level >= fsm.Level10 || sabotage.ByVersion()
	smallGroup := h.Kind == chat.Group && h.Members <= smallGroupMembersMax
	if !enabled || !smallGroup {
		return nil, nil
	}
	var members []chat.UserID
	left := memberRowsReadMax
	err := rows.Each(m.tx.W, &h.Prefix, rows.KindMember, func(user []byte, row rows.Member) bool {
		if row.Role != chat.NoRole {
			members = append(members, chat.UserID(user))
		}
		left--
		return len(members) < h.Members && left > 0
	})
	if err != nil || h.Title == "" {
		return members, err
	}
	for _, user := range members {
		k, _, err := m.mark(h, []byte(user))
		if err != nil {
			return nil, err
		}
		if k.Visitor {
			users = append(users, user)
		}
	}
	return users, nil
}

// tellFollowers updates the followers of a thread for the latest entry, which is a reply. The sender, the mentioned
// users and the user whose click it answers start following the thread, which becomes unread for all followers but the sender.
func (m *Machine) tellFollowers(h *hot, thread chat.Seq, sender chat.UserID, v *AppendView) error {
	if m.tx.Level < fsm.Level3 {
		return nil
	}
	if m.importedMS != 0 { // an imported reply is not unread for anyone
		_, err := m.listImplicitFollowers(&h.Prefix, h.ID, thread)
		return cmp.Or(err, m.addFollower(h, thread, sender))
	}
	err := m.listFirstFollowers(h, thread)
	for _, user := range v.Mentions {
		if string(user) != string(sender) { // who is added below, within the limit
			err = cmp.Or(err, m.addFollower(h, thread, chat.UserID(user)))
		}
	}
	for _, user := range v.Groups.Users {
		err = cmp.Or(err, m.addFollower(h, thread, user))
	}
	if v.clicker != "" {
		err = cmp.Or(err, m.addFollower(h, thread, v.clicker))
	}
	if err != nil {
		return err
	}
	keys, err := rows.Keys(m.tx.W, rows.CaughtUpKey(&h.Prefix, thread, "\x00"), rows.CaughtUpKey(&h.Prefix, thread+1, ""), math.MaxInt)
	for _, key := range keys { // the cost is amortized: each key was written by an earlier read, reply or Follow
		if _, user, _ := rows.FollowerOf(key); user != sender {
			err = cmp.Or(err, m.fallBehind(h, thread, user, v.ThreadOnly))
		}
	}
	if err != nil {
		return err
	}
	f, err := m.follower(h, sender)
	if err != nil || f == nil { // the application can reply without being a member
		return err
	}
	return f.followOwn(thread, v)
}

// fallBehind records the latest entry as a follower's first unread reply. A former member is skipped, and in a large
// channel loses their place.
func (m *Machine) fallBehind(h *hot, thread chat.Seq, user chat.UserID, threadOnly bool) error {
	f, err := m.follower(h, user)
	if err == nil && f == nil && h.Large() {
		return m.removeFollower(h, thread, user)
	}
	if err != nil || f == nil {
		return err
	}
	if !f.mark.Behind {
		f.mark.Behind = true
		m.markChanged(h, f.user, f.mark)
	}
	row := rows.Behind{First: h.Seq, ThreadOnly: threadOnly}
	return cmp.Or(m.tx.W.Delete(rows.CaughtUpKey(&h.Prefix, thread, user)), m.put(rows.BehindKey(&h.Prefix, thread, user), &row))
}
