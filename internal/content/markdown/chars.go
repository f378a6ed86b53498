package markdown

import (
	"cmp"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Unspaced reports whether r is a letter of the scripts that put no space after a word.
func Unspaced(r rune) bool {
	return unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Hangul, unicode.Thai, unicode.Lm)
}

// isLetter includes digits, accents and Arabic vowel marks.
func isLetter(r rune) bool {
	return unicode.In(r, unicode.L, unicode.N) || 0x300 <= r && r <= 0x36f || 0x64b <= r && r <= 0x65f
}

func isCased(r rune) bool        { return unicode.In(r, unicode.Lu, unicode.Ll) }
func isAlphanumeric(r rune) bool { return r < utf8.RuneSelf && isLetter(r) }
func isSpace(r rune) bool        { return unicode.IsSpace(r) && r != 0x85 || r == 0xfeff } // \s in JavaScript
func in(r rune, set string) bool { return strings.ContainsRune(set, r) }

// first returns the first character of s, or a space. As in TypeScript, no character beyond the Basic Multilingual Plane is a letter.
func first(s string) rune {
	r, _ := utf8.DecodeRuneInString(cmp.Or(s, " "))
	return min(r, 0xffff)
}

// last is like [first] for the last character.
func last(s string) rune {
	r, _ := utf8.DecodeLastRuneInString(cmp.Or(s, " "))
	return min(r, 0xffff)
}

// head returns at most n characters of s, which bounds the work of a pattern.
func head(s string, n int) string {
	for i := range s {
		if n--; n < 0 {
			return s[:i]
		}
	}
	return s
}
