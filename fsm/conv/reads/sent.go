package reads

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
)

// SentQuery asks for the result of [rows.NextSent]. It checks no access, so only the server may use it.
type SentQuery struct {
	Conv  chat.ConvID
	User  chat.UserID
	After chat.Seq
}

// Request encodes the query.
func (q SentQuery) Request() ([]byte, error) {
	return Query{Conv: q.Conv, User: q.User, Seq: q.After}.request(fsm.QuerySent)
}

// Decode decodes the response.
func (SentQuery) Decode(b []byte) (rows.Interval, error) { return decode("export", b, walkSent) }

func walkSent(next *rows.Interval, c *flat.Codec) {
	flat.Uint(c, &next.From)
	flat.Uint(c, &next.To)
}

func appendSent(dst []byte, r fsm.Reader, group uint32, q Query) ([]byte, error) {
	p := rows.PrefixOf(group, q.Conv)
	next, err := rows.NextSent(r, &p, q.User, q.Seq)
	if err != nil {
		return dst, err
	}
	return flat.Encode(dst, func(c *flat.Codec) { walkSent(&next, c) }), nil
}
