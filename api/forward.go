package api

import (
	"cmp"
	"context"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

// preview returns the preview of a link. The link is in the request body because proxies log URLs.
func (s *Server) preview(c *call) error {
	req, err := s.frame(c, wire.Preview)
	if err != nil {
		return err
	}
	if err := req.Check(); err != nil {
		return err
	}
	return c.reply(timed(c, func(ctx context.Context) (*wire.Reply, error) {
		return s.deps.Sender.Preview(ctx, c.who.User, req.(*wire.PreviewRequest).URL)
	}))
}

// reactions returns a page of the users who reacted to a message.
func (s *Server) reactions(c *call) error {
	q := &c.query
	req := &wire.ReactionsRequest{Header: wire.Header{Conv: c.conv}, Target: c.seq, Text: q.Get("text"), Place: q.Get("page")}
	req.Limit = q.number("limit", 1, chat.ReactorsMax)
	q.err = cmp.Or(q.err, req.Check())
	return c.reply(c.fetch(req))
}
