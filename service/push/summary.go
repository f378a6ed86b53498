package push

import (
	"context"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/listindex"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

const (
	summaryConvsMax = user.DueMax
	summaryBytesMax = 256 << 10
)

// summaryQuery asks a Raft group for the rows of a user's conversation list that a notification needs. The other rows are only added up
// for the badge. The response is a [reads.Feed] with that sum in the field Unread. If the rows exceed one response, it has only More set.
type summaryQuery struct {
	rule
	user  chat.UserID
	convs []chat.ConvID // return these rows

	// If recent is set, the rows that may trigger a notification and have a message at or after sinceMS are returned too.
	recent  bool
	sinceMS int64

	// With details, the rows have [reads.FeedRow.Details] and the response has the user's blocks, so that most notifications need no further
	// read. It is ignored below feature level 10.
	details bool
}

func (q *summaryQuery) walk(c *flat.Codec) {
	flat.Str8(c, &q.user)
	flat.Str8s(c, &q.convs, summaryConvsMax)
	flat.Byte(c, &q.Groups)
	flat.Uint(c, &q.NowMS)
	c.Flags(&q.recent, &q.details)
	flat.Uint(c, &q.sinceMS)
}

// needs reports whether a row is returned. That includes rows with mentions, because the caller subtracts those by blocked users.
func (q *summaryQuery) needs(r *reads.FeedRow) bool {
	return slices.Contains(q.convs, r.Conv) || q.wanted(r) > 0 && (r.Mentions > 0 || q.recent && r.TimeMS >= q.sinceMS)
}

// IsRead reports whether an encoded request should be passed to [Answer].
func IsRead(req []byte) bool { return len(req) > 1 && req[1] == fsm.QueryPushSummary }

// Answer executes an encoded request for the summary of a conversation list, and appends the result to dst.
func Answer(dst []byte, r fsm.Reader, g shard.GroupID, req []byte) ([]byte, error) {
	var q summaryQuery
	v, ok := r.(reads.FeedView)
	if _, rest, err := fsm.CutReadHeader(req); err != nil || !ok || !flat.Decode(rest, q.walk) {
		return dst, fsm.ErrRead()
	}
	var summary reads.Feed
	for list := (reads.FeedQuery{User: q.user, Blocks: q.details}); ; {
		page, err := reads.ReadFeed(v, uint32(g), list)
		if err != nil {
			return dst, err
		}
		for i := range page.Rows {
			if row := &page.Rows[i]; q.needs(row) {
				summary.Rows = append(summary.Rows, *row)
			} else {
				summary.Unread += q.wanted(row)
			}
		}
		summary.Blocked = page.Blocked
		if !page.More {
			break
		}
		list.Before = page.Rows[len(page.Rows)-1].Place()
	}
	if len(summary.Rows) <= reads.FeedRowsMax {
		if q.details {
			if err := reads.AddDetails(v, uint32(g), q.user, summary.Rows); err != nil {
				return dst, err
			}
		}
		if out := reads.AppendFeed(dst, &summary); len(out)-len(dst) <= summaryBytesMax {
			return out, nil
		}
	}
	return reads.AppendFeed(dst, &reads.Feed{More: true}), nil
}

// readSummary sends a query to the Raft groups that the user's list index cannot speak for. If a response would be too large, it reads the
// whole conversation list instead.
func readSummary(ctx context.Context, r Reader, q summaryQuery) (feed, error) {
	return router.WithStableMap(r, func(m *shard.Map) (f feed, err error) {
		q.details = q.details && fsm.Level(m.Level) >= fsm.Level10
		at := router.Locate(ctx, r, m, q.user)
		groups := q.groupsIn(m, at)
		at.Others(groups, func(_ shard.GroupID, s *listindex.Summary) { f.omitted += q.badgeOf(s) })
		parts, err := q.requests(m, groups)
		if err == nil {
			err = r.ReadEach(ctx, parts, feedWait)
		}
		if err != nil {
			return f, err
		}
		allBlocks := q.details && !at.Known // a list index omits Raft groups
		for _, part := range parts {
			f.partial = f.partial || !part.Answered
			if len(part.Answer) == 0 {
				continue
			}
			page, err := reads.FeedQuery{}.Decode(part.Answer)
			if err != nil {
				return f, err
			}
			if page.More {
				return readGroups(ctx, r, at.Groups(nil), q.user, nil)
			}
			f.rows, f.omitted = append(f.rows, page.Rows...), f.omitted+page.Unread
			f.blocks.users = append(f.blocks.users, page.Blocked...)
			allBlocks = allBlocks && len(page.Blocked) < reads.BlockedMax
		}
		f.blocks.complete = allBlocks && !f.partial
		return f, nil
	})
}

// groupsIn returns the Raft groups to ask, in ascending order.
func (q *summaryQuery) groupsIn(m *shard.Map, at *router.Located) []shard.GroupID {
	groups := at.Groups(func(e *listindex.Entry) bool {
		needsRecount := e.RecountMS != 0 && e.RecountMS <= q.NowMS
		mayNotify := q.recent && e.NewestMS >= q.sinceMS && q.badgeOf(&e.Summary) > 0
		return needsRecount || mayNotify
	})
	for _, id := range q.convs {
		groups = append(groups, m.GroupOfKey(string(id)))
	}
	slices.Sort(groups)
	return slices.Compact(groups)
}

// requests returns a read for each of the given Raft groups, which names only that group's conversations.
func (q summaryQuery) requests(m *shard.Map, groups []shard.GroupID) ([]router.GroupRead, error) {
	byGroup := make(map[shard.GroupID][]chat.ConvID)
	for _, id := range q.convs {
		g := m.GroupOfKey(string(id))
		byGroup[g] = append(byGroup[g], id)
	}
	header, err := (&fsm.ReadHeader{Kind: fsm.QueryPushSummary, Level: wire.Leader}).Append(nil)
	encode := func(convs []chat.ConvID) []byte {
		q.convs = convs
		return flat.Encode(slices.Clip(header), q.walk)
	}
	parts, member := router.ToEach(groups, encode(nil)), router.MemberOf(fsm.KeyOfUser(q.user), 0)
	for i := range parts {
		parts[i].Member = member
		if convs := byGroup[parts[i].Group]; convs != nil {
			parts[i].Request = encode(convs)
		}
	}
	return parts, err
}
