// Package markdown parses the inline Markdown of messages in linear time. Mentions, link previews and the text of notifications all use
// its result. client/ts/src/markdown.ts implements the same rules, and testdata/inline.json tests both. docs/guides/formatting.md
// explains them.
package markdown

import (
	"regexp"
	"strings"
)

// Kind is the type of a [Span].
type Kind string

// The kinds of spans.
const (
	Fence  Kind = "fence" // a code block
	Code   Kind = "code"
	URL    Kind = "url"
	Link   Kind = "link" // its content is the label
	Italic Kind = "em"
	Bold   Kind = "strong"
	Struck Kind = "s"
)

// Span is the formatted range text[From:To]. Its content, without the markers, is text[Start:End].
type Span struct {
	Kind                 Kind
	From, Start, End, To int
}

// Destination returns the address of a URL or link in the parsed text, and "" for other spans.
func (s Span) Destination(text string) string {
	switch s.Kind {
	case URL:
		return text[s.From:s.To]
	case Link:
		return text[s.End+len("](") : s.To-len(")")]
	default:
		return ""
	}
}

// Parse returns the spans of a text, ordered by From. Two spans are either disjoint or nested.
func Parse(text string) []Span { return new(parser).parse(text) }

// Prose overwrites markers, code and links with NUL, so that offsets still hold.
func Prose(text string) string {
	out := []byte(text)
	for _, s := range Parse(text) {
		if s.Kind != Italic && s.Kind != Bold && s.Kind != Struck {
			clear(out[s.Start:s.End])
		}
		clear(out[s.From:s.Start])
		clear(out[s.End:s.To])
	}
	return string(out)
}

var (
	heading   = regexp.MustCompile(`(?m)^#{2,6} `) // a single # often means something else
	invisible = strings.NewReplacer("\x00", "", "\u200b", "", "\u2060", "")
)

// Plain returns a text without its markers and link destinations, for a notification. Struck text keeps its markers, because it would
// otherwise say the opposite.
func Plain(text string) string {
	out := []byte(text)
	for _, at := range heading.FindAllStringIndex(text, -1) {
		clear(out[at[0]:at[1]])
	}
	for _, s := range Parse(text) {
		if s.Kind == Fence {
			copy(out[s.Start:], text[s.Start:s.End]) // code has no headings
		}
		if s.Kind != Struck {
			clear(out[s.From:s.Start])
			clear(out[s.End:s.To])
		}
	}
	return invisible.Replace(string(out))
}
