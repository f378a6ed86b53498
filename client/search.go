package client

import (
	"cmp"
	"context"
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/content/searchquery"
	"github.com/chatnode/chatnode/wire"
)

// SearchQuery holds the parameters of a full-text search.
type SearchQuery struct {
	// Text consists of words, "quoted phrases" and the operators from:USER, from:me, in:CONVERSATION, has:link, has:file, -word, after:DATE
	// and before:DATE, such as before:2026-03-01. A message must match all of them. Quoted text is never an operator.
	Text string
	// Prefix makes each unquoted word match as a prefix, for search as you type.
	Prefix bool
	Conv   chat.ConvID    // the conversation to search; empty searches all of the user's conversations
	Limit  int            // maximum hits, up to [wire.HitsMax]; 0 uses the server's default
	Before string         // pagination cursor from the previous page
	Zone   *time.Location // time zone of the dates in Text; nil means time.Local

	// Operators has no effect, because operators are always enabled.
	Operators bool
	// Languages makes unquoted words match in their other forms, such as plurals. It is a list such as "de,en".
	Languages string
	// Public also searches the channels of the channel directory that the user has not joined. It has no effect for
	// guests or together with Conv.
	Public bool
}

// Search returns one page of matching messages that the user can read, most recent first.
//
// A private conversation is searched only if q.Conv specifies it. That search runs on this device.
func (c *Client) Search(ctx context.Context, q SearchQuery) (wire.Found, error) {
	zone := cmp.Or(q.Zone, time.Local)
	if chat.IsPrivate(q.Conv) {
		return c.searchPrivate(ctx, q, zone)
	}
	return c.searchService(ctx, &wire.SearchRequest{
		Header: in(q.Conv), Text: resolveDates(q.Text, zone), Prefix: q.Prefix, Limit: uint64(max(q.Limit, 0)), Place: q.Before,
		Languages: q.Languages, Public: q.Public,
		Operators: true, // for a node of release 0.9.0
	})
}

// searchService runs a search on the server. It drops results from private (end-to-end encrypted) conversations. The
// server cannot read those conversations, so any such result must be forged.
func (c *Client) searchService(ctx context.Context, req *wire.SearchRequest) (wire.Found, error) {
	r, err := c.do(ctx, req)
	r.Found.Hits = slices.DeleteFunc(r.Found.Hits, func(h chat.Hit) bool { return chat.IsPrivate(h.Conv) })
	return r.Found, err
}

// resolveDates replaces each date in a query with the timestamp of its start in zone. The client does this because
// the local time zone has no name that the client could send.
func resolveDates(query string, zone *time.Location) string {
	return searchquery.Parts.ReplaceAllStringFunc(query, func(part string) string {
		name, date, _ := strings.Cut(part, ":")
		if at, ok := wire.ParseDate(date, zone); ok && (strings.EqualFold(name, "before") || strings.EqualFold(name, "after")) {
			return name + ":" + at.Format(time.RFC3339Nano)
		}
		return part
	})
}

// Mentions returns one page of the messages that mention the user, most recent first. The parameter `before` is the
// cursor from the previous page, or "". A limit of 0 uses the server's default.
func (c *Client) Mentions(ctx context.Context, before string, limit int) (wire.Found, error) {
	return c.searchService(ctx, &wire.SearchRequest{Mentioned: true, Place: before, Limit: uint64(max(limit, 0))})
}

// SearchAll yields all results of a search, fetching pages as needed. An error ends the iteration.
func (c *Client) SearchAll(ctx context.Context, q SearchQuery) iter.Seq2[chat.Hit, error] {
	return func(yield func(chat.Hit, error) bool) {
		for {
			f, err := c.Search(ctx, q)
			if err != nil {
				yield(chat.Hit{}, err)
				return
			}
			for _, h := range f.Hits {
				if !yield(h, nil) {
					return
				}
			}
			if q.Before = f.Before; q.Before == "" {
				return
			}
		}
	}
}
