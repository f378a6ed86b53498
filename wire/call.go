package wire

import "github.com/chatnode/chatnode/chat"

// AppendCall appends a call to dst as a JSON object.
func AppendCall(dst []byte, c *chat.Call) []byte { return braces(appendCall(dst, c), len(dst)) }

// AppendCallSummary appends a comma to dst, followed by the "call" JSON field of a message or an edit. It appends nothing if s is nil.
// The output is stored and hashed in the log, so it must never change.
func AppendCallSummary(dst []byte, s *chat.CallSummary) []byte {
	if s == nil {
		return dst
	}
	dst = append(dst, `,"call":`...)
	return braces(appendCallSummary(dst, s), len(dst))
}
