package session

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/service/blocking"
	"github.com/chatnode/chatnode/service/search"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

const (
	searchWait   = time.Second            // how long to wait for the slowest Raft group
	searchHits   = 20                     // the default number of results per page
	searchSpare  = 4                      // hits that each Raft group is asked for beyond its even share of a page
	searchRounds = 8                      // the maximum number of rounds per page; each scans a bounded part of the history
	searchLong   = 100 * time.Millisecond // after this time, a short page is returned with a cursor
)

// SearchQuery converts a search request to a query. Below feature level 3, prefix matching is disabled. Any Raft group may then
// be led by a node that matches only whole words, and all groups must apply the same rules to one page.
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

// Search returns the most recent matching messages that the user may read, in the query's conversation or in all conversations. The
// argument `place` is the cursor from the previous page, or "" for the first page.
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
	for round := range searchRounds {
		q.Limit, q.Behind = limit-len(out.Hits), next
		r, err := router.WithStableMap(b, func(m *shard.Map) (r searched, err error) {
			groups := []shard.GroupID{m.GroupOfKey(string(q.Conv))}
			if q.Conv == "" {
				groups = m.Holders()
			}
			perGroup := q.Limit
			if round == 0 {
				perGroup = firstShare(q.Limit, len(groups))
			}
			r.hits, r.next, r.partial, err = searchRound(ctx, b, groups, q, perGroup)
			return r, err
		})
		if err != nil {
			return out, err
		}
		if q.Mentions {
			r.hits = blocking.Filter{Reader: b, Level: b.Level(), User: q.User, Wait: searchWait}.Hits(ctx, r.hits)
		}
		out.Hits, out.Partial, next = append(out.Hits, r.hits...), out.Partial || r.partial, r.next
		if next == (search.Place{}) || len(out.Hits) >= limit || round > 0 && mono.Since(begun) > searchLong {
			break
		}
	}
	out.Before = next.Text()
	return out, nil
}

// firstShare returns how many hits each Raft group is asked for in the first round. If every Raft group filled a whole page, a search for a
// rare word would read many times more history than the page covers. If the hits are spread unevenly, the next round fills the page.
func firstShare(limit, groups int) int {
	return min(limit, limit/max(groups, 1)+searchSpare)
}

// searched holds the results of [searchRound].
type searched struct {
	hits    []chat.Hit
	next    search.Place
	partial bool
}

// searchRound asks each Raft group for up to perGroup hits. The result `hits` contains all matches down to the position `next`, from which
// the next call continues. That position is zero if there are no more matches.
func searchRound(
	ctx context.Context, b Backend, groups []shard.GroupID, q search.Query, perGroup int,
) (hits []chat.Hit, next search.Place, partial bool, err error) {
	limit := q.Limit
	q.Limit = perGroup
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
			return nil, next, false, chat.E("search", chat.Internal, "the search failed: cannot decode the response from a Raft group", err)
		}
		hits = append(hits, f.Hits...)
		if f.Next != (search.Place{}) && (next == (search.Place{}) || f.Next.Compare(next) < 0) {
			next = f.Next
		}
	}
	slices.SortFunc(hits, func(a, b chat.Hit) int { return search.PlaceOf(&a).Compare(search.PlaceOf(&b)) })
	if next != (search.Place{}) { // some groups have not been searched beyond the position `next` yet
		hits = slices.DeleteFunc(hits, func(h chat.Hit) bool { return search.PlaceOf(&h).Compare(next) > 0 })
	}
	if len(hits) > limit {
		hits = hits[:limit]
		next = search.PlaceOf(&hits[limit-1])
	}
	return hits, next, partial, nil
}
