package reads

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
)

// ThreadQuery asks for a user's follow status and read position in the thread that contains the message Seq.
type ThreadQuery Query

// Thread is a user's follow status and read position in a thread.
type Thread struct {
	Root       chat.Seq // the thread's first message
	Following  bool
	UnreadFrom chat.Seq // a follower's first unread reply; 0 if there is none
}

func (t *Thread) walk(c *flat.Codec) {
	flat.Uint(c, &t.Root)
	c.Flags(&t.Following)
	flat.Uint(c, &t.UnreadFrom)
}

// Request encodes the query.
func (q ThreadQuery) Request() ([]byte, error) { return Query(q).request(fsm.QueryFollowing) }

// Decode decodes the response.
func (ThreadQuery) Decode(b []byte) (Thread, error) { return decode(opPage, b, (*Thread).walk) }

// ReadThread returns a user's follow status and read position in a thread. A former member follows no thread.
func ReadThread(r fsm.Reader, group uint32, q ThreadQuery) (t Thread, err error) {
	in, _, err := openFresh("thread", r, group, (*Query)(&q))
	if err != nil {
		return t, err
	}
	if t.Root, err = in.threadOf(q.Seq); err != nil {
		return t, err
	}
	k, _, err := rows.ReadMark(r, group, q.User, q.Conv)
	if err != nil || k.Role == chat.NoRole {
		return t, err
	}
	t.Following, t.UnreadFrom, err = in.follows(q.User, t.Root)
	return t, err
}

// follows reports whether a member follows a thread, and returns their first unread reply, if any.
func (in *reading) follows(user chat.UserID, thread chat.Seq) (bool, chat.Seq, error) {
	var b rows.Behind
	if behind, err := rows.Get(in.r, rows.BehindKey(&in.prefix, thread, user), &b); err != nil || behind {
		return behind, b.First, err
	}
	if _, caughtUp, err := in.r.Get(rows.CaughtUpKey(&in.prefix, thread, user)); err != nil || caughtUp {
		return caughtUp, 0, err
	}
	users, err := rows.ImplicitFollowers(in.r, &in.prefix, in.row.ID, thread)
	return slices.Contains(users, user), 0, err
}

// unreadAnswers summarizes a member's unread replies in the threads that the member follows.
type unreadAnswers struct {
	newest   []chat.Seq    // the latest unread reply of each thread, ascending
	last     rows.HeadInfo // the latest unread reply overall
	threads  int           // number of threads with unread thread-only replies
	liftedMS int64         // time of the latest unread thread-only reply

	inTimeline [][]chat.Seq // the unread replies of each other thread
}

// readAnswers returns a member's unread thread replies.
func readAnswers(r fsm.Reader, p *rows.Prefix, user chat.UserID, progress rows.Progress) (u unreadAnswers, err error) {
	threads, err := rows.ReadBehind(r, p, user, rows.ThreadsCounted)
	if err != nil {
		return u, err
	}
	for _, b := range threads {
		unread, err := b.Unread(r, p, user, progress)
		if err != nil {
			return u, err
		}
		if unread.Newest.Seq == 0 {
			continue
		}
		u.newest = append(u.newest, unread.Newest.Seq)
		if unread.Newest.Seq > u.last.Seq {
			u.last = unread.Newest
		}
		if unread.ThreadOnly.Seq != 0 {
			u.threads++
			u.liftedMS = max(u.liftedMS, unread.ThreadOnly.TimeMS)
		} else {
			u.inTimeline = append(u.inTimeline, unread.InTimeline)
		}
	}
	slices.Sort(u.newest)
	return u, nil
}

// pickAnswers restricts the page to the latest unread reply of each thread that the member follows.
func (in *reading) pickAnswers(group uint32, user chat.UserID) error {
	k, _, err := rows.ReadMark(in.r, group, user, in.row.ID)
	var u unreadAnswers
	if err == nil && k.Behind && k.Role != chat.NoRole {
		u, err = readAnswers(in.r, &in.prefix, user, k.Progress())
	}
	in.pick = pickAmong(u.newest)
	return err
}

// scanTimeline is like scan, for a page that omits thread-only replies. It uses index rows to skip long stretches of
// consecutive omitted entries, so its cost does not grow with the size of the threads.
func (in *reading) scanTimeline(n *run, lo, hi chat.Seq, reverse bool, limit, bytes int) (more bool, err error) {
	// Read only limit+2 stretches of omitted entries. That is enough to fill the page, because at least one entry of the page lies
	// between any two stretches.
	runs, err := rows.ReadQuiet(in.r, &in.prefix, lo, hi, reverse, limit+2)
	if err != nil {
		return false, err
	}
	for _, quiet := range runs {
		from, to := lo, quiet.From-1
		if reverse {
			from, to, hi = quiet.To+1, hi, quiet.From-1
		} else {
			lo = quiet.To + 1
		}
		if more, err = in.scanAll(n, from, to, reverse, limit, bytes); err != nil || !more {
			return more, err
		}
		in.look(quiet.From)
		in.look(quiet.To)
	}
	return in.scanAll(n, lo, hi, reverse, limit, bytes)
}
