package reads

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/wire"
)

// HeldMax is the maximum number of conversations in the response to a [HeldQuery].
const HeldMax = 1000

// HeldQuery asks a Raft group for the conversations whose history a user with the given name could read, in whole or in part.
type HeldQuery struct{ User chat.UserID }

func (q *HeldQuery) walk(c *flat.Codec) { flat.Str8(c, &q.User) }

// Held is one conversation in the response to a [HeldQuery].
type Held struct {
	Conv chat.ConvID
	Seq  chat.Seq // the latest entry that changed the user's membership
}

func walkHeld(list *[]Held, c *flat.Codec) {
	for i := range flat.List(c, list, HeldMax) {
		flat.Str8(c, &(*list)[i].Conv)
		flat.Uint(c, &(*list)[i].Seq)
	}
}

// Request encodes the query.
func (q HeldQuery) Request() ([]byte, error) {
	return request(fsm.ReadHeader{Kind: fsm.QueryHeld, Level: wire.Leader}, q.walk)
}

// Decode decodes the response.
func (HeldQuery) Decode(b []byte) ([]Held, error) { return decode(opMembers, b, walkHeld) }

func answerHeld(dst []byte, r fsm.Reader, group uint32, req []byte) ([]byte, error) {
	var q HeldQuery
	if !flat.Decode(req, q.walk) {
		return dst, fsm.ErrRead()
	}
	l, err := ListOf(r, group, q.User)
	if err != nil {
		return dst, err
	}
	var list []Held
	for _, c := range l.items {
		if c.Deleted || len(list) == HeldMax {
			continue
		}
		member, _, err := rows.ReadMember(r, rows.PrefixAt(group, c.At[:]), q.User)
		if err != nil {
			return dst, err
		}
		if empty := rows.IsDirect(c.Conv) && (c.MsgNo == 0 || member.Seq == c.Head); !empty {
			list = append(list, Held{c.Conv, member.Seq})
		}
	}
	return flat.Encode(dst, func(c *flat.Codec) { walkHeld(&list, c) }), nil
}
