package humanize

import (
	"fmt"
	"strings"
	"unicode"
)

// Printable makes untrusted text safe to print to a terminal. It replaces control characters (except tabs and newlines), bidirectional
// overrides and invalid UTF-8 with visible characters, and removes bidirectional embeddings, which copied text often contains.
func Printable(s string) string {
	return replaceControls(s, func(r rune) string {
		switch {
		case r < ' ':
			return string(0x2400 + r) // the matching symbol in the Unicode block Control Pictures
		case unicode.Is(unicode.Bidi_Control, r) && r != leftToRightOverride && r != rightToLeftOverride:
			return ""
		}
		return "\ufffd"
	})
}

// Escape is like [Printable], but writes each control character as \uXXXX. Applied to JSON, it does not change the encoded value.
func Escape(s string) string {
	return replaceControls(s, func(r rune) string { return fmt.Sprintf(`\u%04x`, r) })
}

const (
	leftToRightOverride = '\u202d'
	rightToLeftOverride = '\u202e'
	isolateStart        = "\u2068"
	isolateEnd          = "\u2069"
)

// isControl reports whether r can control a terminal, end a line or reorder the text that follows it.
func isControl(r rune) bool {
	return unicode.IsControl(r) || '\u2028' <= r && r <= rightToLeftOverride || '\u2066' <= r && r <= '\u2069'
}

// replaceControls replaces every control character except tabs and newlines. It keeps a pair of isolates around plain text, which is how a
// right-to-left name is kept from reordering the rest of its line.
func replaceControls(s string, replacement func(rune) string) string {
	var b strings.Builder
	b.Grow(len(s))
	pairEnd := -1
	for i, r := range s {
		if rest, found := strings.CutPrefix(s[i:], isolateStart); found {
			if n := strings.IndexFunc(rest, isControl); n > 0 && strings.HasPrefix(rest[n:], isolateEnd) {
				pairEnd = i + len(isolateStart) + n
			}
		}
		if i <= pairEnd || r == '\n' || r == '\t' || !isControl(r) {
			b.WriteRune(r)
		} else {
			b.WriteString(replacement(r))
		}
	}
	return b.String()
}
