package search

import (
	"bytes"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
)

// matcher compares messages with terms.
type matcher struct {
	Terms
	phrases [][]sought
	clauses []*clause // what a message has by the index
	terms   int       // of all of them
	split   splitter
}

// sought is a word of a phrase.
type sought struct {
	letters []byte
	signs   string // that belong to it, as in C++ and C#
	prefix  bool   // more letters may follow
}

func (s *sought) fits(w *word) bool {
	if s.prefix {
		return bytes.HasPrefix(w.letters, s.letters)
	}
	return bytes.Equal(w.letters, s.letters)
}

// initial reports whether it is one letter that may begin a word. The index cannot tell which words these are.
func (s *sought) initial() bool { return s.prefix && utf8.RuneCount(s.letters) == 1 }

// signsBehind gives the signs behind a word that make another word of it.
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

// clause is a part of a query as the index knows it.
type clause struct {
	terms []placed // of a phrase
	any   bool     // or senders, one of whom will do
	found int      // messages that had it
}

// placed is a word of a clause.
type placed struct {
	termRange
	place int // in the phrase
	found int // blocks that had it
}

// compile refuses terms that say nothing.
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
		return nil, refuse("a search can contain at most 40 words")
	case len(t.Senders) > SendersMax:
		return nil, refuse("a search can specify at most 10 senders")
	case words == 0 && len(t.Senders) == 0:
		return nil, refuse("enter a word to search for, or from:USER")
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

// addPhrase adds the words of a text, unless it has none. With unfinished, the last one may be a beginning.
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

// addClauses says what the index is asked for the phrases. A single letter is a beginning only beside a longer word, which
// keeps down the number of messages to read.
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

// match gives where a text has the phrases; ok is false when one is missing.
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

// mergeMarks sorts marks and makes one of those that overlap.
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
