package verify

import (
	"bytes"
	"cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// addressed verifies a message's thread-only flag, and records whether the message uses @all or @here.
func (v *verifier) addressed(e *rows.Stored) error {
	if e.ThreadOnly {
		v.deleted = append(v.deleted, e.Seq) // like a deleted message, it does not count as unread
	}
	if e.Type != chat.Message || e.Erased() {
		return nil
	}
	own, _, _ := bytes.Cut(e.Title, []byte(`"data":`)) // custom data comes last, and can contain any field
	if e.ThreadOnly != bytes.Contains(own, []byte(`"only":"thread"`)) || e.ThreadOnly && e.Target == 0 {
		return v.broken("the thread-only flag of a reply does not match the reply's metadata", "seq", e.Seq)
	}
	switch rows.StructureOf(&e.View).Everyone {
	case chat.EveryoneAll:
		v.called.All = e.Seq
		v.want[string(v.prefix.Numbered(rows.KindCall, e.Seq))] = new(rows.Number(e.TimeMS))
	case chat.EveryoneHere:
		v.called.Here = e.Seq
	}
	return nil
}

// checkFollowers verifies that the thread follower rows are consistent with each other. The entries do not record who
// follows a thread or how far they have read, so the rows cannot be rebuilt.
func (v *verifier) checkFollowers() error {
	if got := v.head.Called; got.All < v.called.All || got.All > v.at.Seq || got.Here != 0 && got.Here != v.called.Here {
		return v.broken("the head row does not refer to the latest @all and @here messages", "got", got, "want", v.called)
	}
	type follower struct {
		thread chat.Seq
		user   chat.UserID
	}
	seen, behind, counts := map[follower]bool{}, map[chat.UserID]bool{}, map[chat.Seq]rows.Number{}
	lower, upper := v.prefix.Key(nil, rows.KindFollower), v.prefix.Key(nil, rows.KindFollower+1)
	err := v.r.Scan(lower, upper, false, func(k, val []byte) (bool, error) {
		thread, user, isBehind := rows.FollowerOf(k)
		if seen[follower{thread, user}] || user != "" && v.users[user] == nil || v.threads[thread] != 0 {
			return false, v.broken("a thread follower row is duplicated, belongs to a non-member, or is not stored under the thread's first message", "thread", thread)
		}
		seen[follower{thread, user}] = true
		if user != "" {
			counts[thread]++
		}
		if !isBehind {
			return true, rows.Decode(k, val, nil)
		}
		behind[user] = true
		var row rows.Behind
		if err := rows.Decode(k, val, &row); err != nil || v.threads[row.First] != thread {
			return false, cmp.Or(err, v.broken("a follower's first unread message is not a reply in that thread", "thread", thread))
		}
		return true, nil
	})
	if err != nil {
		return err
	}
	for user := range v.users {
		if k, _, err := rows.ReadMark(v.r, v.group, user, v.row.ID); err != nil || k.Behind != behind[user] {
			return cmp.Or(err, v.broken("the unread-threads flag in a read state row does not match the user's thread follower rows", "user", user))
		}
	}
	return v.checkFollowerCounts(counts)
}

// checkFollowerCounts verifies that a large channel counts no more followers than a thread has.
func (v *verifier) checkFollowerCounts(actual map[chat.Seq]rows.Number) (failed error) {
	err := rows.Each(v.r, &v.prefix, rows.KindFollowerCount, func(key []byte, count rows.Number) bool {
		if thread := rows.LastSeq(key); !v.row.Large() || count > actual[thread] {
			failed = v.broken("the stored number of a thread's followers does not match its follower rows", "thread", thread)
		}
		return failed == nil
	})
	return cmp.Or(err, failed)
}
