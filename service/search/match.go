package search

import (
	"bytes"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
)

// matcher matches messages against the terms of a query.
type matcher struct {
	Terms
	phrases [][]sought
	clauses []*clause // the conditions that are looked up in the index
	terms   int       // total number of terms in all clauses
	split   splitter
}

// sought is a word of a search phrase.
type sought struct {
	letters []byte
	signs   string // trailing symbols that are part of the word, as in C++ and C#
	prefix  bool   // the word may be a prefix
}

func (s *sought) fits(w *word) bool {
	if s.prefix {
		return bytes.HasPrefix(w.letters, s.letters)
	}
	return bytes.Equal(w.letters, s.letters)
}

// initial reports whether s is a single-letter prefix. The index cannot look those up.
func (s *sought) initial() bool { return s.prefix && utf8.RuneCount(s.letters) == 1 }

// signsBehind returns the + and # symbols that directly follow a word and make it a different word, as in C++ and C#.
func signsBehind(text []byte, at int) string {
	end := at
	for end < len(text) && (text[end] == '+' || text[end] == '#') {
		end++
	}
	if r, _ := utf8.DecodeRune(text[end:]); unicode.IsLetter(r) || unicode.IsNumber(r) { // as in 1+1
		return ""
	}
	return string(text[at:end])
}

// clause is a part of a query in the form that the index can evaluate.
type clause struct {
	terms []placed // the words of a phrase, or a list of senders
	any   bool     // true for senders, of which any one must match
	found int      // number of messages that matched so far
}

// placed is an index term (a numeric word code) that is part of a query clause.
type placed struct {
	termRange
	place int // position in the phrase
	found int // number of blocks that contained the term so far
}

// compile returns a matcher for the terms. It rejects a query that is empty or too large.
func (t Terms) compile() (*matcher, error) {
	m := &matcher{Terms: t}
	for _, p := range t.Phrases {
		m.addPhrase([]byte(p), false)
	}
	for _, p := range t.Prefixes {
		m.addPhrase([]byte(p), true)
	}
	m.addClauses()
	words := len(slices.Concat(m.phrases...))
	switch {
	case words > WordsMax:
		return nil, refuse("a search can contain at most 40 words").WithReason(chat.ReasonSearchTooLong)
	case len(t.Senders) > SendersMax:
		return nil, refuse("a search can specify at most 10 senders").WithReason(chat.ReasonSearchTooLong)
	case words == 0 && len(t.Senders) == 0:
		return nil, refuse("enter a word to search for, or from:USER").WithReason(chat.ReasonSearchEmpty)
	}
	if len(t.Senders) > 0 {
		c := &clause{any: true}
		for _, u := range t.Senders {
			c.terms = append(c.terms, placed{termRange: only(senderOf(u))})
		}
		m.clauses = append(m.clauses, c)
	}
	for _, c := range m.clauses {
		m.terms += len(c.terms)
	}
	return m, nil
}

// addPhrase adds the words of a text as a phrase, unless there are none. If `unfinished` is set, the last word may be a prefix.
func (m *matcher) addPhrase(text []byte, unfinished bool) {
	var phrase []sought
	words := m.split.split(text)
	for i, w := range words {
		s := sought{letters: bytes.Clone(w.letters), signs: signsBehind(text, w.end)}
		first, _ := utf8.DecodeRune(text[w.start:])
		s.prefix = unfinished && i == len(words)-1 && s.signs == "" && !alone(first)
		phrase = append(phrase, s)
	}
	if len(phrase) > 0 {
		m.phrases = append(m.phrases, phrase)
	}
}

// addClauses converts the query's phrases to conditions (clauses) that the index can evaluate. A single letter counts as a prefix only if
// the query also has a longer word, because the longer word limits the number of messages to read.
func (m *matcher) addClauses() {
	longer := slices.ContainsFunc(slices.Concat(m.phrases...), func(s sought) bool { return !s.initial() })
	for _, phrase := range m.phrases {
		c := new(clause)
		for i := range phrase {
			s := &phrase[i]
			s.prefix = s.prefix && longer
			for piece := range pieces(s.letters) {
				if !s.prefix {
					c.terms = append(c.terms, placed{termRange: only(termOf(piece)), place: i})
				} else if utf8.RuneCount(piece) > 1 {
					c.terms = append(c.terms, placed{termRange: termsBeginning(piece), place: i})
				}
			}
		}
		if len(c.terms) > 0 {
			m.clauses = append(m.clauses, c)
		}
	}
}

// match returns the spans of `text` that match the phrases. The result ok is false if the sender or any phrase does not match.
func (m *matcher) match(sender, text []byte) (marks []chat.Span, ok bool) {
	if len(m.Senders) > 0 && !slices.ContainsFunc(m.Senders, func(u chat.UserID) bool { return strings.EqualFold(string(u), string(sender)) }) {
		return nil, false
	}
	if len(m.phrases) == 0 {
		return nil, true
	}
	words := m.split.split(text)
	for _, p := range m.phrases {
		found := false
		for i := 0; i+len(p) <= len(words); i++ {
			if p[0].fits(&words[i]) && hasPhrase(text, words[i:], p) {
				end := words[i+len(p)-1].end + len(p[len(p)-1].signs)
				marks, found = append(marks, chat.Span{From: words[i].start, To: end}), true
			}
		}
		if !found {
			return nil, false
		}
	}
	return mergeMarks(marks), true
}

func hasPhrase(text []byte, words []word, phrase []sought) bool {
	for i := range phrase {
		if !phrase[i].fits(&words[i]) || phrase[i].signs != "" && signsBehind(text, words[i].end) != phrase[i].signs {
			return false
		}
	}
	return true
}

// mergeMarks sorts highlights and merges those that overlap.
func mergeMarks(marks []chat.Span) []chat.Span {
	slices.SortFunc(marks, func(a, b chat.Span) int { return a.From - b.From })
	out := marks[:0]
	for _, m := range marks {
		if n := len(out); n > 0 && m.From < out[n-1].To {
			out[n-1].To = max(out[n-1].To, m.To)
			continue
		}
		out = append(out, m)
	}
	return out
}
