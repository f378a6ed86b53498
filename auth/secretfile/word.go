// Package secretfile derives a secret from the content of its file: the auth secret, a join token, a password or a credential for
// another service. Such a file may hold text or random bytes.
//
// The derivation is a stored format. API keys, encrypted values and the hashes of passwords and tokens depend on it, so [Word],
// [Readings] and [Marked] must never return anything else for the same file. Read all other files with the package textfile.
package secretfile

import (
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/chatnode/chatnode/internal/fs/textfile"
)

// Word gives what a person sees of a file that holds a single secret: without marks,
// invisible characters, and white space around it. Of bytes that are no text, as of a
// secret drawn at random, only white space around them is taken away.
func Word(b []byte) string {
	if word, ok := seen(b); ok {
		return word
	}
	return strings.TrimSpace(string(b))
}

// Readings gives [Word] and then what those get who read the same file byte for byte, with
// and without the white space around it.
func Readings(b []byte) []string {
	return slices.Compact([]string{Word(b), strings.TrimSpace(string(b)), string(b)})
}

// Marked gives the bytes of the files that Notepad and PowerShell make of a word.
func Marked(word string) []string {
	out := []string{"\ufeff" + word}
	for _, end := range []string{"", "\n", "\r\n"} {
		if wide, err := utf16LE.NewEncoder().String("\ufeff" + word + end); err == nil {
			out = append(out, wide)
		}
	}
	return out
}

// Doubt says why what [Word] gives may not be the secret that was meant, "" when nothing
// speaks against it.
func Doubt(b []byte) string {
	word, ok := seen(b)
	if kind := textfile.Format([]byte(word)); kind != "" {
		return "it is " + kind + ", not plain text"
	}
	if !ok && word != "" {
		return "it looks like UTF-16, but its raw bytes are used as the value: save it as UTF-8"
	}
	if quote := textfile.CurlyQuote(word); quote != "" {
		return "it begins with " + quote + ", which is treated as part of the value"
	}
	return ""
}

// seen gives the word of a text. It is not ok when bytes drawn at random could be such
// a text, and "" when b is none.
func seen(b []byte) (word string, ok bool) {
	f := formOf(b)
	plain, ok := f.decode(b)
	if !ok {
		return "", false
	}
	word = alike(strings.TrimFunc(string(plain), func(r rune) bool { return unicode.IsSpace(r) || invisible(r) }))
	if strings.ContainsFunc(word, func(r rune) bool { return !unicode.IsPrint(r) && !unicode.IsSpace(r) }) {
		return "", false
	}
	if f.other == nil || !strings.ContainsFunc(word, func(r rune) bool { return r >= f.wordEnd() }) {
		return word, true
	}
	if f.mark == 0 {
		return "", false // one random secret in a few hundred gets here
	}
	return word, false
}

// alike gives what looks like s in the one way of writing it: with plain spaces, line feeds
// and composed letters, and without what nobody sees.
func alike(s string) string {
	return norm.NFC.String(strings.Map(func(r rune) rune {
		switch {
		case unicode.Is(unicode.Zs, r):
			return ' '
		case r == '\r' || unicode.Is(unicode.Cf, r):
			return -1
		}
		return r
	}, s))
}

// wordEnd is the first character that is too high for a word in UTF-16 or UTF-32: two
// random bytes are a character of some script more often than not, and seven such pairs
// all below this one in no case that anybody lives to see.
func (f form) wordEnd() rune {
	if f.mark == 0 {
		return 0x100 // Latin-1
	}
	return 0x700 // the alphabets of Europe and the Near East
}

// invisible reports whether nothing is drawn for r.
func invisible(r rune) bool { return unicode.In(r, unicode.Cc, unicode.Cf, unicode.Zl, unicode.Zp) }
