package session

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/service/search"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

const (
	searchWait   = time.Second            // for the slowest group
	searchHits   = 20                     // of a page, where the client says nothing
	searchRounds = 8                      // for one page: each reads a bounded part of the history
	searchLong   = 100 * time.Millisecond // then a page ends where it is: its reader goes on from there
)

// SearchQuery makes the query of a search request. Below level 3 any group may be led by a node that knows only whole
// words, so all are asked for those: the hits of one page must mean the same in every group.
func SearchQuery(req *wire.SearchRequest, user chat.UserID, level fsm.Level) (search.Query, error) {
	parse := search.Parse
	if req.Prefix && level >= fsm.Level3 {
		parse = search.ParsePrefixes
	}
	q := search.Query{Mentions: req.Mentioned, User: user, Conv: req.Conv, Limit: int(req.Limit)}
	zone, err := search.ParseZone(req.Zone)
	if err == nil && !req.Mentioned {
		q.Terms, err = parse(req.Text, zone)
	}
	return q, err
}

// Search finds the newest messages that a user may read, in the conversation of the query or in
// all of them. place is where the page before ended, "" for the first.
func Search(ctx context.Context, b Backend, q search.Query, place string) (wire.Found, error) {
	var out wire.Found
	if chat.IsPrivate(q.Conv) && !q.Mentions {
		return out, chat.E("search", chat.Forbidden, "the server cannot search an end-to-end encrypted conversation; search it on the device with an SDK", nil)
	}
	next, err := search.ParsePlace(place)
	if err != nil {
		return out, err
	}
	limit, begun := cmp.Or(q.Limit, searchHits), mono.Now()
	for range searchRounds {
		q.Limit, q.Behind = limit-len(out.Hits), next
		r, err := router.WithStableMap(b, func(m *shard.Map) (r searched, err error) {
			groups := []shard.GroupID{m.GroupOfKey(string(q.Conv))}
			if q.Conv == "" {
				groups = m.Holders()
			}
			r.hits, r.next, r.partial, err = searchRound(ctx, b, groups, q)
			return r, err
		})
		if err != nil {
			return out, err
		}
		out.Hits, out.Partial, next = append(out.Hits, r.hits...), out.Partial || r.partial, r.next
		if next == (search.Place{}) || len(out.Hits) >= limit || mono.Since(begun) > searchLong {
			break
		}
	}
	out.Before = next.Text()
	return out, nil
}

// searched is what [searchRound] gives.
type searched struct {
	hits    []chat.Hit
	next    search.Place
	partial bool
}

// searchRound asks each group once. The hits are all down to the place next, where the next
// round goes on; it is zero when there are no more.
func searchRound(ctx context.Context, b Backend, groups []shard.GroupID, q search.Query) (hits []chat.Hit, next search.Place, partial bool, err error) {
	req, err := q.Request()
	if err != nil {
		return nil, next, false, err
	}
	reads := router.ToEach(groups, req)
	if err := b.ReadEach(ctx, reads, searchWait); err != nil {
		return nil, next, false, err
	}
	for _, r := range reads {
		if !r.Answered {
			partial = true
			continue
		}
		f, err := q.Decode(r.Answer)
		if err != nil {
			return nil, next, false, chat.E("search", chat.Internal, "cannot decode the response from a Raft group", err)
		}
		hits = append(hits, f.Hits...)
		if f.Next != (search.Place{}) && (next == (search.Place{}) || f.Next.Compare(next) < 0) {
			next = f.Next
		}
	}
	slices.SortFunc(hits, func(a, b chat.Hit) int { return search.PlaceOf(&a).Compare(search.PlaceOf(&b)) })
	if next != (search.Place{}) { // others may have hits behind it that were not looked for
		hits = slices.DeleteFunc(hits, func(h chat.Hit) bool { return search.PlaceOf(&h).Compare(next) > 0 })
	}
	if len(hits) > q.Limit {
		hits = hits[:q.Limit]
		next = search.PlaceOf(&hits[q.Limit-1])
	}
	return hits, next, partial, nil
}
