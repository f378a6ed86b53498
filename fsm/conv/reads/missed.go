package reads

import (
	"cmp"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/wire"
)

const (
	opMissed  = "missed"
	missedMax = 1000 // direct messages or mentions by name in one response
)

// MissedQuery asks for a member's unread direct messages and mentions in one conversation, without their content.
type MissedQuery struct {
	Conv    chat.ConvID
	User    chat.UserID
	After   chat.MsgNo // only later messages
	SinceMS int64      // only messages from this time on
}

func (q *MissedQuery) walk(c *flat.Codec) {
	flat.Str8(c, &q.User)
	flat.Uint(c, &q.After)
	flat.Uint(c, &q.SinceMS)
}

// Missed is the response to a [MissedQuery].
type Missed struct {
	Messages []MissedMessage // in ascending order
	More     bool            // a limit was reached, so earlier messages may be missing
}

// MissedMessage identifies an unread direct message or mention.
type MissedMessage struct {
	Seq      chat.Seq
	MsgNo    chat.MsgNo
	TimeMS   int64
	Sender   chat.UserID
	Personal bool // false if the message reaches the user only through @all
}

func (m *Missed) walk(c *flat.Codec) {
	c.Flags(&m.More)
	for i := range flat.List(c, &m.Messages, missedMax+rows.CallsCounted) {
		one := &m.Messages[i]
		flat.Uint(c, &one.Seq)
		flat.Uint(c, &one.MsgNo)
		flat.Uint(c, &one.TimeMS)
		flat.Str8(c, &one.Sender)
		c.Flags(&one.Personal)
	}
}

// Request encodes the query.
func (q MissedQuery) Request() ([]byte, error) {
	return request(fsm.ReadHeader{Kind: fsm.QueryMissed, Level: wire.Linearizable, Key: string(q.Conv)}, q.walk)
}

// Decode decodes the response.
func (MissedQuery) Decode(b []byte) (Missed, error) { return decode(opMissed, b, (*Missed).walk) }

func answerMissed(dst []byte, r fsm.Reader, group uint32, conv chat.ConvID, req []byte) ([]byte, error) {
	q := MissedQuery{Conv: conv}
	if !flat.Decode(req, q.walk) {
		return dst, fsm.ErrRead()
	}
	in, err := open(opMissed, r, group, conv, q.User, false)
	if err != nil {
		return dst, err
	}
	k, _, err := rows.ReadMark(r, group, q.User, conv)
	if err != nil {
		return dst, err
	}
	s := missedSearch{MissedQuery: q, in: &in, mark: &k, most: missedMax}
	if err := s.run(group, in.head.Seq); err != nil {
		return dst, err
	}
	return flat.Encode(dst, s.found.walk), nil
}

// MissedAmong is like [Absent.Among], but considers only the direct messages and mentions from sinceMS on.
func (n *Absent) MissedAmong(users []chat.UserID, sinceMS, nowMS int64) ([]Unread, error) {
	return n.among(users, nowMS, func(u chat.UserID, k *rows.Mark) (Unread, error) {
		s := missedSearch{MissedQuery: MissedQuery{Conv: n.in.row.ID, User: u, SinceMS: sinceMS}, in: &n.in, mark: k, most: 1}
		err := s.run(n.group, n.head.Called.All)
		unread := Unread{User: u}
		for _, m := range s.found.Messages {
			unread.MsgNo = m.MsgNo
			if m.Personal || n.in.row.Kind != chat.Channel {
				unread.Personal = m.MsgNo
			}
		}
		return unread, err
	})
}

// missedSearch collects the latest messages that match a query.
type missedSearch struct {
	MissedQuery
	in   *reading
	mark *rows.Mark
	most int // the limit for personal messages, and again for messages with @all

	threads []rows.Behind
	found   Missed
}

// run fills the field found. No message after lastCall has @all.
func (s *missedSearch) run(group uint32, lastCall chat.Seq) (err error) {
	r, p, k := s.in.r, &s.in.prefix, s.mark
	s.SinceMS = max(s.SinceMS, k.MutedUntil)
	if k.Behind {
		if s.threads, err = rows.ReadBehind(r, p, s.User, rows.ThreadsCounted); err != nil {
			return err
		}
	}
	var list []rows.Mention
	coversAll := s.in.row.Kind == chat.Direct || k.EmailAll
	switch {
	case coversAll && k.Notify.In(chat.Direct, chat.NotifyDefault) == chat.NotifyAll:
		err = s.addDirect()
	case k.Flags&rows.Mentioned != 0 || k.Behind:
		if list, err = rows.ReadMentions(r, group, s.User, rows.Mention{}, MentionsCounted); err == nil {
			err = s.addMentions(list, true, s.most)
		}
	}
	if err == nil && lastCall > k.Read {
		if list, err = rows.ReadCalls(r, p, s.Conv, k.Read+1, lastCall, rows.CallsCounted); err == nil {
			err = s.addMentions(list, false, min(s.most, rows.CallsCounted))
		}
	}
	slices.SortStableFunc(s.found.Messages, func(a, b MissedMessage) int { return cmp.Compare(a.Seq, b.Seq) })
	s.found.Messages = slices.CompactFunc(s.found.Messages, func(a, b MissedMessage) bool { return a.Seq == b.Seq })
	return err
}

func (s *missedSearch) addDirect() error {
	from, left := s.mark.Read+1, messagesScanMax
	for _, b := range s.threads {
		from = min(from, b.First)
	}
	if from > s.in.head.Seq {
		return nil
	}
	return rows.ScanEntries(s.in.r, &s.in.prefix, from, s.in.head.Seq, true, func(e *rows.Stored) (bool, error) {
		if e.MsgNo <= s.After || e.TimeMS < s.SinceMS {
			return false, nil
		}
		s.add(e, true)
		left--
		s.found.More = left == 0 || len(s.found.Messages) == s.most
		return !s.found.More, nil
	})
}

// addMentions adds at most `most` messages from a list that starts with the latest.
func (s *missedSearch) addMentions(list []rows.Mention, personal bool, most int) error {
	most += len(s.found.Messages)
	for _, m := range list {
		if m.Conv != s.Conv || m.TimeMS < s.SinceMS {
			continue
		}
		e, err := rows.ReadEntry(s.in.r, &s.in.prefix, m.Seq)
		if err != nil || e.MsgNo <= s.After {
			return err
		}
		s.add(&e, personal)
		if len(s.found.Messages) == most {
			s.found.More = true
			break
		}
	}
	return nil
}

// add adds an entry if it is an unread message from someone else, or one that the user scheduled to themselves.
func (s *missedSearch) add(e *rows.Stored, personal bool) {
	own := string(e.Sender) == string(s.User) && !rows.ScheduledToSelf(s.Conv, s.User, e.Device)
	if e.Type != chat.Message || e.Erased() || !s.in.see.Sees(e.Seq) || own || e.Imported() {
		return
	}
	unread := s.mark.Progress().Unseen(e.Seq)
	if e.ThreadOnly {
		thread := cmp.Or(rows.StructureOf(&e.View).Thread, e.Target)
		unread = slices.ContainsFunc(s.threads, func(b rows.Behind) bool { return b.Thread == thread && b.First <= e.Seq })
	}
	if unread {
		s.found.Messages = append(s.found.Messages, MissedMessage{e.Seq, e.MsgNo, e.TimeMS, chat.UserID(e.Sender), personal})
	}
}
