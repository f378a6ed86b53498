package reads

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/wire"
)

// ErasureQuery asks a Raft group how far the erasure of a deleted user has progressed in one page of the conversations that the user is or
// was a member of.
type ErasureQuery struct {
	User    chat.UserID
	SinceMS int64  // jobs that were started before this time do not count
	After   string // the cursor from the previous page

	// Exhaustive examines every conversation of the Raft group instead of the user's read state rows. That is far slower, but also finds the
	// conversations that the user left below feature level 2.
	Exhaustive bool
}

// Erasure is the response to an [ErasureQuery].
type Erasure struct {
	Unstarted []chat.ConvID // the conversations in which a job must be started
	Running   bool          // the job is incomplete in one of the other conversations
	Next      string        // the cursor of the next page; "" for the last page
}

func (q *ErasureQuery) walk(c *flat.Codec) {
	flat.Str8(c, &q.User)
	flat.Uint(c, &q.SinceMS)
	flat.Str8(c, &q.After)
	c.Flags(&q.Exhaustive)
}

func (e *Erasure) walk(c *flat.Codec) {
	flat.Str8s(c, &e.Unstarted, ConversationsMax)
	c.Flags(&e.Running)
	flat.Str8(c, &e.Next)
}

// Request encodes the query.
func (q ErasureQuery) Request() ([]byte, error) {
	return request(fsm.ReadHeader{Kind: fsm.QueryErasure, Level: wire.Leader}, q.walk)
}

// Decode decodes the response.
func (ErasureQuery) Decode(b []byte) (Erasure, error) { return decode("erase", b, (*Erasure).walk) }

func answerErasure(dst []byte, r fsm.Reader, group uint32, req []byte) ([]byte, error) {
	var q ErasureQuery
	if !flat.Decode(req, q.walk) {
		return dst, fsm.ErrRead()
	}
	list := q.byReadState
	if q.Exhaustive {
		list = q.byMemberRows
	}
	convs, next, err := list(r, group)
	if err != nil {
		return dst, err
	}
	page := Erasure{Next: next}
	for _, id := range convs {
		p := rows.PrefixOf(group, id)
		head, _, err := rows.ReadHead(r, &p)
		if err != nil {
			return dst, err
		}
		switch job, err := rows.ReadErasure(r, &p, q.User); {
		case err != nil:
			return dst, err
		case head.Card.Kind == 0: // deleting the conversation erases all its messages
		case job.UpTo == 0 || job.StartedMS < q.SinceMS:
			page.Unstarted = append(page.Unstarted, id)
		case job.Running():
			page.Running = true
		}
	}
	return flat.Encode(dst, page.walk), nil
}

// byReadState lists the user's conversations in the order of their IDs.
func (q *ErasureQuery) byReadState(r fsm.Reader, group uint32) (convs []chat.ConvID, next string, err error) {
	start, scanned := len(rows.MarkKey(nil, group, q.User, "")), 0
	lower, upper := rows.MarkKey(nil, group, q.User, q.After+"\x00"), rows.MarkKey(nil, group, q.User, "\xff")
	err = rows.Scan(r, lower, upper, func(key []byte, k rows.Mark) bool {
		if !k.OfDeleted() {
			convs = append(convs, chat.ConvID(key[start:]))
		}
		if scanned++; scanned == ConversationsMax {
			next = string(key[start:])
		}
		return next == ""
	})
	return convs, next, err
}

// byMemberRows lists the user's conversations in the order of their places.
func (q *ErasureQuery) byMemberRows(r fsm.Reader, group uint32) (convs []chat.ConvID, next string, err error) {
	heads, next, err := headsAfter(r, group, q.After, headsScannedMax)
	if err != nil {
		return nil, "", err
	}
	for _, h := range heads {
		p := rows.PrefixAt(group, []byte(h.place))
		_, known, err := rows.ReadMember(r, p, q.User)
		if err != nil {
			return nil, "", err
		}
		if !known {
			continue
		}
		row, err := rows.ConvAt(r, p)
		if err != nil {
			return nil, "", err
		}
		if convs = append(convs, row.ID); len(convs) == ConversationsMax {
			return convs, h.place, nil
		}
	}
	return convs, next, nil
}
