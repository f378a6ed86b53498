package searchquery

import (
	"bytes"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/content/searchtext"
)

// inflectedMax is the number of words of a query that also match in other forms. Each form costs an index lookup.
const inflectedMax = 8

// Matcher matches messages against the terms of a query, except for its dates. It is not safe for concurrent use.
type Matcher struct {
	Terms
	Required [][]Sought // the phrases that every hit contains

	excluded  [][]Sought
	filters   []Condition // the conditions other than words
	inflected int
	split     searchtext.Splitter
}

// Sought is a word of a search phrase.
type Sought struct {
	Letters []byte
	Prefix  bool     // Letters may be a prefix
	Forms   []string // other whole words that match
	signs   string   // trailing symbols that are part of the word, as in C++ and C#
}

func (s *Sought) fits(w *searchtext.Word) bool {
	if len(s.Forms) > 0 && slices.Contains(s.Forms, string(w.Letters)) {
		return true
	}
	if s.Prefix {
		return bytes.HasPrefix(w.Letters, s.Letters)
	}
	return bytes.Equal(w.Letters, s.Letters)
}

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

// Compile returns a matcher for the terms. It rejects a query that is empty or too large.
func (t Terms) Compile() (*Matcher, error) {
	m := &Matcher{Terms: t}
	for _, p := range t.Phrases {
		m.addPhrase(Condition{Text: p})
	}
	for _, p := range t.Prefixes {
		m.addPhrase(Condition{Text: p, Prefix: true})
	}
	for _, c := range t.Conditions {
		if c.Kind == Words {
			m.addPhrase(c)
		} else {
			m.filters = append(m.filters, c)
		}
	}
	// The index cannot look up a single letter as a prefix, so a longer word must limit the number of messages to read.
	required := slices.Concat(m.Required...)
	if !slices.ContainsFunc(required, func(s Sought) bool { return !s.Prefix || utf8.RuneCount(s.Letters) != 1 }) {
		for _, p := range m.Required {
			p[0].Prefix = false
		}
	}
	datesSuffice := t.Self != "" && (t.AfterMS > 0 || t.BeforeMS > 0)
	switch words := len(required) + len(slices.Concat(m.excluded...)); {
	case words > WordsMax:
		return nil, refuse("a search can contain at most 40 words").WithReason(chat.ReasonSearchTooLong)
	case len(t.Senders) > SendersMax:
		return nil, refuse("a search can specify at most 10 senders").WithReason(chat.ReasonSearchTooLong)
	case len(m.filters) > FiltersMax:
		return nil, refuse("a search can contain at most 20 operators").WithReason(chat.ReasonSearchTooLong)
	case words+len(t.Senders)+len(m.filters) == 0 && !datesSuffice:
		return nil, refuse("enter a word to search for, or from:USER").WithReason(chat.ReasonSearchEmpty)
	}
	return m, nil
}

// addPhrase adds the words of a condition as a phrase, unless there are none.
func (m *Matcher) addPhrase(c Condition) {
	var phrase []Sought
	text := []byte(c.Text)
	words := m.split.Split(text)
	for i, w := range words {
		s := Sought{Letters: bytes.Clone(w.Letters), signs: signsBehind(text, w.End)}
		if first, _ := utf8.DecodeRune(text[w.Start:]); i == len(words)-1 && s.signs == "" && !searchtext.Alone(first) {
			s.Prefix = c.Prefix
			if c.Forms && m.inflected < inflectedMax {
				if s.Forms = formsOf(c.Text[w.Start:w.End], string(s.Letters), m.Languages); len(s.Forms) > 0 {
					m.inflected++
				}
			}
		}
		phrase = append(phrase, s)
	}
	switch {
	case len(phrase) == 0:
	case c.Exclude:
		m.excluded = append(m.excluded, phrase)
	default:
		m.Required = append(m.Required, phrase)
	}
}

// Covers reports whether the in: operators admit a conversation.
func (m *Matcher) Covers(conv chat.ConvID, title string) bool {
	restricted, admitted := false, false
	for _, c := range m.filters {
		if c.Kind != In {
			continue
		}
		user, isUser := strings.CutPrefix(c.Text, "@")
		named := user != "" && strings.EqualFold(user, string(chat.DirectPeer(conv, m.Self))) ||
			!isUser && (strings.EqualFold(c.Text, string(conv)) || title != "" && nameKey(c.Text) == nameKey(title))
		if named && c.Exclude {
			return false
		}
		restricted, admitted = restricted || !c.Exclude, admitted || named
	}
	return admitted || !restricted
}

// nameKey normalizes a title, so that in:tea-time finds "#Tea Time".
func nameKey(title string) string {
	words := strings.FieldsFunc(strings.TrimLeft(searchtext.Fold(title), "#"), func(r rune) bool { return r == '-' || unicode.IsSpace(r) || isQuote(r) })
	return strings.Join(words, " ")
}

// Match reports whether a message matches, and returns the spans to highlight in its searchable text.
func (m *Matcher) Match(sender, text []byte, hasFile bool) (marks []chat.Span, ok bool) {
	isSender := func(u chat.UserID) bool { return strings.EqualFold(string(u), string(sender)) }
	if len(m.Senders) > 0 && !slices.ContainsFunc(m.Senders, isSender) {
		return nil, false
	}
	for _, c := range m.filters {
		if c.Kind == From && isSender(chat.UserID(c.Text)) == c.Exclude || c.Kind == HasFile && hasFile == c.Exclude ||
			c.Kind == HasLink && HasLinkIn(text, m.split.Split(text)) == c.Exclude {
			return nil, false
		}
	}
	if len(m.Required)+len(m.excluded) == 0 {
		return nil, true
	}
	words := m.split.Split(text)
	for _, p := range m.Required {
		before := len(marks)
		if marks = appendMatches(marks, text, words, p); len(marks) == before {
			return nil, false
		}
	}
	for _, p := range m.excluded {
		if appendMatches(nil, text, words, p) != nil {
			return nil, false
		}
	}
	return mergeMarks(marks), true
}

// HasLinkIn reports whether a text, which has the given words, contains a link.
func HasLinkIn(text []byte, words []searchtext.Word) bool {
	for i := 1; i < len(words); i++ {
		first := &words[i-1]
		switch string(first.Letters) {
		case "http", "https", "www":
			gap := string(text[first.End:words[i].Start])
			if strings.HasPrefix(gap, "://") || gap == "." && string(first.Letters) == "www" {
				return true
			}
		}
	}
	return false
}

func appendMatches(marks []chat.Span, text []byte, words []searchtext.Word, p []Sought) []chat.Span {
	for i := 0; i+len(p) <= len(words); i++ {
		if p[0].fits(&words[i]) && hasPhrase(text, words[i:], p) {
			marks = append(marks, chat.Span{From: words[i].Start, To: words[i+len(p)-1].End + len(p[len(p)-1].signs)})
		}
	}
	return marks
}

func hasPhrase(text []byte, words []searchtext.Word, phrase []Sought) bool {
	for i := range phrase {
		if !phrase[i].fits(&words[i]) || phrase[i].signs != "" && signsBehind(text, words[i].End) != phrase[i].signs {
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
