package reads

import (
	"bytes"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// PictureQuery asks for a conversation's avatar image. It requires the same access as an [InfoQuery].
type PictureQuery Query

// Request encodes the query.
func (q PictureQuery) Request() ([]byte, error) { return Query(q).request(fsm.QueryPicture) }

// Decode decodes the response, which is empty if the conversation has no avatar image.
func (PictureQuery) Decode(b []byte) ([]byte, error) { return bytes.Clone(b), nil }

func appendPicture(dst []byte, r fsm.Reader, group uint32, q Query) ([]byte, error) {
	in, err := open("picture", r, group, q.Conv, q.User, q.All)
	if err != nil {
		return dst, err
	}
	if in.see.Role == chat.NoRole {
		return dst, notFound("picture")
	}
	picture, err := rows.ReadPicture(r, &in.prefix)
	return append(dst, picture...), err
}
