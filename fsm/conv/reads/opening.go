package reads

import (
	"encoding/binary"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// OpeningQuery combines a [Query] and a [MarksQuery], so that a subscription with read receipts needs one read. It requires feature level 8.
type OpeningQuery Query

// Opening is the response to an [OpeningQuery]. It is encoded as the size of the marks in bytes (uvarint), the marks, and the page.
type Opening struct {
	Page
	Marks    []Mark
	HasMarks bool // false if the conversation has no read receipts for this reader; the encoded marks are then empty
}

// Request encodes the query.
func (q OpeningQuery) Request() ([]byte, error) { return Query(q).request(fsm.QueryOpening) }

// Decode decodes the response.
func (OpeningQuery) Decode(b []byte) (o Opening, err error) {
	size, n := binary.Uvarint(b)
	if n <= 0 || size > uint64(len(b)-n) {
		return o, rows.Corrupt("subscribe", "the encoded read response is malformed")
	}
	marks, page := b[n:n+int(size)], b[n+int(size):]
	if o.HasMarks = size > 0; o.HasMarks {
		if o.Marks, err = DecodeMarks(marks); err != nil {
			return o, err
		}
	}
	o.Page, err = DecodePage(page)
	return o, err
}

func appendOpening(dst []byte, r fsm.Reader, group uint32, q Query) ([]byte, error) {
	var marks []byte
	switch list, err := ReadMarks(r, group, q.Conv, q.User); chat.CodeOf(err) {
	case chat.OK:
		marks = AppendMarks(nil, list)
	case chat.TooLarge, chat.Forbidden, chat.NotFound: // the page decides whether the user may subscribe
	default:
		return dst, err
	}
	out, err := AppendPage(append(binary.AppendUvarint(dst, uint64(len(marks))), marks...), r, group, q)
	if err != nil {
		return dst, err
	}
	return out, nil
}
