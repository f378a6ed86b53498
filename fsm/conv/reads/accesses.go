package reads

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/flat"
)

// AccessesMax is the maximum number of users in one [AccessesQuery].
const AccessesMax = 256

// AccessesQuery asks for a conversation's latest sequence number, and asks which of the given users may read future entries.
type AccessesQuery struct {
	Conv  chat.ConvID
	Users []chat.UserID
}

func (q *AccessesQuery) walk(c *flat.Codec) {
	flat.Str8s(c, &q.Users, AccessesMax)
}

// Accesses is the response to an [AccessesQuery].
type Accesses struct {
	Head  chat.Seq
	Since []chat.Seq // for each user, the start of the current membership interval; 0 if there is none
}

func (a *Accesses) walk(c *flat.Codec) {
	flat.Uint(c, &a.Head)
	for i := range a.Since {
		flat.Uint(c, &a.Since[i])
	}
}

// Request encodes the query.
func (q AccessesQuery) Request() ([]byte, error) {
	return request(fsm.ReadHeader{Kind: fsm.QueryAccesses, Key: string(q.Conv)}, q.walk)
}

// Decode decodes the response.
func (q AccessesQuery) Decode(b []byte) (Accesses, error) {
	a := Accesses{Since: make([]chat.Seq, len(q.Users))}
	if !flat.Decode(b, a.walk) {
		return Accesses{}, fsm.ErrRead()
	}
	return a, nil
}

func answerAccesses(dst []byte, r fsm.Reader, group uint32, conv chat.ConvID, req []byte) ([]byte, error) {
	var q AccessesQuery
	if !flat.Decode(req, q.walk) {
		return dst, fsm.ErrRead()
	}
	var a Accesses
	for _, u := range q.Users {
		var since chat.Seq
		in, err := open("subscribe", r, group, conv, u, false)
		switch {
		case chat.CodeOf(err) == chat.NotFound:
		case err != nil:
			return dst, err
		default:
			a.Head = in.head.Seq
			if n := len(in.see.Intervals); n > 0 && in.see.Intervals[n-1].To == 0 {
				since = in.see.Intervals[n-1].From
			}
		}
		a.Since = append(a.Since, since)
	}
	return flat.Encode(dst, a.walk), nil
}
