package convlist

import (
	"context"
	"math"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/service/blocking"
	"github.com/chatnode/chatnode/service/fanout"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

// groupFeeds holds the responses of the Raft groups, which are merged into one page of the conversation list.
type groupFeeds map[shard.GroupID]reads.Feed

// feedBounds says what each Raft group may leave out, and what it must have.
type feedBounds struct {
	known    feedPosition
	versions map[shard.GroupID]uint64         // from the list index; may be nil
	received map[shard.GroupID]*fanout.Update // the responses of the groups that need not be asked; may be nil
}

// reads returns the request for each Raft group. A group gets only its own share of a filter's conversation IDs, because the requests for all
// groups of a node must fit in one message.
func (f feedBounds) reads(b router.ClusterReader, groups []shard.GroupID, q reads.FeedQuery) (all []router.GroupRead, _ error) {
	if q.Filter == nil || len(q.Filter.Convs) <= 1 {
		return router.FeedReads(groups, q, f.known.after, f.versions)
	}
	m, named, byGroup := b.Map(), q.Filter.Convs, make(map[shard.GroupID][]chat.ConvID)
	for _, id := range named {
		g := m.GroupOfKey(string(id))
		byGroup[g] = append(byGroup[g], id)
	}
	q.Filter = new(*q.Filter)
	for i, g := range groups {
		if q.Filter.Convs = byGroup[g]; q.Filter.Convs == nil {
			q.Filter.Convs = named[:1] // selects no row, but the group still reports its unread count and blocks
		}
		parts, err := router.FeedReads(groups[i:i+1], q, f.known.after, f.versions)
		if err != nil {
			return nil, err
		}
		all = append(all, parts...)
	}
	return all, nil
}

// gatherFeed queries each Raft group for its expected share of a page. If that share was too small for a group, it queries that
// group again for a full page. The result `empty` lists the groups that responded that they have nothing for the user.
func gatherFeed(
	ctx context.Context, b router.ClusterReader, groups []shard.GroupID, bounds feedBounds, q reads.FeedQuery,
) (_ groupFeeds, empty []shard.GroupID, _ error) {
	answers, first := make(groupFeeds), q
	first.Limit = shareOf(q, len(groups))
	empty, err := answers.ask(ctx, b, groups, bounds, first)
	if err != nil || first.Limit == q.Limit {
		return answers, empty, err
	}
	var short []shard.GroupID
	for g, f := range answers {
		if f.More && answers.countUpTo(lastPlace(f)) < q.Limit {
			short = append(short, g)
		}
	}
	if len(short) > 0 {
		ctx, cancel := context.WithTimeout(ctx, b.RoundTrip().Timeout(feedWait))
		defer cancel()
		_, _ = answers.ask(ctx, b, short, bounds, q) // on failure this page is shorter, and the next page has the rest
	}
	return answers, empty, nil
}

// hideBlockedMentions removes the mentions by users whom the given user has blocked from the rows.
func (a groupFeeds) hideBlockedMentions(ctx context.Context, b router.ClusterReader, user chat.UserID, eager bool) {
	lists := make([][]reads.FeedRow, 0, len(a))
	for _, f := range a {
		lists = append(lists, f.Rows)
	}
	blocking.Filter{Reader: b, User: user, Wait: b.RoundTrip().Timeout(feedWait), Eager: eager}.Rows(ctx, lists...)
}

// shareOf returns how many rows of a page to request from one Raft group. A group rarely contributes more rows than that. Conversations are
// distributed by hash, so four standard deviations above the mean are enough. Surplus rows with last messages cost more than an occasional
// second query, so those get a smaller margin.
func shareOf(q reads.FeedQuery, groups int) int {
	mean, deviations := float64(q.Limit)/float64(max(groups, 1)), 4.0
	if q.Details {
		deviations = 2
	}
	return min(q.Limit, int(mean+deviations*math.Sqrt(mean))+3)
}

// ask queries the given Raft groups, and adds or replaces their responses. It returns the groups that have nothing for the user.
func (a groupFeeds) ask(
	ctx context.Context, b router.ClusterReader, groups []shard.GroupID, bounds feedBounds, q reads.FeedQuery,
) (empty []shard.GroupID, _ error) {
	parts, err := bounds.reads(b, groups, q)
	if err != nil {
		return nil, err
	}
	for i := range parts {
		if update := bounds.received[parts[i].Group]; update != nil {
			parts[i].Answer, parts[i].Answered = update.Response, true
		}
	}
	if slices.ContainsFunc(parts, func(p router.GroupRead) bool { return !p.Answered }) {
		if err := b.ReadEach(ctx, parts, feedWait); err != nil {
			return nil, err
		}
	}
	for i := range parts {
		p := &parts[i]
		if !p.Answered {
			continue
		}
		if len(p.Answer) == 0 {
			empty = append(empty, p.Group)
			continue
		}
		f, err := q.Decode(p.Answer)
		if err != nil {
			return nil, chat.E("feed", chat.Internal, "cannot load the conversation list: cannot decode the response from a Raft group", err)
		}
		position := bounds.known.groups[p.Group]
		if update := bounds.received[p.Group]; update != nil && !f.More { // with more rows, the last one is the pagination cursor
			f.Rows = slices.DeleteFunc(f.Rows, func(row reads.FeedRow) bool { return update.Known(&row, position) })
		}
		if f.Index >= position { // an older log index comes from a former leader
			a[p.Group] = f
		}
	}
	return empty, nil
}

func lastPlace(f reads.Feed) reads.FeedPlace { return f.Rows[len(f.Rows)-1].Place() }

func rowsUpTo(f reads.Feed, end reads.FeedPlace) []reads.FeedRow {
	n, found := slices.BinarySearchFunc(f.Rows, end, func(r reads.FeedRow, p reads.FeedPlace) int { return r.Place().Compare(p) })
	if found {
		n++
	}
	return f.Rows[:n]
}

func (a groupFeeds) countUpTo(end reads.FeedPlace) (n int) {
	for _, f := range a {
		n += len(rowsUpTo(f, end))
	}
	return n
}

// merge combines the most recent rows of all Raft groups into one page of the conversation list. It advances the positions in `known` to
// the log indexes of the responses.
func (a groupFeeds) merge(known groupIndexes, limit int, left unread, nowMS int64) (out wire.Feed) {
	// End the page at the earliest point where a group has more rows. Otherwise the next page would skip those rows.
	end, more := reads.FeedPlace{TimeMS: math.MinInt64}, false
	for g, f := range a {
		known[g], left[g] = f.Index, f.Unread
		if f.More && lastPlace(f).Compare(end) < 0 {
			end, more = lastPlace(f), true
		}
	}
	for _, n := range left {
		out.TotalUnread += n
	}
	listed := make([]*reads.FeedRow, 0, a.countUpTo(end))
	for _, f := range a {
		for i := range rowsUpTo(f, end) {
			listed = append(listed, &f.Rows[i])
		}
	}
	slices.SortFunc(listed, func(a, b *reads.FeedRow) int { return a.Place().Compare(b.Place()) })
	if len(listed) > limit {
		listed, more = listed[:limit], true
	}
	if more {
		out.Before = placeText(listed[len(listed)-1].Place())
	}
	out.Rows = make([]wire.FeedRow, len(listed))
	for i, r := range listed {
		out.Rows[i] = feedRow(r, nowMS)
	}
	return out
}
