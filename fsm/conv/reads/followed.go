package reads

import (
	"cmp"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// followedMax limits the threads that one list sorts in a Raft group. It prefers the latest threads of the most active conversations.
const followedMax = 50_000

// ThreadPlace is a position in a list of followed threads.
type ThreadPlace struct {
	Unread bool
	TimeMS int64 // of the latest reply
	Conv   chat.ConvID
	Thread chat.Seq
}

// Compare returns a negative number if p comes before q, zero if they are equal, and a positive number otherwise.
func (p ThreadPlace) Compare(q ThreadPlace) int {
	switch {
	case p.Unread == q.Unread:
		return cmp.Or(cmp.Compare(q.TimeMS, p.TimeMS), cmp.Compare(p.Conv, q.Conv), cmp.Compare(q.Thread, p.Thread))
	case p.Unread:
		return -1
	}
	return 1
}

// Followed is a followed thread with the whole texts of its two messages.
type Followed struct {
	chat.FollowedThread
	RepliedMS int64
}

// Place returns the thread's position in the list.
func (f *Followed) Place() ThreadPlace { return ThreadPlace{f.Unread, f.RepliedMS, f.Conv, f.Thread} }

// threadCandidate is a position that a thread may have. Only its messages tell whether it is visible and unread, and those are read only
// for one page. A thread with a [rows.Behind] row is therefore a candidate twice.
type threadCandidate struct {
	ThreadPlace
	replies  uint64
	progress rows.Progress
}

// ReadFollowed returns the threads that a user follows in a Raft group, starting after a position, which is zero for the first page.
// If `partial` is true, threads may be missing.
func ReadFollowed(r fsm.Reader, group uint32, user chat.UserID, after ThreadPlace, limit int) (list []Followed, partial bool, err error) {
	candidates, partial, err := threadCandidates(r, group, user)
	if err != nil {
		return nil, false, err
	}
	candidates = slices.DeleteFunc(candidates, func(c threadCandidate) bool { return after.Conv != "" && c.Compare(after) <= 0 })
	slices.SortFunc(candidates, func(a, b threadCandidate) int { return a.Compare(b.ThreadPlace) })
	opened := map[chat.ConvID]*Texts{}
	for i := 0; i < len(candidates) && len(list) < limit; i++ {
		c := &candidates[i]
		if opened[c.Conv] == nil {
			if opened[c.Conv], err = OpenTexts(r, group, c.Conv, user); err != nil {
				return nil, false, err
			}
		}
		thread, err := opened[c.Conv].followed(user, c)
		if err != nil {
			return nil, false, err
		}
		if thread != nil {
			list = append(list, Followed{*thread, c.TimeMS})
		}
	}
	return list, partial, nil
}

// threadCandidates returns the possible positions of the threads with replies in the user's current conversations.
func threadCandidates(r fsm.Reader, group uint32, user chat.UserID) (all []threadCandidate, partial bool, err error) {
	l, err := ListOf(r, group, user)
	if err != nil {
		return nil, false, err
	}
	room := followedMax
	for _, c := range l.Items() {
		if c.Role == chat.NoRole || c.Flags&rows.Hidden != 0 {
			continue
		}
		p := rows.PrefixAt(group, c.At[:])
		threads, complete, err := indexedThreads(r, p, user, room)
		if err != nil {
			return nil, false, err
		}
		for _, b := range threads {
			note, err := rows.ReadNote(r, p, b.Thread)
			if err != nil {
				return nil, false, err
			}
			for _, unread := range [...]bool{false, true} {
				if note.Replies > 0 && (!unread || b.First != 0) {
					all = append(all, threadCandidate{ThreadPlace{unread, note.RepliedMS, c.Conv, b.Thread}, note.Replies, c.Progress()})
				}
			}
		}
		if room -= len(threads); room <= 0 {
			return all, true, nil
		}
		partial = partial || !complete
	}
	return all, partial, nil
}

// indexedThreads returns about `most` threads of a conversation that a user may follow. First is 0 in those without a [rows.Behind] row.
// The others are found even before the index is complete.
func indexedThreads(r fsm.Reader, p *rows.Prefix, user chat.UserID, most int) (threads []rows.Behind, complete bool, err error) {
	if complete, err = rows.Get(r, p.Numbered(rows.KindAuthor), nil); err != nil {
		return nil, false, err
	}
	if threads, err = rows.ReadBehind(r, p, user, most); err != nil {
		return nil, false, err
	}
	behind := make(map[chat.Seq]bool, len(threads))
	for _, b := range threads {
		behind[b.Thread] = true
	}
	err = r.Scan(rows.FollowedKey(p, 0, user), rows.FollowedKey(p, rows.End, user), true, func(key, _ []byte) (bool, error) {
		if thread := rows.LastSeq(key); !behind[thread] {
			threads = append(threads, rows.Behind{Thread: thread})
		}
		return len(threads) < most, nil
	})
	return threads, complete, err
}

// followed returns the thread at a candidate position, or nil if it does not belong there.
func (t *Texts) followed(user chat.UserID, c *threadCandidate) (*chat.FollowedThread, error) {
	in := &t.in
	follows, first, err := in.follows(user, c.Thread)
	var unread rows.UnreadReplies
	if err == nil && first != 0 {
		unread, err = (&rows.Behind{Thread: c.Thread, First: first}).Unread(in.r, &in.prefix, user, c.progress)
	}
	if err != nil || !follows || c.Unread != in.see.Sees(unread.Newest.Seq) {
		return nil, err
	}
	f := chat.FollowedThread{Conv: c.Conv, Title: in.row.Title, Thread: c.Thread, Unread: c.Unread}
	if f.Latest, err = t.latestReply(c.Thread); err != nil || f.Latest.Seq == 0 {
		return nil, err
	}
	if in.see.Sees(c.Thread) { // the count belongs to the root
		f.Replies = c.replies
	}
	f.Root, err = t.message(c.Thread)
	return &f, err
}

// latestReply returns the latest reply that is visible and not deleted, or the zero value. That is nearly always the last one.
func (t *Texts) latestReply(thread chat.Seq) (none chat.Excerpt, err error) {
	examined := 0
	for _, most := range [...]int{1, 64, messagesScanMax} {
		seqs, err := rows.Answers(t.in.r, &t.in.prefix, thread, t.in.row.Trimmed.Seq, true, most)
		for _, seq := range seqs[min(examined, len(seqs)):] {
			if reply, err := t.message(seq); err != nil || reply.Seq != 0 {
				return reply, err
			}
		}
		if examined = len(seqs); err != nil || examined < most {
			return none, err
		}
	}
	return none, nil
}

// message returns a message if it is visible and not deleted, or the zero value. File names stand in for a missing text.
func (t *Texts) message(seq chat.Seq) (e chat.Excerpt, err error) {
	err = t.Descend(rows.Interval{From: seq, To: seq}, func(m *Text) (bool, error) {
		e = chat.Excerpt{Seq: seq, TimeMS: cmp.Or(m.OriginalTimeMS(), m.TimeMS), Sender: chat.UserID(m.Sender), Text: string(m.Text)}
		if e.Text == "" {
			e.Text = string(m.Searchable())
		}
		return false, nil
	})
	return e, err
}
