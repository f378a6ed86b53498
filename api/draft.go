package api

import (
	"github.com/chatnode/chatnode/wire"
)

func (s *Server) drafts(c *call) error {
	return c.reply(c.fetch(&wire.DraftsRequest{Since: c.query.number("since", 0, wire.RefMax)}))
}

// saveDraft stores a draft. It needs no Idempotency-Key, because saving the same draft again returns the stored one.
func (s *Server) saveDraft(c *call) error {
	req, err := s.frame(c, wire.Draft)
	if err != nil {
		return err
	}
	req.Head().Conv = c.conv
	if err := req.Check(); err != nil {
		return err
	}
	return c.reply(s.propose(c, req))
}
