package api

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/service/convlist"
	"github.com/chatnode/chatnode/service/fanout"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

// feedPause is the minimum interval between two reads of the conversation list during a long poll.
const feedPause = 100 * time.Millisecond

// feed returns the caller's conversation list. If the request has the wait parameter, feed blocks until a conversation has
// changed since the sync token.
func (s *Server) feed(c *call) error {
	q := &c.query
	req := &wire.FeedRequest{
		Token: q.Get("token"), Place: q.Get("before"), Limit: q.number("limit", 1, wire.FeedRowsMax),
		First: q.number("first", 0, wire.FeedFirstMax), Entries: q.number("entries", 1, wire.FeedEntriesMax), Sealed: q.flag("sealed"),
		Last: q.flag("last"), Filter: q.feedFilter(),
	}
	wait := q.wait(s.cfg.WaitMax, "token")
	if wait == 0 {
		return c.reply(c.fetchFeed(req))
	}
	return c.waiting("long polls", func() error { return s.pollFeed(c, req, wait) })
}

func (c *call) fetchFeed(req *wire.FeedRequest) (*wire.Reply, error) {
	return timed(c, func(ctx context.Context) (*wire.Reply, error) {
		return convlist.Fetch(ctx, c.s.deps.Backend, &c.who, req)
	})
}

// feedFilter reads the filter of a conversation list. It returns nil if there is no condition.
func (q *query) feedFilter() *wire.FeedFilter {
	f := &wire.FeedFilter{Unread: q.flag("unread"), Name: q.Get("name"), ChannelArchived: q.flag("channel_archived")}
	if !f.Unread && !f.Searches() && !slices.ContainsFunc([]string{"kind", "data", "convs"}, q.Has) {
		return nil
	}
	for kind := chat.Direct; kind <= chat.Channel; kind++ {
		if kind.String() == q.Get("kind") {
			f.Kind = kind
		}
	}
	if q.Has("kind") && f.Kind == 0 {
		q.fault("kind", "direct, group or channel")
	}
	var err error
	if q.Has("data") {
		f.Data, err = chat.ParseData([]byte(q.Get("data")))
	}
	if q.Has("convs") {
		for id := range strings.SplitSeq(q.Get("convs"), ",") {
			f.Convs = append(f.Convs, chat.ConvID(id))
		}
	}
	q.err = cmp.Or(q.err, err, f.Check())
	return f
}

func (s *Server) pollFeed(c *call, req *wire.FeedRequest, wait time.Duration) error {
	defer s.deps.Presence.Poll(c.who.User)()
	end := time.NewTimer(min(wait, s.tokenLife(c)))
	defer end.Stop()
	moved := wake.New()
	notify := func(shard.GroupID, *fanout.Update) { moved.Notify() }
	defer s.deps.Follow(c.who.User, fanout.ListSubscription{Interest: fanout.Signals, Moved: notify})()
	select {
	case <-moved: // the first read covers an immediate notification
	default:
	}
	look := time.NewTicker(feedPause)
	defer look.Stop()
	for over := false; ; {
		if err := c.reverify(); err != nil {
			return err
		}
		rep, err := c.fetchFeed(req)
		if err != nil || len(rep.Feed.Rows) > 0 || over {
			return c.reply(rep, err)
		}
		select {
		case <-moved:
			<-look.C
		case <-end.C:
			over = true
		case <-s.draining():
			return s.drained()
		case <-c.ctx().Done():
			return c.gone()
		}
	}
}

// marks updates the caller's read positions.
func (s *Server) marks(c *call) error {
	req, err := s.frame(c, wire.MarkType)
	if err == nil {
		err = req.Check()
	}
	if err != nil {
		return err
	}
	return c.reply(s.propose(c, req))
}

// readers returns the read positions of the conversation's members.
func (s *Server) readers(c *call) error {
	marks, err := timed(c, func(ctx context.Context) ([]reads.Mark, error) {
		return router.Ask(ctx, s.deps.Backend, reads.MarksQuery{Conv: c.conv, User: c.reader()})
	})
	list := make([]wire.MemberMark, len(marks))
	for i, m := range marks {
		list[i] = wire.MemberMark(m)
	}
	return c.reply(&wire.Reply{Type: wire.MarksType, Conv: c.conv, Marks: list}, err)
}

// changeRow changes the caller's personal settings for a conversation.
func (s *Server) changeRow(c *call) error {
	b, err := s.read(c)
	if err != nil {
		return err
	}
	var fields map[string]json.RawMessage
	if err := json.Unmarshal(b, &fields); err != nil || len(fields) == 0 {
		return invalid("the request body must be a JSON object with the settings to change")
	}
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		if !wire.IsOwnSetting(name) {
			return invalid(fmt.Sprintf(
				"unknown setting %.64q; the settings are notify, muted_until, pinned, archived, marked_unread, hidden and blocked", name))
		}
		if string(fields[name]) == "null" {
			return invalid(name + " must not be null")
		}
	}
	req, err := wire.ReadBody(wire.Set, string(b))
	if err != nil {
		return err
	}
	req.Head().Conv = c.conv
	return c.reply(s.propose(c, req))
}
