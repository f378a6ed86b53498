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
	HitsMax       = 100 // of one page
)

// Terms are what a message must have to be found.
type Terms struct {
	Phrases  []string      // all of them
	Prefixes []string      // and all of these, which are phrases whose last word may go on
	Senders  []chat.UserID // one of them; none for any
	AfterMS  int64         // at this time or later
	BeforeMS int64         // before this time; 0 for any
}

// Parse reads a query as people write it: words and "phrases", from:USER, after:DATE and
// before:DATE. A date is 2026-03-01, 2026-03 or 2026 in the given zone, or a time of RFC 3339:
// a message of that day is after it, and not before it.
func Parse(text string, zone *time.Location) (Terms, error) { return parse(text, zone, false) }

// ParsePrefixes is [Parse] for a query that is still being typed. Every word may be the beginning of one, so that hits do
// not vanish when the next word is begun. Words in quotes are whole, but for the last one while the closing quote is missing.
func ParsePrefixes(text string, zone *time.Location) (Terms, error) { return parse(text, zone, true) }

func parse(text string, zone *time.Location, prefixes bool) (t Terms, err error) {
	unfinished := &t.Phrases
	if prefixes {
		unfinished = &t.Prefixes
	}
	if len(text) > QueryBytesMax {
		return t, refuse("the search query is too long: the limit is 1000 bytes")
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
		end := strings.IndexByte(part, ':') + 1 // without a colon, "after" is a word like any other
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

// isQuote reports whether a character begins or ends a phrase, as keyboards and phones write them.
func isQuote(r rune) bool { return strings.ContainsRune("\"“”„‟«»「」『』", r) }

// cutAt cuts around the first character of a kind.
func cutAt(s string, of func(rune) bool) (before, after string) {
	i := strings.IndexFunc(s, of)
	if i < 0 {
		return s, ""
	}
	_, size := utf8.DecodeRuneInString(s[i:])
	return s[:i], s[i+size:]
}

// AddSender asks for the messages of a user, besides those of others that were added.
func (t *Terms) AddSender(user string) error {
	user = strings.TrimPrefix(user, "@")
	if !chat.ValidUserID(user) {
		return refuse("from: must be followed directly by a user ID, such as from:ann")
	}
	if !slices.Contains(t.Senders, chat.UserID(user)) {
		t.Senders = append(t.Senders, chat.UserID(user))
	}
	return nil
}

// After asks for messages of a date and later.
func (t *Terms) After(date string, zone *time.Location) error {
	ms, err := parseDate("after", date, zone)
	t.AfterMS = max(t.AfterMS, ms)
	return err
}

// Before asks for messages before a date.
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
	return 0, refuse(fmt.Sprintf("%s: must be followed directly by a date, such as 2026-03-01", name))
}

func refuse(msg string) error { return chat.E("search", chat.Invalid, msg, nil) }
