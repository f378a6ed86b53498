package reads

import (
	"cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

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

// ReadFollowed returns the threads that a user follows in a Raft group, starting after a position, which is zero for the first page.
// If `partial` is true, threads may be missing.
func ReadFollowed(r fsm.Reader, group uint32, user chat.UserID, after ThreadPlace, limit int) (list []Followed, partial bool, err error) {
	l, err := ListOf(r, group, user)
	if err != nil {
		return nil, false, err
	}
	convs, opened := l.Items(), map[chat.ConvID]*Texts{}
	for _, unread := range [...]bool{true, false} {
		isPast := unread && after.Conv != "" && !after.Unread
		if isPast {
			continue
		}
		order := threadOrder{r: r, group: group, user: user, unread: unread, convs: convs, room: followedMax}
		if after.Unread == unread {
			order.after = after
		}
		for len(list) < limit {
			c, err := order.next()
			if err != nil {
				return nil, false, err
			}
			if c == nil {
				break
			}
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
		partial = partial || order.room <= 0
	}
	if !partial {
		partial, err = lacksFollowedIndex(r, group, convs)
	}
	return list, partial, err
}

// lacksFollowedIndex reports whether the [rows.KindFollowed] rows of any of the conversations are incomplete.
func lacksFollowedIndex(r fsm.Reader, group uint32, convs []*Listed) (bool, error) {
	if backfill, err := rows.ReadAuthorBackfill(r, group); err != nil || backfill.Done {
		return false, err
	}
	for _, c := range convs {
		if !c.listsThreads() {
			continue
		}
		if complete, err := rows.Get(r, rows.PrefixAt(group, c.At[:]).Numbered(rows.KindAuthor), nil); !complete {
			return true, err
		}
	}
	return false, nil
}

func (c *Listed) listsThreads() bool { return c.Role != chat.NoRole && c.Flags&rows.Hidden == 0 }

// followed returns the thread at a candidate position, or nil if it does not belong there.
func (t *Texts) followed(user chat.UserID, c *threadCandidate) (*chat.FollowedThread, error) {
	in := &t.in
	follows, first, err := in.follows(user, c.Thread)
	var unread rows.UnreadReplies
	if err == nil && first != 0 {
		unread, err = (&rows.Behind{Thread: c.Thread, First: first}).Unread(in.r, &in.prefix, user, c.of.Progress())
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
