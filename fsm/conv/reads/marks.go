package reads

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
)

// Mark says how far a member has read a conversation.
type Mark struct {
	User      chat.UserID
	Read      chat.Seq // 0 when the member reads privately
	Delivered chat.Seq // likewise
}

// ReadMarks reads how far each member has read, in the order of their ids, for a current
// member. In conversations of more than [rows.MarkMembersMax] it is too_large. Before level 2
// nobody has a mark.
func ReadMarks(r fsm.Reader, group uint32, conv chat.ConvID, user chat.UserID) ([]Mark, error) {
	const op = "marks"
	in, err := open(op, r, group, conv, user, false)
	if err != nil {
		return nil, err
	}
	if in.see.Role == chat.NoRole {
		return nil, notFound(op)
	}
	if in.row.Members > rows.MarkMembersMax {
		return nil, chat.E(op, chat.TooLarge, "read receipts are available only in conversations with at most 100 members", nil)
	}
	members, err := in.members()
	if err != nil {
		return nil, err
	}
	if !slices.ContainsFunc(members, func(m chat.Member) bool { return m.User == user }) { // of an open channel
		return nil, chat.E(op, chat.Forbidden, "only members can see read receipts", nil)
	}
	var list []Mark
	for _, m := range members {
		k, ok, err := rows.ReadMark(r, group, m.User, conv)
		if err != nil {
			return nil, err
		}
		if !ok {
			continue
		}
		if k.Flags&rows.Private != 0 && m.User != user {
			k.Read, k.Delivered = 0, 0
		}
		list = append(list, Mark{User: m.User, Read: k.Read, Delivered: k.Delivered})
	}
	return list, nil
}

// MarksQuery asks how far the members of a conversation have read.
type MarksQuery Query

// Request encodes the query.
func (q MarksQuery) Request() ([]byte, error) { return Query(q).request(readMarks) }

// Decode reads the answer.
func (MarksQuery) Decode(b []byte) ([]Mark, error) { return DecodeMarks(b) }

// AppendMarks appends encoded marks to dst, for another node.
func AppendMarks(dst []byte, list []Mark) []byte {
	c := flat.Writer(dst)
	walkMarks(&list, c)
	return c.Bytes()
}

// DecodeMarks decodes what AppendMarks appended.
func DecodeMarks(b []byte) ([]Mark, error) { return decode(opFeed, b, walkMarks) }

func walkMarks(list *[]Mark, c *flat.Codec) {
	for i := range flat.List(c, list, rows.MarkMembersMax) {
		m := &(*list)[i]
		flat.Str8(c, &m.User)
		flat.Uint(c, &m.Read)
		flat.Uint(c, &m.Delivered)
	}
}
