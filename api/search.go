package api

import (
	"cmp"
	"context"
	"strings"

	"github.com/chatnode/chatnode/service/queries"
	"github.com/chatnode/chatnode/service/search"
	"github.com/chatnode/chatnode/wire"
)

func (q *query) search() *wire.SearchRequest {
	req := &wire.SearchRequest{Text: q.Get("q"), Zone: q.Get("zone"), Place: q.Get("page"), Limit: q.number("limit", 1, wire.HitsMax)}
	req.Conv, req.Prefix, req.Public = q.conv(), q.flag("prefix"), q.flag("public")
	req.Languages = q.Get("languages")
	return req
}

// search searches the messages in one or all of the caller's conversations.
func (s *Server) search(c *call) error {
	q := &c.query
	req := q.search()
	query, err := queries.SearchQuery(req, &c.who)
	if q.err != nil || err != nil {
		return cmp.Or(q.err, err)
	}
	if q.Has("from") {
		for user := range strings.SplitSeq(q.Get("from"), ",") {
			q.err = cmp.Or(q.err, query.AddSender(user))
		}
	}
	zone, _ := search.ParseZone(req.Zone) // SearchQuery has already validated the zone
	if q.Has("after") {
		q.err = cmp.Or(q.err, query.After(q.Get("after"), zone))
	}
	if q.Has("before") {
		q.err = cmp.Or(q.err, query.Before(q.Get("before"), zone))
	}
	return c.find(query, req.Place)
}

func (c *call) find(query search.Query, place string) error {
	found, err := timed(c, func(ctx context.Context) (wire.Found, error) {
		return queries.Search(ctx, c.s.deps.Backend, c.resolver().WithAccounts(ctx, query), place)
	})
	return c.reply(&wire.Reply{Type: wire.Search, Found: found}, err)
}

// mentions lists the messages that mention the caller.
func (s *Server) mentions(c *call) error {
	req := c.query.search()
	req.Mentioned = true
	query, err := queries.SearchQuery(req, &c.who)
	if err := cmp.Or(c.query.err, req.Check(), err); err != nil {
		return err
	}
	return c.find(query, req.Place)
}
