package session

import (
	"cmp"
	"context"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/service/search"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

// searchHits is the default number of results per page.
const searchHits = 20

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
	if chat.IsPrivate(q.Conv) && !q.Mentions {
		return wire.Found{}, chat.E("search", chat.Forbidden,
			"the server cannot search an end-to-end encrypted conversation; search it on the device with an SDK", nil)
	}
	var err error
	if q.Behind, err = search.ParsePlace(place); err != nil {
		return wire.Found{}, err
	}
	q.Limit = cmp.Or(q.Limit, searchHits)
	return router.WithStableMap(b, func(m *shard.Map) (wire.Found, error) {
		groups := []shard.GroupID{m.GroupOfKey(string(q.Conv))}
		if q.Conv == "" {
			groups = m.Holders()
		}
		return searchGroups(ctx, b, q, groups)
	})
}
