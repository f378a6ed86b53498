package everyday

import (
	"bytes"
	"iter"
)

func has(b []byte, s string) bool    { return bytes.Contains(b, []byte(s)) }
func starts(b []byte, s string) bool { return bytes.HasPrefix(b, []byte(s)) }

// cutNumber returns the number with which b begins, or 0, and what follows the separator after it.
func cutNumber(b []byte) (n int, rest []byte) {
	const digitsMax = 18 // more could overflow
	for i, c := range b {
		if c < '0' || c > '9' || i == digitsMax {
			return n, b[i+1:]
		}
		n = 10*n + int(c-'0')
	}
	return n, nil
}

// numberAfter returns the number that follows the first occurrence of key, or 0.
func numberAfter(b []byte, key string) int {
	_, rest, _ := bytes.Cut(b, []byte(key))
	n, _ := cutNumber(rest)
	return n
}

// piecesAfter returns the parts of b between the occurrences of a separator, except for the part before the first.
func piecesAfter(b []byte, separator string) iter.Seq[[]byte] {
	_, rest, found := bytes.Cut(b, []byte(separator))
	if !found {
		return func(func([]byte) bool) {}
	}
	return bytes.SplitSeq(rest, []byte(separator))
}

// stanzaEnd returns the length of the first complete XML element in b, or 0. It treats the XML declaration and the tag that opens a stream as
// complete. The server escapes angle brackets in texts and attributes.
func stanzaEnd(b []byte) int {
	for end, depth := 0, 0; ; {
		piece, _, found := bytes.Cut(b[end:], []byte(">"))
		if !found {
			return 0
		}
		end += len(piece) + 1
		switch _, tag, _ := bytes.Cut(piece, []byte("<")); {
		case starts(tag, "/"):
			depth--
		case starts(tag, "?"), starts(tag, "stream:stream"), bytes.HasSuffix(tag, []byte("/")):
		default:
			depth++
		}
		if depth <= 0 {
			return end
		}
	}
}
