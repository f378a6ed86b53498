package session

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

const (
	feedWait    = 300 * time.Millisecond // for the slowest group
	feedRows    = 50                     // of a page, where the client says nothing
	feedEntries = 15                     // of a conversation of the first screen, likewise
)

// unread is the number of messages in each group that a user has not read.
type unread map[shard.GroupID]uint64

// unreadSums are those that were read while the slots were where a map has them. The zero value has none.
type unreadSums struct {
	by *shard.Map
	unread
}

// readFeed reads some groups, or all where none is named, and notes what is unread in them: the
// answer tells the sum of all that are known.
func readFeed(ctx context.Context, b Backend, user chat.UserID, req *wire.FeedRequest, groups []shard.GroupID, left *unreadSums) (wire.Feed, error) {
	place, err := parsePlace(req.Place)
	if err != nil {
		return wire.Feed{}, err
	}
	q := reads.FeedQuery{User: user, Limit: cmp.Or(int(req.Limit), feedRows), Before: place, OpenOnly: !req.Sealed && b.Level() >= fsm.Level3}
	scope := ""
	if req.Sealed { // who knew the feed without private conversations does not know it
		scope = " sealed"
	}
	out, err := router.WithStableMap(b, func(m *shard.Map) (wire.Feed, error) {
		if !m.SameSlots(left.by) { // a conversation that has moved would count in both groups
			*left, groups = unreadSums{m, make(unread)}, nil
		}
		known, all := parseFeedToken(req.Token, m.Cluster+scope), m.Holders()
		if len(groups) > 0 {
			all = slices.DeleteFunc(all, func(g shard.GroupID) bool { return !slices.Contains(groups, g) })
		}
		answers, err := gatherFeed(ctx, b, all, known, q)
		if err != nil {
			return wire.Feed{}, err
		}
		out := answers.merge(known, q.Limit, left.unread)
		out.Partial = len(answers) < len(all)
		if req.Place == "" {
			out.Token = known.token(m.Cluster + scope)
		}
		return out, nil
	})
	if err != nil {
		return wire.Feed{}, err
	}
	out.Pages = firstPages(ctx, b, user, out.Rows, req)
	return out, nil
}

// feedRow is a row as it goes to clients.
func feedRow(r *reads.FeedRow) wire.FeedRow {
	row := wire.FeedRow{
		Conv: r.Conv, Version: r.Version, Head: r.Head, MsgNo: r.MsgNo, TimeMS: r.TimeMS, Role: r.Role,
		Read: r.Read, ReadNo: r.ReadNo, Delivered: r.Delivered, Unread: r.Unread(), MutedUntilMS: r.MutedUntilMS,
		Pinned: r.Flags&rows.Pinned != 0, Archived: r.Flags&rows.Archived != 0, MarkedUnread: r.Flags&rows.Unread != 0,
		Hidden: r.Flags&rows.Hidden != 0, Private: r.Flags&rows.Private != 0, Blocked: r.Flags&rows.Blocks != 0,
		Mentioned: r.Mentions > 0, Mentions: uint64(r.Mentions), Deleted: r.Deleted,
		Notify: r.Notify, Threads: uint64(r.Threads), Answer: r.Answer, Here: r.Here,
	}
	if row.MutedUntilMS != 0 && row.MutedUntilMS <= time.Now().UnixMilli() {
		row.MutedUntilMS = 0
	}
	if r.Card != nil {
		row.Kind, row.Title, row.Members = r.Card.Kind, r.Card.Title, uint64(r.Card.Members)
		row.Avatar = chat.PicturePath(r.Conv, r.Card.Picture)
	}
	return row
}

// firstPages reads the newest entries of the first conversations. One that cannot be read
// now is left out: the client reads it when it is opened.
func firstPages(ctx context.Context, b Backend, user chat.UserID, listed []wire.FeedRow, req *wire.FeedRequest) []wire.FeedPage {
	limit := cmp.Or(int(req.Entries), feedEntries)
	parts := make([]router.GroupRead, min(int(req.First), len(listed)))
	for i := range parts {
		q := reads.Query{Conv: listed[i].Conv, User: user, Limit: limit, Freshness: reads.Freshness{Level: wire.Leader}}
		text, err := q.Request()
		if err != nil {
			return nil
		}
		parts[i] = router.GroupRead{Group: b.Map().GroupOfKey(string(listed[i].Conv)), Request: text, Optional: true}
	}
	ctx, cancel := context.WithTimeout(ctx, feedWait)
	defer cancel()
	_ = b.ReadEach(ctx, parts, feedWait) // what has come is there
	var pages []wire.FeedPage
	for i := range parts {
		if p, err := (reads.Query{}).Decode(parts[i].Answer); err == nil {
			pages = append(pages, wire.FeedPage{Conv: p.Conv, Head: p.Head, More: p.Before, Entries: p.Entries})
		}
	}
	return pages
}
