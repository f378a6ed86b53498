package wire

import (
	"unicode/utf16"

	"github.com/chatnode/chatnode/chat"
)

// Found is a page of search results.
type Found struct {
	Hits    []chat.Hit // the matching messages, most recent first
	Before  string     // the cursor for the next page, or "" if this is the last page
	Partial bool       // whether results are missing because some Raft groups did not respond
}

// AppendHit appends one search result to dst as a JSON object.
func AppendHit(dst []byte, h *chat.Hit) []byte { return braces(appendHit(dst, h), len(dst)) }

// spansInUnits converts the match ranges of a search result from bytes to the UTF-16 code units that the protocol uses.
func spansInUnits(h *chat.Hit) []chat.Span {
	spans := make([]chat.Span, len(h.Marks))
	for i, m := range h.Marks {
		spans[i] = chat.Span{From: units(h.Text[:m.From]), To: units(h.Text[:m.To])}
	}
	return spans
}

func spansToBytes(h *chat.Hit) {
	for i, m := range h.Marks {
		h.Marks[i] = chat.Span{From: bytesOf(h.Text, m.From), To: bytesOf(h.Text, m.To)}
	}
}

// units returns the length of s in UTF-16 code units, which is how JavaScript indexes strings.
func units(s string) (n int) {
	for _, r := range s {
		n += utf16.RuneLen(r)
	}
	return n
}

// bytesOf returns the length in bytes of the prefix of s that has the given number of UTF-16 code units.
func bytesOf(s string, units int) int {
	for i, r := range s {
		if units <= 0 {
			return i
		}
		units -= utf16.RuneLen(r)
	}
	return len(s)
}
