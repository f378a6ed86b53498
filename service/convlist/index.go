package convlist

import (
	"context"
	"slices"

	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/listindex"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
)

// askIndexed reads a whole list from the Raft groups that can contribute to it, and takes the other groups' unread counts from the index.
func (r *feedRead) askIndexed(ctx context.Context, b router.ClusterReader, at *router.Located, q reads.FeedQuery) error {
	since, first := r.known.listIndex, r.known.isEmpty()
	if since > at.Seq || q.Resend { // the index is from a former leader, or unchanged rows are needed too
		since = 0
	}
	var horizon int64
	if first && q.Filter == nil { // the index does not show which rows match a filter
		horizon = at.Horizon(q.Before.TimeMS, q.Limit)
	}
	wanted := func(e *listindex.Entry) bool {
		if first {
			return q.Details && e.Blocks || e.NewestMS > horizon && (q.Before.TimeMS == 0 || e.OldestMS <= q.Before.TimeMS)
		}
		return q.Details && e.Blocks || e.Changed > since
	}
	r.versions = at.Versions()
	groups := at.Groups(wanted)
	err := r.askGroups(ctx, b, groups, q)
	if err == nil && horizon != 0 && r.answers.countUpTo(reads.FeedPlace{TimeMS: horizon}) <= q.Limit && !r.answers.moreAbove(horizon) {
		horizon = 0 // rows were encrypted, have moved up in the meantime, or are in a group that has not responded
		groups = at.Groups(wanted)
		err = r.askGroups(ctx, b, groups, q)
	}
	if err != nil {
		return err
	}
	at.Others(groups, func(g shard.GroupID, s *listindex.Summary) {
		if s.Unread > 0 {
			r.left.unread[g] += s.Unread
		}
		if q.OpenOnly && s.Sealed > 0 {
			r.left.unread[g] -= s.Sealed
		}
	})
	if q.Filter == nil { // a group without a position would send all rows that do not match as excluded
		r.trim(groups)
	}
	if len(r.silent) == 0 {
		r.indexed, r.left.indexed = at.Seq, at.Seq
	}
	return nil
}

// trim keeps the sync token short by dropping the positions of the groups that were not asked. When such a group is asked again, it sends all
// of the user's rows.
func (r *feedRead) trim(asked []shard.GroupID) {
	const positionsKept = 64
	for g := range r.known.groups {
		if r.known.pairs() > positionsKept && !slices.Contains(asked, g) {
			delete(r.known.groups, g)
		}
	}
}

// moreAbove reports whether a Raft group has further rows, and its response ends after the given time. The page then ends there at the latest.
func (a groupFeeds) moreAbove(timeMS int64) bool {
	for _, f := range a {
		if f.More && lastPlace(f).TimeMS > timeMS {
			return true
		}
	}
	return false
}
