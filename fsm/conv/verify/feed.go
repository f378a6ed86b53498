package verify

import (
	"cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/invariant"
)

// feedRowCount counts the conversation list rows ([rows.Head] and [rows.Mark]), to detect rows that belong to no conversation.
type feedRowCount struct {
	complete bool // the backfill is complete, so every conversation must have these rows
	heads    int  // in fsm.AreaFeed
	marks    int  // in fsm.AreaMark
	awake    int  // head rows with [rows.Head.Awake]
}

// feedRows verifies that the rows that conversation lists are built from ([rows.Head] and [rows.Mark]) match the conversation's
// entries.
func (v *verifier) feedRows(n *feedRowCount) error {
	if !v.listed {
		if n.complete {
			return v.broken("the conversation has no head row")
		}
		return nil
	}
	h, want := v.head, v.head
	want.Newest, want.Card, want.Trimmed, want.Annotated = v.at, v.row.Card(), v.row.Trimmed.MsgNo, v.annotated
	want.Archived = v.row.Archived
	if h != want {
		return v.broken("the head row does not match the conversation", "got", h, "want", want)
	}
	marks, err := v.marks()
	if h.Awake {
		n.awake++
	}
	n.heads++
	n.marks += marks
	return err
}

// marks verifies the read state rows against the membership derived from the entries, and returns the number of those rows.
func (v *verifier) marks() (count int, err error) {
	members := 0
	for id, user := range v.users {
		k, ok, err := rows.ReadMark(v.r, v.group, id, v.row.ID)
		if err != nil {
			return 0, err
		}
		if vacated := user.Seq == 0; !ok || vacated && k.OfDeleted() { // allowed for a former member; a current member's missing row is detected below
			continue
		}
		if k.OfDeleted() {
			return 0, v.broken("a user's read state row wrongly marks the conversation as deleted", "user", id)
		}
		count++
		if user.Role != k.Role {
			return 0, v.broken("the role in a read state row does not match the conversation's entries", "user", id)
		}
		if k.Role != chat.NoRole {
			members++
		} else if k.Left.Seq != user.Seq {
			return 0, v.broken("the read state row of a former member does not end at the entry that removed the member", "user", id)
		}
		if err := v.numbers(id, rows.HeadInfo{Seq: k.Read, MsgNo: k.ReadNo}, false); err != nil {
			return 0, err
		}
		if k.Reacted.Latest() > v.at.Seq {
			return 0, v.broken("a read state row lists a reaction that does not exist", "user", id)
		}
		if k.Own.After(k.ReadNo) != k.Own || k.Own.Latest() > v.at.MsgNo {
			return 0, v.broken("a read state row lists an own message that is read or does not exist", "user", id)
		}
		if k.Seen.After(k.Read) != k.Seen || k.Seen.After(v.at.Seq) != "" {
			return 0, v.broken("a read state row lists a seen message that is read or does not exist", "user", id)
		}
		if err := v.numbers(id, k.Left, true); err != nil {
			return 0, err
		}
	}
	if members != v.row.Members && !v.row.Deleted {
		return 0, v.broken("the number of members with a read state row does not match the member count", "marks", members, "members", v.row.Members)
	}
	return count, nil
}

// numbers verifies that the message number in a read state row matches the entry that the row refers to. If the parameter
// `timed` is true, it also verifies the time.
func (v *verifier) numbers(user chat.UserID, got rows.HeadInfo, timed bool) error {
	want := rows.HeadInfo{}
	if got.Seq > 0 && got.Seq <= v.at.Seq {
		e, err := rows.ReadEntry(v.r, &v.prefix, got.Seq)
		if err != nil {
			return err
		}
		want = rows.HeadInfo{Seq: got.Seq, MsgNo: e.MsgNo}
		if timed {
			want.TimeMS = e.TimeMS
		}
	}
	if got != want {
		return v.broken("a read position does not match the entry that it refers to", "user", user, "got", got, "want", want)
	}
	return nil
}

// check returns an error if the Raft group has conversation list rows ([rows.Head] or [rows.Mark]) that belong to no
// conversation.
func (n *feedRowCount) check(r fsm.Reader, group uint32) error {
	lower, upper := fsm.AppendPrefix(nil, group, fsm.AreaMark), fsm.AppendPrefix(nil, group, fsm.AreaMark+1)
	err := rows.Scan(r, lower, upper, func(_ []byte, k rows.Mark) bool {
		if !k.OfDeleted() {
			n.marks--
		}
		return true
	})
	err = cmp.Or(err, rows.ScanHeads(r, group, nil, func([]byte, rows.Head) bool { n.heads--; return true }))
	if err == nil && (n.heads != 0 || n.marks != 0) {
		return invariant.Broken("some stored conversation list rows belong to no conversation", "extra_heads", -n.heads, "extra_marks", -n.marks)
	}
	return err
}

// checkListRows verifies the rows that keep list indexes current. The argument `awake` is the number of awake conversations.
func checkListRows(r fsm.Reader, group uint32, awake int) error {
	_, err := rows.ReadTracking(r, group)
	err = cmp.Or(err, rows.ScanUnindexed(r, group, func(rows.Unindexed) bool { return true }),
		rows.ScanAwake(r, group, 0, func(rows.Awake) bool { awake--; return true }))
	if err == nil && awake > 0 { // a row may outlast a conversation that has been reclaimed
		err = rows.Corrupt(opVerify, "an awake conversation is not queued to become dormant")
	}
	return err
}
