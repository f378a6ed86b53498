package wire

import (
	"strconv"

	"github.com/chatnode/chatnode/chat"
)

// AppendEntry appends an entry to dst as a JSON object. The conversation ID is not included.
func AppendEntry(dst []byte, e *chat.Entry) []byte { return braces(appendEntry(dst, e), len(dst)) }

func shownType(e *chat.Entry) string {
	if e.Erased() {
		return "erased"
	}
	return EntryTypeName(e.Type)
}

// hasSalt reports whether the entry's body is the one that was hashed. Without a salt, a released client cannot compute a leaf hash at all.
// With a wrong one, it would report that the history had been rewritten.
func hasSalt(e *chat.Entry) bool { return !e.Erased() && e.Replaced() == nil }

// OpenEntries appends the start of an entries frame, up to the opening bracket of its list. The caller then appends
// comma-separated entries and calls [CloseEntries].
func OpenEntries(dst []byte, conv chat.ConvID, head chat.Seq) []byte {
	dst = append(dst, `{"type":"entries","conv":`...)
	dst = AppendString(dst, string(conv))
	dst = append(dst, `,"head":`...)
	dst = strconv.AppendUint(dst, uint64(head), 10)
	return append(dst, `,"entries":[`...)
}

// CloseEntries finishes a frame that [OpenEntries] started.
func CloseEntries(dst []byte) []byte { return append(dst, ']', '}') }
