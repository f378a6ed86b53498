package api

import "github.com/chatnode/chatnode/wire"

// keys reads key logs, the signed records of devices and keys for end-to-end encryption. The route uses POST because
// 200 IDs do not fit into a URL.
func (s *Server) keys(c *call) error {
	req, err := s.frame(c, wire.Keys)
	if err != nil {
		return err
	}
	if err := req.Check(); err != nil {
		return err
	}
	return c.reply(c.fetch(req))
}
