package peer

import (
	"bytes"
	"encoding/binary"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/fanout"
)

// appendUpdateHead appends the body of a kindUpdate item, except for the response with which it ends:
// user str8 ‖ interest uvarint ‖ after uvarint ‖ index uvarint ‖ slot sum uvarint ‖ base uvarint.
func appendUpdateHead(dst []byte, user chat.UserID, u *fanout.Update) []byte {
	dst = appendStr8(dst, string(user))
	for _, n := range [...]uint64{uint64(u.Interest), u.After, u.Index, u.SlotSum, u.Base} {
		dst = binary.AppendUvarint(dst, n)
	}
	return dst
}

// readUpdate decodes the body of a kindUpdate item. The result does not refer to the body.
func readUpdate(body []byte) (chat.UserID, *fanout.Update, error) {
	user, rest, err := cutStr8(body)
	if err != nil {
		return "", nil, err
	}
	var u fanout.Update
	var interest uint64
	for _, field := range [...]*uint64{&interest, &u.After, &u.Index, &u.SlotSum, &u.Base} {
		value, n := binary.Uvarint(rest)
		if n <= 0 {
			return "", nil, errFrame
		}
		*field, rest = value, rest[n:]
	}
	if len(rest) == 0 {
		return "", nil, errFrame
	}
	u.Interest, u.Response = interestOf(interest), bytes.Clone(rest)
	return chat.UserID(user), &u, nil
}

// interestOf decodes an interest. A later release may ask for updates that this one cannot compute, and then gets only signals.
func interestOf(n uint64) fanout.Interest {
	if n > uint64(fanout.InterestMax) {
		return fanout.Signals
	}
	return fanout.Interest(n)
}
