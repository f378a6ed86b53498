package client

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

const (
	searchPagesMax = 50 // history pages scanned per call: 10,000 messages
	searchHits     = 20
	snippetBefore  = 60 // bytes of context before the first match
	snippetBytes   = 300
)

// terms are the conditions of a search query. Words match as substrings, ignoring case.
type terms struct {
	words             []*regexp.Regexp
	senders           []chat.UserID
	afterMS, beforeMS int64
}

func parseTerms(query string, zone *time.Location) (t terms, err error) {
	for _, part := range searchPart.FindAllString(query, -1) {
		name, value, _ := strings.Cut(part, ":")
		at, dated := wire.ParseDate(value, zone)
		switch name = strings.ToLower(name); {
		case name == "from" && value != "":
			t.senders = append(t.senders, chat.UserID(strings.TrimPrefix(value, "@")))
		case name == "after" && dated:
			t.afterMS = at.UnixMilli()
		case name == "before" && dated:
			t.beforeMS = at.UnixMilli()
		default:
			if words := strings.Fields(regexp.QuoteMeta(strings.Trim(part, `"“”„‟«»「」『』`))); len(words) > 0 {
				word, err := regexp.Compile(`(?i)` + strings.Join(words, `\s+`))
				if err != nil {
					return t, fault("search", chat.InvalidUTF8, "the search query is not valid UTF-8", nil)
				}
				t.words = append(t.words, word)
			}
		}
	}
	if len(t.words)+len(t.senders) == 0 && t.afterMS == 0 && t.beforeMS == 0 {
		return t, fault("search", chat.Invalid, "the search query is empty: enter at least one word or filter", nil)
	}
	return t, nil
}

// hit reports whether a message matches all terms, and returns an excerpt around the first match.
func (t *terms) hit(e *chat.Entry, text string) (h chat.Hit, ok bool) {
	if text == "" || t.senders != nil && !slices.Contains(t.senders, e.Sender) || e.TimeMS < t.afterMS || t.beforeMS != 0 && e.TimeMS >= t.beforeMS {
		return h, false
	}
	var marks []chat.Span
	for _, word := range t.words {
		at := word.FindStringIndex(text)
		if at == nil {
			return h, false
		}
		marks = append(marks, chat.Span{From: at[0], To: at[1]})
	}
	slices.SortFunc(marks, func(a, b chat.Span) int { return a.From - b.From })
	from := 0
	if len(marks) > 0 && len(text) > snippetBytes {
		from = runeStart(text, max(0, marks[0].From-snippetBefore))
	}
	to := runeStart(text, min(len(text), from+snippetBytes))
	h = chat.Hit{Conv: e.Conv, Seq: e.Seq, TimeMS: e.TimeMS, Sender: e.Sender}
	if from > 0 {
		h.Text = "…"
	}
	for shift, end, i := len(h.Text)-from, 0, 0; i < len(marks) && marks[i].From < to; i++ {
		if marks[i].From >= end {
			end = min(marks[i].To, to)
			h.Marks = append(h.Marks, chat.Span{From: marks[i].From + shift, To: end + shift})
		}
	}
	h.Text += text[from:to]
	if to < len(text) {
		h.Text += "…"
	}
	return h, true
}

func runeStart(s string, at int) int {
	for at > 0 && at < len(s) && !utf8.RuneStart(s[at]) {
		at--
	}
	return at
}

// searchPrivate searches a private conversation on the device, by scanning its history backwards. The query is
// never sent to the server.
func (c *Client) searchPrivate(ctx context.Context, q SearchQuery, zone *time.Location) (found wire.Found, err error) {
	t, err := parseTerms(q.Text, zone)
	if err != nil {
		return found, err
	}
	if _, err := c.keyring("search"); err != nil {
		return found, err
	}
	info, err := c.Info(ctx, q.Conv)
	if err != nil {
		return found, err
	}
	before, err := strconv.ParseUint(cmp.Or(q.Before, strconv.FormatUint(uint64(info.Head+1), 10)), 10, 64)
	if err != nil {
		return found, fault("search", chat.Invalid, "invalid Before cursor: use the value from the previous page of results", nil)
	}
	at, limit := chat.Seq(before), min(cmp.Or(max(q.Limit, 0), searchHits), wire.HitsMax)
	for pages := 0; pages < searchPagesMax && len(found.Hits) < limit; pages++ {
		page, err := c.History(ctx, Query{Conv: q.Conv, Page: wire.Before, At: at, Limit: chat.PageEntriesMax, Messages: true})
		if err != nil {
			return wire.Found{}, err
		}
		if n := len(page.Entries); page.From >= at || n > 0 && page.Entries[n-1].Seq >= at {
			return wire.Found{}, fault("search", chat.Corrupt, "the server returned entries outside the requested range", nil)
		}
		for _, e := range slices.Backward(page.Entries) {
			if len(found.Hits) == limit {
				page.More, page.From = true, 0
				break
			}
			if h, ok := t.hit(&e, newestText(&e, page.Notes)); ok {
				h.Kind, h.Title = info.Kind, info.Title
				found.Hits = append(found.Hits, h)
			}
			at = e.Seq
		}
		if at = cmp.Or(page.From, at); !page.More || len(page.Entries) > 0 && page.Entries[0].TimeMS < t.afterMS && at <= page.Entries[0].Seq {
			return found, nil
		}
	}
	found.Before = strconv.FormatUint(uint64(at), 10)
	return found, nil
}

func newestText(e *chat.Entry, notes []chat.Note) string {
	if e.Type != chat.Message {
		return ""
	}
	if i := slices.IndexFunc(notes, func(n chat.Note) bool { return n.Seq == e.Seq }); i >= 0 && (notes[i].Edit != 0 || notes[i].Erased) {
		return notes[i].Text
	}
	return e.Body.Text
}
