package client

import (
	"context"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/wire"
)

// FeedQuery selects a page of the user's conversation list (the feed), most recently active first.
type FeedQuery struct {
	Token  string // sync token from an earlier result, to get only the changes; empty for the full list
	Before string // pagination cursor from the previous page
	Limit  int    // maximum rows, up to [wire.FeedRowsMax]; 0 uses the server's default

	// Conversations and Entries prefetch messages for an application's first screen. Conversations is the number of
	// conversations to prefetch, counted from the top of the list. Entries is the number of latest entries to return for
	// each of them.
	Conversations, Entries int

	// Last sets the fields Last, Data, Open and Others of each row. Once a request has set Last,
	// the updates of all watchers on the connection include them.
	Last bool

	// Filter selects the conversations. Among changes, a row with Excluded set does not match any longer, or never did. A sync token is valid
	// only with the same filter.
	Filter *wire.FeedFilter
}

// Feed returns a page of the user's conversation list with unread counts, or the changes since q.Token.
//
// Prefetched entries of private conversations are decrypted and verified, but the rows are not authenticated.
// Use [Client.Info] to get the signed title of a private conversation.
func (c *Client) Feed(ctx context.Context, q FeedQuery) (wire.Feed, error) {
	return c.readFeed(ctx, q, 0)
}

// readFeed is like Feed. Unless list is 0, the server then pushes the changes of the filtered list with that number.
func (c *Client) readFeed(ctx context.Context, q FeedQuery, list uint64) (wire.Feed, error) {
	r, err := c.do(ctx, &wire.FeedRequest{
		Token: q.Token, Place: q.Before, Limit: uint64(max(q.Limit, 0)),
		First: uint64(max(q.Conversations, 0)), Entries: uint64(max(q.Entries, 0)), Last: q.Last, Filter: q.Filter, List: list,
	})
	c.openFeed(ctx, &r.Feed)
	return r.Feed, err
}

// Mark updates the user's read positions, which drive unread counts and read receipts. A read position never
// moves backwards, so calls are safe to repeat or reorder.
func (c *Client) Mark(ctx context.Context, marks ...wire.Mark) error {
	_, err := c.do(ctx, &wire.MarkRequest{Marks: marks})
	return err
}

const (
	feedRowsKept   = 1000        // rows buffered per watcher; on overflow the feed is read again
	feedAgainAfter = time.Second // delay before rereading the feed after a partial response
)

// feedWatch is the state of one WatchFeed call. It is guarded by Client.mu.
type feedWatch struct {
	list    uint64                       // the number of a filtered list, or 0; constant
	rows    map[chat.ConvID]wire.FeedRow // pushed rows that have not been delivered yet
	token   string                       // the latest pushed sync token
	totals  *wire.Feed                   // the latest update without its rows, unless it has been delivered
	lost    bool                         // updates may have been missed
	rewound bool                         // the cluster was restored, so the rows are invalid
	wake    wake.Signal
}

// onFeed handles a feed update pushed by the node.
func (c *Client) onFeed(f *wire.Feed) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for w := range c.feeds {
		if w.list != f.List {
			continue
		}
		w.lost = w.lost || f.Before != "" || len(w.rows)+len(f.Rows) > feedRowsKept
		for _, r := range f.Rows {
			old := w.rows[r.Conv]
			if r.Kind == 0 && !r.Excluded { // the update omits unchanged fields, so keep their values from the buffered row
				r.Kind, r.Title, r.Members, r.Avatar, r.Data = old.Kind, old.Title, old.Members, old.Avatar, old.Data
				r.Open, r.Others = old.Open, old.Others
			}
			if !w.lost && r.Version >= old.Version {
				w.rows[r.Conv] = r
			}
		}
		w.totals = &wire.Feed{TotalUnread: f.TotalUnread, Partial: f.Partial}
		if f.Token != "" && !w.lost { // if updates were missed, the new sync token would skip them
			w.token = f.Token
		}
		w.wake.Notify()
	}
}

// feedsLost tells all running [Client.WatchFeed] calls that the connection was lost. The caller must hold c.mu.
func (c *Client) feedsLost() {
	for w := range c.feeds {
		w.lost = true
		w.wake.Notify()
	}
}

// WatchFeed yields the user's conversation list and then its changes, until ctx is done or the caller stops
// iterating. A row replaces the earlier row of the same conversation unless the new row has a lower Version. If a
// row's Kind is 0, the conversation's title, members, visibility and custom data are unchanged.
//
// Without q.Token, the first result is one page; use [Client.Feed] to read further pages. No change is ever omitted.
// TotalUnread is current unless the result is Partial. A result has no rows if it only corrects that total.
// A set of changes may span several results, and only the last of those results has a Token. If the server is
// restored from a backup, the iterator ends with a [RewoundError]. Up to [wire.FeedListsMax] watches can have a filter.
func (c *Client) WatchFeed(ctx context.Context, q FeedQuery) iter.Seq2[wire.Feed, error] {
	return func(yield func(wire.Feed, error) bool) {
		w := &feedWatch{rows: make(map[chat.ConvID]wire.FeedRow), wake: wake.New()}
		c.mu.Lock()
		if q.Filter != nil {
			c.feedLists++
			w.list = c.feedLists
		}
		c.feeds[w] = struct{}{}
		c.mu.Unlock()
		defer c.endFeedWatch(w)
		yield = c.unlessRewound(w, yield)
		for {
			token, partial, ok := c.catchUp(ctx, q, w.list, yield)
			q = FeedQuery{Token: token, Limit: q.Limit, Last: q.Last, Filter: q.Filter}
			if !ok || !c.watchLive(ctx, w, &q, partial, yield) {
				return
			}
		}
	}
}

func (c *Client) endFeedWatch(w *feedWatch) {
	c.mu.Lock()
	delete(c.feeds, w)
	c.mu.Unlock()
	if w.list != 0 {
		// If the request fails, the list ends with the connection.
		_, _ = c.begin("feed", &wire.FeedRequest{List: w.list, Close: true}, func(*wire.Reply, error) {})
	}
}

// unlessRewound wraps the function `yield` so that the watch ends if the cluster was restored from a backup. Row
// versions from after a restore cannot be compared with earlier versions.
func (c *Client) unlessRewound(w *feedWatch, yield func(wire.Feed, error) bool) func(wire.Feed, error) bool {
	return func(f wire.Feed, err error) bool {
		c.mu.Lock()
		rewound := w.rewound
		c.mu.Unlock()
		if !rewound {
			return yield(f, err)
		}
		yield(wire.Feed{}, new(RewoundError).fault("feed"))
		return false
	}
}

// catchUp yields all pages of changes to the user's conversation list, and returns the token to continue from. ok is
// false if the watch has ended.
func (c *Client) catchUp(ctx context.Context, q FeedQuery, list uint64, yield func(wire.Feed, error) bool) (token string, partial, ok bool) {
	for token = q.Token; ; {
		f, err := c.readFeed(ctx, q, list)
		if q.Before == "" {
			token = f.Token
		} else if f.Partial { // the first page's sync token would skip the rows that were not fetched
			token = q.Token
		}
		partial = partial || f.Partial
		more := q.Token != "" && f.Before != ""
		q = FeedQuery{Token: q.Token, Before: f.Before, Limit: q.Limit, Last: q.Last, Filter: q.Filter}
		if more {
			f.Token, f.Before = "", ""
		} else if err == nil {
			f.Token, f.Partial = token, partial
		}
		ok = ctx.Err() == nil && yield(f, err) && err == nil
		if !ok || !more {
			return token, partial, ok
		}
	}
}

// watchLive yields the updates that the server pushes, until the conversation list must be fetched again. It returns
// false if the watch has ended.
func (c *Client) watchLive(ctx context.Context, w *feedWatch, q *FeedQuery, partial bool, yield func(wire.Feed, error) bool) bool {
	var again <-chan time.Time
	if partial {
		again = time.After(feedAgainAfter)
	}
	for {
		select {
		case <-ctx.Done():
			return false
		case <-again:
			return true
		case <-w.wake:
		}
		c.mu.Lock()
		f, rows, lost := w.totals, slices.Collect(maps.Values(w.rows)), w.lost
		if w.token != "" && !partial {
			q.Token = w.token
		}
		clear(w.rows)
		w.token, w.totals, w.lost = "", nil, false
		c.mu.Unlock()
		if f != nil && (len(rows) > 0 || !lost) {
			f.Rows = rows
			if !yield(*f, nil) {
				return false
			}
		}
		if lost {
			return true
		}
	}
}
