package search

import (
	"unicode/utf8"

	"github.com/clipperhouse/uax29/v2/graphemes"

	"github.com/chatnode/chatnode/chat"
)

// A hit in a long message contains only an excerpt around the first match.
const (
	excerptRunes = 300
	leadRunes    = 60 // characters of the excerpt that precede the match
	marksMax     = 50
	cut          = "…"
)

// excerpt returns the part of a text around the first highlight, and the highlights within that part.
func excerpt(text []byte, marks []chat.Span) (string, []chat.Span) {
	from := 0
	if utf8.RuneCount(text) > excerptRunes && len(marks) > 0 {
		from = marks[0].From
		for range leadRunes {
			if from == 0 {
				break
			}
			_, size := utf8.DecodeLastRune(text[:from])
			from -= size
		}
	}
	to := from
	for range excerptRunes {
		if to == len(text) {
			break
		}
		_, size := utf8.DecodeRune(text[to:])
		to += size
	}
	from, to = wholeCharacters(text, from, to)
	out, shift := string(text[from:to]), from
	if from > 0 {
		out, shift = cut+out, from-len(cut)
	}
	if to < len(text) {
		out += cut
	}
	var kept []chat.Span
	for _, m := range marks {
		if m.From >= to || len(kept) == marksMax {
			break
		}
		kept = append(kept, chat.Span{From: m.From - shift, To: min(m.To, to) - shift})
	}
	return out, kept
}

// wholeCharacters moves both ends of a range back to the start of a grapheme cluster, so that no flag, emoji or accented letter
// is split. Clusters longer than any real character may still be split.
func wholeCharacters(text []byte, from, to int) (int, int) {
	const clusterBytesMax = 64
	if to-from == len(text) {
		return from, to
	}
	for g := graphemes.FromBytes(text); g.Next() && g.Start() < to; {
		if len(g.Value()) > clusterBytesMax {
			continue
		}
		if g.Start() < from && from < g.End() {
			from = g.Start()
		}
		if to < g.End() {
			to = g.Start()
		}
	}
	return from, to
}
