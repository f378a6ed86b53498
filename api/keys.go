package api

import (
	"cmp"

	"github.com/chatnode/chatnode/service/session"
	"github.com/chatnode/chatnode/wire"
)

// keys reads logs of keys. It is a POST, because 200 ids do not fit into an address.
func (s *Server) keys(c *call) error {
	req, err := s.frame(c, wire.Keys)
	if err != nil {
		return err
	}
	if err := cmp.Or(session.CheckLevel(s.deps.Backend.Level(), req), req.Check()); err != nil {
		return err
	}
	return c.reply(c.fetch(req))
}
