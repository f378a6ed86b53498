package queries

import (
	"context"
	"maps"
	"slices"
	"sort"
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
	searchSpare  = 4                      // hits that each Raft group is asked for beyond its even share of a page
	searchRounds = 8                      // the maximum number of rounds per page; each scans a bounded part of the history
	searchLong   = 100 * time.Millisecond // after this time, a short page is returned with a cursor
)

// searchMerge merges the hits of several Raft groups into one page.
type searchMerge struct {
	backend router.ClusterReader
	query   search.Query
	hits    []chat.Hit                     // all hits received so far, in the order of the results
	cursors map[shard.GroupID]search.Place // where each group continues; a group that has no more hits is absent
	partial bool                           // some conversations were not searched
}

// searchGroups returns one page of hits from the given Raft groups. It first asks each group for a share of the page. If every group filled
// a whole page, a search for a rare word would read many times more history than the page covers. Later rounds ask only the groups that may
// have further hits for this page.
func searchGroups(ctx context.Context, b router.ClusterReader, q search.Query, groups []shard.GroupID) (wire.Found, error) {
	s := searchMerge{backend: b, query: q, cursors: make(map[shard.GroupID]search.Place)}
	begun, first := mono.Now(), q
	first.Limit = min(q.Limit, q.Limit/max(len(groups), 1)+searchSpare)
	req, err := first.Request()
	if err != nil {
		return wire.Found{}, err
	}
	reads := router.ToEach(groups, req)
	if q.Conv == "" && !q.Public {
		if _, err := q.Compile(); err != nil && !q.Mentions { // the groups that skip the search would not reject it
			return wire.Found{}, err
		}
		skipIrrelevant(reads, q.User)
	}
	if err := b.ReadEach(ctx, reads, searchWait); err != nil {
		return wire.Found{}, err
	}
	s.partial = slices.ContainsFunc(reads, func(r router.GroupRead) bool { return !r.Answered })
	for round := 1; ; round++ {
		if err := s.add(ctx, reads); err != nil {
			return wire.Found{}, err
		}
		if reads, err = s.nextReads(); err != nil {
			return wire.Found{}, err
		}
		// The second round always runs, because it normally completes the page.
		overLimit := round == searchRounds || round > 1 && mono.Since(begun) > searchLong
		if len(reads) == 0 || overLimit || !s.tryRead(ctx, reads) {
			return s.page(), ctx.Err()
		}
	}
}

// skipIrrelevant allows the Raft groups that have none of a user's conversations to return an empty response.
func skipIrrelevant(reads []router.GroupRead, user chat.UserID) {
	member := router.MemberOf(fsm.KeyOfUser(user), 0)
	for i := range reads {
		reads[i].Member = member
	}
}

// tryRead runs a later round, and reports whether any group responded. A failure only shortens the page, because the hits so far and their
// cursor are still correct.
func (s *searchMerge) tryRead(ctx context.Context, reads []router.GroupRead) bool {
	ctx, cancel := context.WithTimeout(ctx, s.backend.RoundTrip().Timeout(searchWait))
	defer cancel()
	return s.backend.ReadEach(ctx, reads, searchWait) == nil
}

// add takes the hits and cursors from the responses of one round.
func (s *searchMerge) add(ctx context.Context, reads []router.GroupRead) error {
	var hits []chat.Hit
	for _, r := range reads {
		if !r.Answered {
			continue
		}
		if len(r.Answer) == 0 {
			delete(s.cursors, r.Group)
			continue
		}
		f, err := s.query.Decode(r.Answer)
		if err != nil {
			return chat.E("search", chat.Internal, "the search failed: cannot decode the response from a Raft group", err)
		}
		hits = append(hits, f.Hits...)
		s.partial = s.partial || f.Partial
		s.cursors[r.Group] = f.Next
		if f.Next == (search.Place{}) {
			delete(s.cursors, r.Group)
		}
	}
	if s.query.Mentions {
		wait := s.backend.RoundTrip().Timeout(searchWait)
		hits = blocking.Filter{Reader: s.backend, User: s.query.User, Wait: wait}.Hits(ctx, hits)
	}
	s.hits = append(s.hits, hits...)
	slices.SortFunc(s.hits, func(a, b chat.Hit) int { return search.PlaceOf(&a).Compare(search.PlaceOf(&b)) })
	return nil
}

// nextReads returns a read for each group whose cursor lies before the end of the page.
func (s *searchMerge) nextReads() (reads []router.GroupRead, err error) {
	for g, cursor := range s.cursors {
		q := s.query
		q.Behind, q.Limit = cursor, q.Limit-s.countUpTo(cursor)
		if q.Limit <= 0 {
			continue
		}
		if len(s.hits) > s.query.Limit { // older messages cannot be on this page, and the surplus hit ensures that the page has a cursor
			q.AfterMS = s.hits[s.query.Limit].TimeMS
		}
		req, err := q.Request()
		if err != nil {
			return nil, err
		}
		reads = append(reads, router.GroupRead{Group: g, Request: req})
	}
	return reads, nil
}

// countUpTo returns the number of hits at or before a position.
func (s *searchMerge) countUpTo(p search.Place) int {
	return sort.Search(len(s.hits), func(i int) bool { return search.PlaceOf(&s.hits[i]).Compare(p) > 0 })
}

// page returns the hits up to the earliest cursor. Beyond that cursor, some groups have not been searched yet.
func (s *searchMerge) page() wire.Found {
	hits, next := s.hits, search.Place{}
	if len(s.cursors) > 0 {
		next = slices.MinFunc(slices.Collect(maps.Values(s.cursors)), search.Place.Compare)
		hits = hits[:s.countUpTo(next)]
	}
	if len(hits) > s.query.Limit {
		hits = hits[:s.query.Limit]
		next = search.PlaceOf(&hits[len(hits)-1])
	}
	return wire.Found{Hits: hits, Before: next.Text(), Partial: s.partial}
}
