package searchtext

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// Fold normalizes text as search does, by removing differences in case, accents and character width.
func Fold(text string) string {
	if !strings.ContainsFunc(text, func(r rune) bool { return r >= utf8.RuneSelf }) {
		return strings.ToLower(text)
	}
	var out []byte
	for _, r := range norm.NFC.String(text) {
		if !Ignored(r) {
			out = append(out, FoldChar([]byte(string(r)))...)
		}
	}
	return norm.NFC.String(string(out)) // recompose, because half-width kana have separate sound marks
}

// Ignored reports whether r is an accent or an invisible character. Such characters are dropped when words are compared.
func Ignored(r rune) bool {
	switch {
	case 0x0300 <= r && r <= 0x036f, // Latin, Greek and Cyrillic accents
		0x0591 <= r && r <= 0x05c7 && unicode.IsMark(r),      // Hebrew points
		0x064b <= r && r <= 0x065f, r == 0x0640, r == 0x0670, // Arabic vowel marks and tatweel
		r == 0x00ad, r == 0x061c, 0x200b <= r && r <= 0x200f,
		0x202a <= r && r <= 0x202e, 0x2060 <= r && r <= 0x2069, // soft hyphen, zero-width and bidirectional controls
		r == 0x20e3, 0xfe00 <= r && r <= 0xfe0f, r == 0xfeff: // keycap, variation selectors and byte order mark
		return true
	}
	return false
}

// FoldChar returns a character normalized for case, accents and width.
func FoldChar(char []byte) []byte {
	r, size := utf8.DecodeRune(char)
	if 0x4e00 <= r && r <= 0x9fff || 0xac00 <= r && r <= 0xd7a3 {
		return char
	}
	if s, ok := letters[unicode.ToLower(r)]; ok {
		return []byte(s)
	}
	if size == len(char) && r < 0x3040 {
		char = norm.NFKD.Bytes(char)
	} else {
		char = norm.NFKC.Bytes(char)
	}
	var out []byte
	for len(char) > 0 {
		r, n := utf8.DecodeRune(char)
		if !Ignored(r) {
			out = utf8.AppendRune(out, unicode.ToLower(r))
		}
		char = char[n:]
	}
	return out
}

// letters maps letters that Unicode normalization leaves unchanged to the form that users type when their keyboard has no such
// key. It also unifies Persian and Arabic variants.
var letters = map[rune]string{
	'ی': "ي", 'ى': "ي", 'ک': "ك", 'ة': "ه",
	'ß': "ss", 'æ': "ae", 'œ': "oe", 'ø': "o", 'đ': "d", 'ð': "d", 'þ': "th", 'ħ': "h", 'ł': "l", 'ı': "i", 'ς': "σ",
}
