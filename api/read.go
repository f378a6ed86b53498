package api

import (
	"context"
	"errors"
	"math/rand/v2"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/service/queries"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

// timed runs one read within its time, unless the query has a fault.
func timed[T any](c *call, read func(context.Context) (T, error)) (v T, err error) {
	if c.query.err != nil {
		return v, c.query.err
	}
	ctx, cancel := context.WithTimeout(c.ctx(), c.s.cfg.ReadWait)
	defer cancel()
	if c.query.Has("wait") { // a long poll is a delivery
		v, err = read(ctx)
	} else {
		v, err = queries.ReadOrShed(ctx, c.s.deps.Shedder, read)
	}
	return v, ended(ctx, err)
}

// fetch answers a request as the WebSocket would.
func (c *call) fetch(req wire.Request) (*wire.Reply, error) {
	read := func(ctx context.Context) (*wire.Reply, error) {
		return queries.FetchFor(ctx, c.s.deps.Backend, &c.who, req)
	}
	if req.Type() != wire.History {
		return timed(c, read)
	}
	return queries.ReadPaced(c.ctx(), c.s.deps.Backlogs, func() (*wire.Reply, int, error) { return queries.Sized(timed(c, read)) }, nil)
}

func (s *Server) info(c *call) error {
	req := &wire.InfoRequest{Header: wire.Header{Conv: c.conv}}
	req.Level, req.MinSeq = c.query.freshness()
	return c.reply(c.fetch(req))
}

func (s *Server) proof(c *call) error {
	q, req := &c.query, &wire.ProofRequest{Header: wire.Header{Conv: c.conv}}
	req.Level, req.MinSeq = q.freshness()
	req.Size, req.Seq, req.FromSize = q.seq("size", 1), q.seq("seq", 1), q.seq("from_size", 1)
	if q.Has("seq") == q.Has("from_size") {
		q.fault("seq or from_size", "specified, but not both")
	}
	return c.reply(c.fetch(req))
}

// view answers with a page of the conversation, or of a part of it, as people see it.
func (s *Server) view(name string) handler {
	return func(c *call) error {
		q := &c.query
		req := q.page(c.conv)
		req.View, req.Target = name, c.seq
		q.flag("current")
		if name == wire.ViewMessages && q.Get("view") == wire.ViewFiles {
			req.View = wire.ViewFiles
		} else if q.Has("view") && q.Get("view") != name {
			q.fault("view", name)
		}
		return c.page(c.fetch(req))
	}
}

func (s *Server) entries(c *call) error {
	wait, req := c.query.wait(s.cfg.WaitMax, "after"), c.query.page(c.conv)
	c.query.flag("current") // a long poll must not wait before it rejects the value
	if wait == 0 {
		return c.page(c.fetch(req))
	}
	return c.waiting("long polls", func() error { return s.poll(c, queries.HistoryQuery(req, c.reader()), wait) })
}

// Tail tells a long poll how far a conversation has grown. Unlike a connection's tail, it offers no entries.
type Tail interface {
	SetHead(head chat.Seq)
	HeadFor(after, since chat.Seq, user chat.UserID) chat.Seq
	Close()
}

// busyPollWait is the least wait of a poll whose read was one too many, and the spread
// of that wait.
const busyPollWait = 50 * time.Millisecond

// poll answers as soon as there is an entry after the cursor, or with an empty
// page when the time is over, or the token's, or when nothing can come since
// the caller is no member any more. The tail is opened before the first read,
// so no entry falls between reading and waiting.
func (s *Server) poll(c *call, q reads.Query, wait time.Duration) error {
	moved := wake.New()
	tail := s.deps.Tails(c.conv, moved.Notify)
	defer tail.Close()
	tail.SetHead(0) // the read below neither waits for the stream nor has to be linearizable
	defer s.deps.Presence.Poll(c.who.User)()
	timer := time.NewTimer(min(wait, s.tokenLife(c)))
	defer timer.Stop()
	var last *reads.Page // that was read, an empty one
	for {
		if err := c.reverify(); err != nil {
			return err
		}
		got, err := queries.ReadPaced(c.ctx(), s.deps.Backlogs, func() (reads.Page, int, error) {
			page, err := timed(c, func(ctx context.Context) (reads.Page, error) { return router.Ask(ctx, s.deps.Backend, q) })
			return page, queries.PageBytes(page.Entries), err
		}, nil)
		if err == nil { // reading a public channel succeeds even for a guest who has been removed
			err = c.confineGuest()
		}
		var again <-chan time.Time
		switch {
		case chat.CodeOf(err) == chat.Busy:
			// One entry may wake thousands. They have the time to come one after the other.
			again = time.After(busyPollWait + rand.N(busyPollWait))
		case err != nil:
			return err
		case len(got.Entries) > 0 || !got.Grows():
			return c.page(queries.PageReply(&q, &got), nil)
		// The leader tells of an entry before its own state shows it, and long before
		// another replica does. Nothing tells of it again, so what is known to be there
		// is read as of now, at any level.
		case q.Level != wire.Linearizable && tail.HeadFor(q.Seq, 0, q.User) > q.Seq:
			q.Level = wire.Linearizable
			continue
		default:
			last = &got
		}
		select {
		case <-again:
		case <-moved:
			q.Level = wire.Linearizable
		case <-s.draining():
			return s.drained()
		case <-timer.C:
			if last == nil {
				return err
			}
			return c.page(queries.PageReply(&q, last), nil)
		case <-c.ctx().Done():
			return c.gone()
		}
	}
}

// tokenLife is how long the caller's token holds. One that has ended and is taken
// for what clocks may differ has that time left, so that its polls still wait.
func (s *Server) tokenLife(c *call) time.Duration {
	now, end := s.deps.Clock.At(s.deps.Now()), c.who.Expires
	if !now.Before(end) {
		end = end.Add(auth.Leeway)
	}
	return end.Sub(now)
}

// ended gives an error of a read its code when the time for it was over.
func ended(ctx context.Context, err error) error {
	if err == nil || ctx.Err() == nil || chat.CodeOf(err) != chat.Internal {
		return err
	}
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return chat.E("read", chat.Timeout, "", err)
	}
	return chat.E("read", chat.Canceled, "", err)
}
