package humanize

import "strings"

// Printable makes untrusted text safe to print to a terminal. It replaces control characters (except tabs and newlines) and
// bidirectional overrides with visible characters.
func Printable(s string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r == '\n' || r == '\t':
			return r
		case r < 0x20:
			return 0x2400 + r // the matching symbol in the Unicode block Control Pictures
		case r >= 0x7f && r < 0xa0, r == 0x202d, r == 0x202e:
			return 0xfffd
		}
		return r
	}, s)
}
