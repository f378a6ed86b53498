package fsm

import (
	"encoding/binary"
	"errors"
	"time"

	"github.com/chatnode/chatnode/chat"
)

// Result is the answer to one command.
type Result struct {
	Code chat.Code
	Msg  string // what to do, for a person; "" when the code says it all
	Ack  chat.Ack
	Data []byte // the command's additional output, or the details of a rejection (see [Result.Reason])

	// Masked marks a refusal that would tell a stranger of something that is there.
	// [Result.Err] and [Result.Append] tell not_found instead.
	Masked bool
}

// Limits of a result.
const (
	resultTextMax = 1 << 10
	resultDataMax = 1 << 20
)

// Refuse makes the result of a refused command.
func Refuse(code chat.Code, msg string) Result { return Result{Code: code, Msg: msg} }

// Refused reports whether the command was refused.
func (r *Result) Refused() bool { return r.Code != chat.OK }

// RefuseFor refuses what comes too soon, and says how long to wait.
func RefuseFor(waitMS int64, msg string) Result {
	return Refuse(chat.RateLimited, msg).withDetails(rejectionDetails{waitMS: waitMS})
}

// Overloaded is a leader's response to a command that it has not proposed, because the command's conversation is overloaded. It is a
// result and not an error, because the Raft group itself works. State machines never return it.
func Overloaded(wait time.Duration, msg string) Result {
	return Refuse(chat.Busy, msg).withDetails(rejectionDetails{waitMS: wait.Milliseconds()})
}

// IsOverloaded reports whether the result was made by [Overloaded].
func (r *Result) IsOverloaded() bool { return r.Code == chat.Busy && r.details().waitMS > 0 }

// Err is the result as an error of an operation: nil when it was accepted.
func (r Result) Err(op string) error {
	if r.Code == chat.OK {
		return nil
	}
	if r.Masked {
		return chat.E(op, chat.NotFound, "", nil)
	}
	d := r.details()
	return &chat.Error{Op: op, Code: r.Code, Msg: r.Msg, RetryAfter: time.Duration(d.waitMS) * time.Millisecond, Reason: d.reason, Args: d.args}
}

const (
	resultDup  = 1 << 0
	resultAck  = 1 << 1
	resultData = 1 << 2
	resultAll  = resultDup | resultAck | resultData
)

// Append appends the encoded result to dst: flags, code, text, then the ack and
// the data when the flags say so. Every forwarded message has a result, so this codec
// is written by hand: a list of fields is measurably slower.
func (r Result) Append(dst []byte) []byte {
	if r.Masked {
		r = Refuse(chat.NotFound, "")
	}
	var flags byte
	if r.Ack.Dup {
		flags |= resultDup
	}
	if r.Ack != (chat.Ack{}) {
		flags |= resultAck
	}
	if len(r.Data) > 0 {
		flags |= resultData
	}
	dst = append(dst, flags, byte(len(r.Code)))
	dst = append(dst, r.Code...)
	msg := r.Msg[:min(len(r.Msg), resultTextMax)]
	dst = binary.AppendUvarint(dst, uint64(len(msg)))
	dst = append(dst, msg...)
	if flags&resultAck != 0 {
		dst = binary.AppendUvarint(dst, uint64(r.Ack.Seq))
		dst = binary.AppendUvarint(dst, uint64(r.Ack.MsgNo))
		dst = binary.AppendVarint(dst, r.Ack.TimeMS)
		dst = append(dst, r.Ack.Root[:]...)
		dst = binary.AppendUvarint(dst, uint64(r.Ack.RootSize))
	}
	if flags&resultData != 0 {
		dst = binary.AppendUvarint(dst, uint64(len(r.Data)))
		dst = append(dst, r.Data...)
	}
	return dst
}

var errResult = errors.New("the encoded command result is malformed")

// ReadResult decodes exactly one result. Nothing of b is kept.
func ReadResult(b []byte) (Result, error) {
	var r Result
	if len(b) < 2 || b[0]&^resultAll != 0 || b[0]&(resultDup|resultAck) == resultDup {
		return r, errResult
	}
	flags, n := b[0], int(b[1])
	b = b[2:]
	if len(b) < n {
		return r, errResult
	}
	r.Code, b = chat.Code(b[:n]), b[n:]
	msg, b, ok := readBytes(b, resultTextMax)
	if !ok {
		return r, errResult
	}
	r.Msg = string(msg)
	if flags&resultAck != 0 {
		if r.Ack, b, ok = readAck(b); !ok {
			return r, errResult
		}
		r.Ack.Dup = flags&resultDup != 0
	}
	if flags&resultData != 0 {
		data, rest, ok := readBytes(b, resultDataMax)
		if !ok || len(data) == 0 {
			return r, errResult
		}
		r.Data, b = append([]byte(nil), data...), rest
	}
	if len(b) != 0 {
		return r, errResult
	}
	return r, nil
}

func readAck(b []byte) (a chat.Ack, rest []byte, ok bool) {
	seq, n := binary.Uvarint(b)
	if n <= 0 {
		return a, nil, false
	}
	b = b[n:]
	no, n := binary.Uvarint(b)
	if n <= 0 {
		return a, nil, false
	}
	b = b[n:]
	ms, n := binary.Varint(b)
	if n <= 0 || len(b[n:]) < len(a.Root) {
		return a, nil, false
	}
	b = b[n:]
	a.Seq, a.MsgNo, a.TimeMS = chat.Seq(seq), chat.MsgNo(no), ms
	b = b[copy(a.Root[:], b):]
	size, n := binary.Uvarint(b)
	if n <= 0 {
		return a, nil, false
	}
	a.RootSize = chat.Seq(size)
	return a, b[n:], true
}

// readBytes reads a length and as many bytes.
func readBytes(b []byte, bytesMax int) (field, rest []byte, ok bool) {
	size, n := binary.Uvarint(b)
	if n <= 0 || size > uint64(bytesMax) || size > uint64(len(b)-n) {
		return nil, nil, false
	}
	return b[n : n+int(size)], b[n+int(size):], true
}
