package push

import (
	"context"
	"maps"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
)

const feedWait = 2 * time.Second // for the slowest group

// Reader reads from all groups. The router of a node is one.
type Reader interface {
	router.Reader
	ReadEach(ctx context.Context, parts []router.GroupRead, wait time.Duration) error
	Map() *shard.Map
}

// feed is what a user has in his feed.
type feed struct {
	rows    []reads.FeedRow
	partial bool // some groups did not answer
}

// readFeed reads the conversations of a user from all groups, or what has changed since known, which
// it moves on.
func readFeed(ctx context.Context, r Reader, u chat.UserID, known map[shard.GroupID]uint64) (feed, error) {
	var reached map[shard.GroupID]uint64
	f, err := router.WithStableMap(r, func(m *shard.Map) (feed, error) {
		reached = maps.Clone(known)
		return readGroups(ctx, r, m.Holders(), u, reached)
	})
	if err == nil {
		maps.Copy(known, reached)
	}
	return f, err
}

func readGroups(ctx context.Context, r Reader, groups []shard.GroupID, u chat.UserID, known map[shard.GroupID]uint64) (f feed, err error) {
	next := make(map[shard.GroupID]reads.FeedQuery) // for the next page of each group
	for _, g := range groups {
		next[g] = reads.FeedQuery{User: u, After: known[g]}
	}
	index := make(map[shard.GroupID]uint64) // of the first page: what has changed since may be on none
	for len(next) > 0 {
		var parts []router.GroupRead
		for g, q := range next {
			req, err := q.Request()
			if err != nil {
				return f, err
			}
			parts = append(parts, router.GroupRead{Group: g, Request: req})
		}
		if err := r.ReadEach(ctx, parts, feedWait); err != nil {
			return f, err
		}
		for _, one := range parts {
			q := next[one.Group]
			delete(next, one.Group)
			if !one.Answered {
				f.partial = true
				continue
			}
			page, err := q.Decode(one.Answer)
			if err != nil {
				return f, err
			}
			f.rows = append(f.rows, page.Rows...)
			if q.Before == (reads.FeedPlace{}) {
				index[one.Group] = page.Index
			}
			if page.More {
				q.Before = page.Rows[len(page.Rows)-1].Place()
				next[one.Group] = q
			} else if known != nil {
				known[one.Group] = max(known[one.Group], index[one.Group])
			}
		}
	}
	return f, nil
}

// moves signals now, and whenever the feed of a user may have changed.
func (w *Worker) moves(u chat.UserID) (signals <-chan struct{}, stop func()) {
	moved := make(chan struct{}, 1)
	return moved, w.deps.Follow(u, func() {
		select {
		case moved <- struct{}{}:
		default:
		}
	})
}
