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

type follower struct {
	thread chat.Seq
	user   chat.UserID
}

// checkFollowers verifies that the thread follower rows are consistent with each other. The entries do not record who
// follows a thread or how far they have read, so the rows cannot be rebuilt.
func (v *verifier) checkFollowers() error {
	if got := v.head.Called; got.All < v.called.All || got.All > v.at.Seq || got.Here != 0 && got.Here != v.called.Here {
		return v.broken("the head row does not refer to the latest @all and @here messages", "got", got, "want", v.called)
	}
	seen, behind := map[follower]bool{}, map[chat.UserID]bool{}
	lower, upper := v.prefix.Key(nil, rows.KindFollower), v.prefix.Key(nil, rows.KindFollower+1)
	err := v.r.Scan(lower, upper, false, func(k, val []byte) (bool, error) {
		thread, user, isBehind := rows.FollowerOf(k)
		if seen[follower{thread, user}] || user != "" && v.users[user] == nil || v.threads[thread] != 0 {
			return false, v.broken("a thread follower row is duplicated, belongs to a non-member, or is not stored under the thread's first message", "thread", thread)
		}
		seen[follower{thread, user}] = true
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
	if err := v.checkFollowed(seen); err != nil {
		return err
	}
	return v.checkThreadIndex(seen)
}

// checkFollowed verifies the index of threads by follower. If it claims to be complete, it must have every follower.
func (v *verifier) checkFollowed(actual map[follower]bool) error {
	listed := map[string]bool{}
	err := v.r.Scan(v.prefix.Key(nil, rows.KindFollowed), v.prefix.Key(nil, rows.KindFollowed+1), false, func(k, val []byte) (bool, error) {
		listed[string(k)] = true
		return true, rows.Decode(k, val, nil)
	})
	if err != nil || v.row.Deleted {
		return err
	}
	if complete, err := rows.Get(v.r, v.prefix.Numbered(rows.KindAuthor), nil); !complete {
		return err
	}
	for f := range actual {
		if f.user != "" && !listed[string(rows.FollowedKey(&v.prefix, f.thread, f.user))] {
			return v.broken("a thread is missing from the index of a user's followed threads", "thread", f.thread, "user", f.user)
		}
	}
	return nil
}

// checkThreadIndex compares a large channel's index of followers with the actual followers. It removes the listed ones from `actual`.
func (v *verifier) checkThreadIndex(actual map[follower]bool) error {
	var left rows.Number // the rows that the current thread's count still promises
	wrong := false
	lower := v.prefix.Key(nil, rows.KindThreadIndex)
	err := v.r.Scan(lower, v.prefix.Key(nil, rows.KindThreadIndex+1), false, func(k, val []byte) (bool, error) {
		f := follower{rows.LastSeq(k[:len(lower)+8]), chat.UserID(k[len(lower)+8:])}
		if f.user == "" {
			wrong = left != 0 || !v.row.Large()
			return !wrong, rows.Decode(k, val, &left)
		}
		wrong, left = !actual[f], left-1
		delete(actual, f)
		return !wrong, rows.Decode(k, val, nil)
	})
	for f := range actual {
		wrong = wrong || f.user != "" && v.row.Large() && f.thread > v.row.Indexing.Since
	}
	if err == nil && (wrong || left != 0) {
		return v.broken("the index of thread followers does not match the follower rows")
	}
	return err
}
