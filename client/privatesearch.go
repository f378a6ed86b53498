package client

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"time"
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/content/searchquery"
	"github.com/chatnode/chatnode/internal/content/searchtext"
	"github.com/chatnode/chatnode/wire"
)

const (
	searchPagesMax = 50 // history pages scanned per call: 10,000 messages
	searchHits     = 20
	snippetBefore  = 60 // bytes of context before the first match
	snippetBytes   = 300
)

// terms are the conditions of a search query.
type terms struct {
	afterMS, beforeMS int64
	matcher           *searchquery.Matcher
}

func termsOf(q SearchQuery, zone *time.Location, self chat.UserID) (terms, error) {
	if !utf8.ValidString(q.Text) {
		return terms{}, fault("search", chat.InvalidUTF8, "the search query is not valid UTF-8", nil)
	}
	t, err := searchquery.Parse(q.Text, searchquery.Options{Zone: zone, Prefix: q.Prefix, Self: self, Languages: q.Languages})
	if err != nil {
		return terms{}, err
	}
	m, err := t.Compile()
	return terms{afterMS: t.AfterMS, beforeMS: t.BeforeMS, matcher: m}, err
}

// hit reports whether a message matches all terms, and returns an excerpt around the first match.
func (t *terms) hit(e *chat.Entry, notes []chat.Note) (h chat.Hit, ok bool) {
	body, searchable := textsOf(e, notes)
	if inPeriod := e.TimeMS >= t.afterMS && (t.beforeMS == 0 || e.TimeMS < t.beforeMS); len(searchable) == 0 || !inPeriod {
		return h, false
	}
	marks, ok := t.matcher.Match([]byte(e.Sender), searchable, len(e.Structure().Attachments) > 0)
	if !ok {
		return h, false
	}
	text := string(searchtext.Shown(body, searchable, marks))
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
	t, err := termsOf(q, zone, c.Welcome().User)
	if err != nil {
		return found, err
	}
	if _, err := c.keyring("search"); err != nil {
		return found, err
	}
	info, err := c.Info(ctx, q.Conv)
	if err != nil || !t.matcher.Covers(q.Conv, info.Title) {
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
			if h, ok := t.hit(&e, page.Notes); ok {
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

// textsOf returns the latest body of a message and its searchable text. Both are empty for a deleted message and for other entries.
func textsOf(e *chat.Entry, notes []chat.Note) (body, searchable []byte) {
	var note chat.Note
	if i := slices.IndexFunc(notes, func(n chat.Note) bool { return n.Seq == e.Seq }); i >= 0 {
		note = notes[i]
	}
	if e.Type != chat.Message || note.Erased {
		return nil, nil
	}
	body = []byte(e.Body.Text)
	if note.Edit != 0 {
		body = []byte(note.Text)
	}
	return body, searchtext.Of(body, e.Structure().Attachments, e.Preview(&note))
}
