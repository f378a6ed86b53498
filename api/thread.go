package api

import (
	"context"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/queries"
	"github.com/chatnode/chatnode/wire"
)

func (s *Server) followState(c *call) error {
	return s.ownThread(c, &wire.ThreadRequest{Target: c.seq})
}

func (s *Server) follow(c *call) error { return s.ownThread(c, &wire.FollowRequest{Target: c.seq}) }

func (s *Server) unfollow(c *call) error { return s.ownThread(c, &wire.UnfollowRequest{Target: c.seq}) }

func (s *Server) markSeen(c *call) error { return s.ownThread(c, &wire.MarkSeenRequest{Target: c.seq}) }

// markRead returns the handler of a request that marks replies or reactions as read.
func (s *Server) markRead(request wire.Type) func(*call) error {
	return func(c *call) error {
		req, err := s.frame(c, request)
		if err != nil {
			return err
		}
		return s.ownThread(c, req)
	}
}

// ownThread serves a request about whether the caller follows a thread, or how far the caller has read it. These requests are idempotent,
// so they need no Idempotency-Key.
func (s *Server) ownThread(c *call, req wire.Request) error {
	req.Head().Conv = c.conv
	if err := req.Check(); err != nil {
		return err
	}
	if req.Type() == wire.Thread {
		return c.reply(c.fetch(req))
	}
	return c.reply(s.propose(c, req))
}

// threads lists the threads that the caller follows.
func (s *Server) threads(c *call) error {
	limit := int(c.query.number("limit", 1, chat.ThreadsPageMax))
	return c.ok(timed(c, func(ctx context.Context) (chat.ThreadPage, error) {
		return queries.Threads(ctx, s.deps.Backend, c.who.User, c.query.Get("page"), limit)
	}))
}
