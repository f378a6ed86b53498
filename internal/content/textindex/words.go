// Package textindex searches short texts, such as the names of users and channels, in memory. It splits a text into normalized
// words, and keeps a trigram index that narrows a substring search to a few candidates.
package textindex

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/chatnode/chatnode/internal/content/searchtext"
)

// IsPlain reports whether text is printable ASCII, which allows a fast path without Unicode tables.
func IsPlain(text string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool { return r < ' ' || r > '~' })
}

// Fold folds the case, accents and character width of text.
func Fold(text string) string {
	if IsPlain(text) {
		return strings.ToLower(text)
	}
	return searchtext.Fold(text)
}

// Split returns the words of text. It applies [Fold], removes apostrophes, and converts katakana to hiragana.
func Split(text string) []string {
	const katakanaFirst, katakanaLast, toHiragana = 'ァ', 'ヶ', 'ぁ' - 'ァ'
	return strings.Fields(strings.Map(func(r rune) rune {
		switch {
		case strings.ContainsRune("'’ʼ`", r):
			return -1
		case katakanaFirst <= r && r <= katakanaLast:
			return r + toHiragana
		case unicode.In(r, unicode.Letter, unicode.Number, unicode.Mark, unicode.So):
			return r
		}
		return ' '
	}, Fold(text)))
}

// Words returns the words of text in the form that is indexed. Each word is preceded by a space, except within Chinese, Japanese
// and Korean text, which users type with or without spaces.
func Words(text string) string {
	var b strings.Builder
	for _, word := range Split(text) {
		last, _ := utf8.DecodeLastRuneInString(b.String())
		if first, _ := utf8.DecodeRuneInString(word); !unspaced(last) || !unspaced(first) {
			b.WriteByte(' ')
		}
		b.WriteString(word)
	}
	return b.String()
}

func unspaced(r rune) bool {
	return r >= utf8.RuneSelf && unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Hangul)
}

// Needles returns the substrings that the result of [Words] must contain to match a query. A short word matches only as a prefix,
// because as a substring it would match almost everything.
func Needles(query string) []string {
	needles := Split(query)
	for i, word := range needles {
		if len(word) < GramBytes {
			needles[i] = " " + word
		}
	}
	return needles
}

// ContainsAll reports whether text contains every needle.
func ContainsAll(text string, needles []string) bool {
	for _, needle := range needles {
		if !strings.Contains(text, needle) {
			return false
		}
	}
	return true
}
