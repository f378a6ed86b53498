// Package searchquery parses search queries and matches messages against them. The server uses it, and so does the Go SDK for end-to-end
// encrypted conversations. client/ts/src/sealed/query.ts implements the same rules, and client/testdata/search.json tests both.
package searchquery

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

// Limits of a query.
const (
	QueryBytesMax = 1000
	WordsMax      = 40
	SendersMax    = 10
	FiltersMax    = 20 // in:, has: and -from:
)

// Terms are the conditions that a message must satisfy to be a hit.
type Terms struct {
	Phrases  []string      // all must match
	Prefixes []string      // all must match; the last word of each may be a prefix
	Senders  []chat.UserID // one must match; empty for any sender
	AfterMS  int64         // inclusive lower bound on the timestamp
	BeforeMS int64         // exclusive upper bound on the timestamp; 0 for none

	Conditions []Condition // all must hold, except that one in: is enough
	Languages  []string    // the languages of the word forms
	Self       chat.UserID // the user who searches
}

// Kind is what a [Condition] tests. Nodes send these numbers to each other.
type Kind uint8

// The kinds of conditions.
const (
	Words Kind = iota + 1
	From
	In
	HasLink
	HasFile
)

// Condition is an operator, or a word that also matches in its other forms.
type Condition struct {
	Kind    Kind
	Text    string // the words, the sender, or the name of a conversation
	Exclude bool   // the condition is negated
	Prefix  bool   // the last word may be a prefix
	Forms   bool   // the last word also matches in its other forms
}

// Options select the syntax of a query.
type Options struct {
	Zone *time.Location // of dates

	// Prefix is for search as you type. Every word is treated as a prefix, so that hits do not disappear when the user starts the next
	// word. Quoted words must match exactly, except for the last one while the closing quote is missing.
	Prefix bool

	Self      chat.UserID // the meaning of "me"
	Languages string      // comma-separated language tags, whose word forms match; unknown ones are ignored
}

const (
	quotes       = `"“”„‟«»「」『』` // including those that keyboards and phones insert
	phraseOrWord = `[` + quotes + `][^` + quotes + `]*.?|[^\s\v\x85\pZ]+`
)

// Parts splits a query into words, phrases and operators.
var Parts = regexp.MustCompile(`-?(?i:(?:in|from):[#~@]?)?` + phraseOrWord)

var negated = regexp.MustCompile(`^-[\pL\pN\p{So}#@` + quotes + `]`) // but not --force or ->

// Parse parses a search query, which consists of words, "phrases" and the operators from:, in:, has:, after:, before: and -word. A date is
// 2026-03-01, 2026-03 or 2026 in the given time zone, or an RFC 3339 timestamp. The operator `after:` includes the given day, and the
// operator `before:` excludes it.
func Parse(text string, o Options) (t Terms, err error) {
	if len(text) > QueryBytesMax {
		return t, refuse("the search query is too long: the limit is 1000 bytes").WithReason(chat.ReasonSearchTooLong)
	}
	t.Languages, t.Self = knownLanguages(o.Languages), o.Self
	for _, part := range Parts.FindAllString(text, -1) {
		if err := t.add(part, o); err != nil {
			return t, err
		}
	}
	return t, nil
}

func (t *Terms) add(part string, o Options) error {
	exclude := negated.MatchString(part)
	if exclude {
		part = part[1:]
	}
	end := strings.IndexByte(part, ':') + 1 // without a colon, "after" is an ordinary word
	switch name, value := strings.ToLower(part[:end]), part[end:]; {
	case exclude && (name == "after:" || name == "before:"):
		return malformed("-"+name, "after:2026-03-01, before:2026-03-01")
	case name == "after:":
		return t.After(value, o.Zone)
	case name == "before:":
		return t.Before(value, o.Zone)
	case name == "from:", name == "in:", name == "has:":
		return t.addFilter(name, value, exclude)
	}
	words, quoted, closed := unquote(part)
	c := Condition{Kind: Words, Text: words, Exclude: exclude, Prefix: o.Prefix && !closed && !exclude, Forms: !quoted && len(t.Languages) > 0}
	switch {
	case c.Exclude || c.Forms:
		t.Conditions = append(t.Conditions, c)
	case c.Prefix:
		t.Prefixes = append(t.Prefixes, words)
	default:
		t.Phrases = append(t.Phrases, words)
	}
	return nil
}

func (t *Terms) addFilter(name, value string, exclude bool) error {
	text, quoted, _ := unquote(strings.TrimLeft(value, "#~@"))
	isUser := name == "from:" || strings.HasPrefix(value, "@")
	if isUser && !quoted && strings.EqualFold(text, "me") {
		text = string(t.Self)
	}
	c := Condition{Exclude: exclude}
	switch name {
	case "from:":
		if !chat.ValidUserID(text) {
			return malformed(name, "from:me, from:ann")
		}
		if !exclude {
			return t.AddSender(text)
		}
		c.Kind, c.Text = From, text
	case "in:":
		if strings.TrimSpace(text) == "" {
			return malformed(name, `in:#general, in:"Tea time", in:@ann`)
		}
		c.Kind, c.Text = In, text
		if isUser {
			c.Text = "@" + text
		}
	default:
		kinds := map[string]Kind{"link": HasLink, "file": HasFile}
		if c.Kind = kinds[strings.TrimSuffix(strings.ToLower(value), "s")]; c.Kind == 0 {
			return malformed(name, "has:link, has:file")
		}
	}
	t.Conditions = append(t.Conditions, c)
	return nil
}

func isQuote(r rune) bool { return strings.ContainsRune(quotes, r) }

// unquote removes the quotes around a phrase. The closing quote may be missing.
func unquote(s string) (text string, quoted, closed bool) {
	r, size := utf8.DecodeRuneInString(s)
	if !isQuote(r) {
		return s, false, false
	}
	text = strings.TrimRightFunc(s[size:], isQuote)
	return text, true, len(text) < len(s)-size
}

func malformed(name, examples string) error {
	return refuse(fmt.Sprintf("invalid use of the search operator %s (examples: %s); to search for it as text, put it in quotes", name, examples)).
		WithReason(chat.ReasonSearchInvalidFilter).WithArgs(chat.Args{Text: examples})
}

// AddSender adds a user to the senders whose messages match.
func (t *Terms) AddSender(user string) error {
	user = strings.TrimPrefix(user, "@")
	if !chat.ValidUserID(user) {
		return refuse("the search operator from: must be followed directly by a user ID, such as from:ann")
	}
	if !slices.Contains(t.Senders, chat.UserID(user)) {
		t.Senders = append(t.Senders, chat.UserID(user))
	}
	return nil
}

// After restricts the search to messages from the given date or later.
func (t *Terms) After(date string, zone *time.Location) error {
	ms, err := parseDate("after", date, zone)
	t.AfterMS = max(t.AfterMS, ms)
	return err
}

// Before restricts the search to messages before the given date.
func (t *Terms) Before(date string, zone *time.Location) error {
	ms, err := parseDate("before", date, zone)
	if err == nil && (t.BeforeMS == 0 || ms < t.BeforeMS) {
		t.BeforeMS = ms
	}
	return err
}

func parseDate(name, date string, zone *time.Location) (int64, error) {
	if at, ok := wire.ParseDate(date, zone); ok && at.UnixMilli() > 0 {
		return at.UnixMilli(), nil
	}
	return 0, refuse(fmt.Sprintf("the search operator %s: must be followed directly by a date, such as 2026-03-01", name)).
		WithReason(chat.ReasonSearchInvalidDate)
}

func refuse(msg string) *chat.Error { return chat.E("search", chat.Invalid, msg, nil) }
