package humanize

import "strings"

// Printable keeps what others wrote from steering the terminal: control
// characters, but for tabs and ends of lines, become visible, and so do those that spell a line backwards.
func Printable(s string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r == '\n' || r == '\t':
			return r
		case r < 0x20:
			return 0x2400 + r // the picture of that control character
		case r >= 0x7f && r < 0xa0, r == 0x202d, r == 0x202e:
			return 0xfffd
		}
		return r
	}, s)
}
