package rows

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

// Called holds the sequence numbers of the latest messages with @all and @here, or 0 if there is none. Such a message writes
// one row regardless of the number of members. Each member's conversation list compares these sequence numbers with that
// member's read position.
type Called struct{ All, Here chat.Seq }

// CallsCounted is the maximum number of unread @all messages that are counted per conversation.
const CallsCounted = 100

// ReadCalls returns the messages with @all whose sequence numbers are between `from` and `to`, latest first. Each such message
// has an index row that stores the message's time.
func ReadCalls(r fsm.Reader, p *Prefix, conv chat.ConvID, from, to chat.Seq, most int) (list []Mention, err error) {
	err = r.Scan(p.Numbered(KindCall, from), p.Numbered(KindCall, to+1), true, func(k, val []byte) (bool, error) {
		var timeMS Number
		err := Decode(k, val, &timeMS)
		list = append(list, Mention{TimeMS: int64(timeMS), Conv: conv, Seq: LastSeq(k)})
		return len(list) < most, err
	})
	return list, err
}
