// Package emoji expands emoji shortcodes such as :tada:.
//
// The TypeScript SDK has the same table, emoji.txt, and implements the same rules in client/ts/src/emoji/shortcodes.ts. Both
// implementations are tested against testdata/names.json.
package emoji

import (
	_ "embed"
	"regexp"
	"strings"
	"sync"
)

//go:embed emoji.txt
var table string

var byName = sync.OnceValue(func() map[string]string {
	signs := make(map[string]string)
	for line := range strings.Lines(table) {
		if fields := strings.Split(strings.TrimSpace(line), "\t"); len(fields) > 1 {
			for name := range strings.FieldsSeq(fields[1]) {
				signs[name] = fields[0]
			}
		}
	}
	return signs
})

// Lookup returns the emoji for a shortcode without its colons, such as "tada".
func Lookup(name string) (string, bool) {
	sign, ok := byName()[name]
	return sign, ok
}

// All returns all emoji in table order. The caller must not modify the slice.
func All() []string { return all() }

var all = sync.OnceValue(func() (signs []string) {
	for line := range strings.Lines(table) {
		if sign, _, named := strings.Cut(line, "\t"); named {
			signs = append(signs, sign)
		}
	}
	return signs
})

// Is reports whether text is a single emoji of the table, in any skin tone and with or without variation selectors.
func Is(text string) bool { return plainSigns()[plain(text)] }

var plainSigns = sync.OnceValue(func() map[string]bool {
	signs := make(map[string]bool)
	for _, sign := range all() {
		signs[plain(sign)] = true
	}
	return signs
})

func plain(sign string) string {
	return strings.Map(func(r rune) rune {
		if r == '\ufe0e' || r == '\ufe0f' || '\U0001f3fb' <= r && r <= '\U0001f3ff' {
			return -1
		}
		return r
	}, sign)
}

var (
	// piece matches either Markdown code (even if unterminated) or a sequence of shortcodes at the start of a word.
	// Times and URLs do not match, because other characters precede their colons.
	piece = regexp.MustCompile("(?s)```.*?(?:```|$)|`[^`\n]*`?|" + `(?:^|[\s(\p{So}\x{fe0f}\p{Han}，。！？、（])(?::[\w+-]+:)+[\w/:]?`)
	name  = regexp.MustCompile(`:[\w+-]+:`)
)

// Expand replaces the shortcodes in text with emoji, except inside Markdown code.
func Expand(text string) string { return ExpandWith(text, Lookup) }

// ExpandWith is like [Expand], but resolves the shortcodes with the given function.
func ExpandWith(text string, lookup func(name string) (string, bool)) string {
	return piece.ReplaceAllStringFunc(text, func(part string) string {
		if part[0] == '`' || !strings.HasSuffix(part, ":") || strings.Count(part, ":")%2 != 0 {
			return part // code, or a shortcode that is only part of a word
		}
		return name.ReplaceAllStringFunc(part, func(written string) string {
			if sign, ok := lookup(strings.Trim(written, ":")); ok {
				return sign
			}
			return written
		})
	})
}
