package reads

import (
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
)

const opCall = "call"

// CallQuery asks for a conversation's active call, including its host and the IDs of its seats. It uses the fields Conv, User, All and
// Level. Unless All is set, it fails with not_found if the user is not a current member.
type CallQuery Query

// Request encodes the query.
func (q CallQuery) Request() ([]byte, error) { return Query(q).request(fsm.QueryCall) }

// Decode decodes the response. Its ID is 0 if the conversation has no call.
func (CallQuery) Decode(b []byte) (rows.ActiveCall, error) {
	return decode(opCall, b, (*rows.ActiveCall).Walk)
}

func appendCall(dst []byte, r fsm.Reader, group uint32, q Query) ([]byte, error) {
	in, err := open(opCall, r, group, q.Conv, q.User, q.All)
	if err != nil {
		return dst, err
	}
	if !in.joined && !q.All {
		return dst, notFound(opCall)
	}
	call, err := rows.ReadActiveCall(r, &in.prefix)
	if err != nil {
		return dst, err
	}
	return flat.Encode(dst, call.Walk), nil
}
