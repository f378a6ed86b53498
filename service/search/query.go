package search

import (
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

// Limits of a query.
const (
	QueryBytesMax = 1000
	WordsMax      = 40
	SendersMax    = 10
	HitsMax       = 100 // hits per page
)

// Terms are the conditions that a message must satisfy to be a hit.
type Terms struct {
	Phrases  []string      // all must match
	Prefixes []string      // all must match; the last word of each may be a prefix
	Senders  []chat.UserID // one must match; empty for any sender
	AfterMS  int64         // inclusive lower bound on the timestamp
	BeforeMS int64         // exclusive upper bound on the timestamp; 0 for none
}

// Parse parses a search query, which consists of words, "phrases", from:USER, after:DATE and before:DATE. A date is 2026-03-01, 2026-03 or
// 2026 in the given time zone, or an RFC 3339 timestamp. The operator `after:` includes the given day, and the operator `before:` excludes
// it.
func Parse(text string, zone *time.Location) (Terms, error) { return parse(text, zone, false) }

// ParsePrefixes is like [Parse], for search as you type. Every word is treated as a prefix, so that hits do not disappear when
// the user starts the next word. Quoted words must match exactly, except for the last one while the closing quote is missing.
func ParsePrefixes(text string, zone *time.Location) (Terms, error) { return parse(text, zone, true) }

func parse(text string, zone *time.Location, prefixes bool) (t Terms, err error) {
	unfinished := &t.Phrases
	if prefixes {
		unfinished = &t.Prefixes
	}
	if len(text) > QueryBytesMax {
		return t, refuse("the search query is too long: the limit is 1000 bytes").WithReason(chat.ReasonSearchTooLong)
	}
	for rest := text; ; {
		rest = strings.TrimLeftFunc(rest, unicode.IsSpace)
		if rest == "" {
			break
		}
		var part string
		if r, size := utf8.DecodeRuneInString(rest); isQuote(r) {
			list := unfinished
			if strings.ContainsFunc(rest[size:], isQuote) {
				list = &t.Phrases
			}
			part, rest = cutAt(rest[size:], isQuote)
			*list = append(*list, part)
			continue
		}
		part, rest = cutAt(rest, unicode.IsSpace)
		end := strings.IndexByte(part, ':') + 1 // without a colon, "after" is an ordinary word
		value := part[end:]
		switch strings.ToLower(part[:end]) {
		case "from:":
			err = t.AddSender(value)
		case "after:":
			err = t.After(value, zone)
		case "before:":
			err = t.Before(value, zone)
		default:
			*unfinished = append(*unfinished, part)
		}
		if err != nil {
			return t, err
		}
	}
	return t, nil
}

// isQuote reports whether r delimits a phrase. It accepts the typographic quotes that keyboards and phones insert.
func isQuote(r rune) bool { return strings.ContainsRune("\"“”„‟«»「」『』", r) }

// cutAt splits s around the first character for which the function `of` returns true.
func cutAt(s string, of func(rune) bool) (before, after string) {
	i := strings.IndexFunc(s, of)
	if i < 0 {
		return s, ""
	}
	_, size := utf8.DecodeRuneInString(s[i:])
	return s[:i], s[i+size:]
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
