package rows

import (
	"encoding/binary"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

// KindWritten is the kind of the rows that date entries with future timestamps. Each holds a time of the Raft log, as a [Number], at which
// an entry and all earlier ones existed. The rows require feature level 5, and are never overwritten.
const KindWritten byte = 0x32 // ‖ seq u64 ‖ ^time u64

// writtenRowsMax limits the rows that [WrittenBy] reads. It needs more than one only if the clock was set back twice.
const writtenRowsMax = 1024

// WrittenKey returns the key of a [KindWritten] row. The latest time of an entry sorts first.
func WrittenKey(p *Prefix, seq chat.Seq, timeMS int64) []byte {
	return binary.BigEndian.AppendUint64(p.Numbered(KindWritten, seq), ^uint64(timeMS))
}

// WrittenBy returns the time from which to measure the age of the entry seq, whose timestamp is stampMS. That is the timestamp itself,
// unless it is in the future and a [KindWritten] row has a time that is not. Rows from a clock that was behind thus lose their effect when
// that clock is corrected.
func WrittenBy(r fsm.Reader, p *Prefix, seq chat.Seq, stampMS, nowMS int64) (int64, error) {
	if !fsm.Future(stampMS, nowMS) {
		return stampMS, nil
	}
	timeMS, left := stampMS, writtenRowsMax
	err := Scan(r, p.Numbered(KindWritten, seq), p.Numbered(KindWritten+1), func(_ []byte, at Number) bool {
		timeMS, left = int64(at), left-1
		return left > 0 && fsm.Future(timeMS, nowMS)
	})
	return timeMS, err
}
