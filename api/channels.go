package api

import (
	"context"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/channels"
)

// joinPath is the route that joins a listed channel. It is shorthand for an accept request with the field `listed`.
const joinPath = "/v1/conversations/:conv/join"

func (s *Server) findChannels(c *call) error {
	q := channels.Query{User: c.who.User, Text: c.query.Get("q"), Page: c.query.Get("page"), Limit: int(c.query.number("limit", 1, chat.ChannelsPageMax))}
	q.Archived = c.query.flag("archived")
	return c.ok(timed(c, func(ctx context.Context) (chat.ChannelPage, error) { return channels.Search(ctx, s.deps.Backend, q) }))
}
