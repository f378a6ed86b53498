package api

// handles lists the email addresses with which the caller can sign in.
func (s *Server) handles(c *call) error {
	all, err := s.deps.Accounts.Handles(c.ctx(), c.who.User)
	return c.ok(map[string]any{"addresses": append([]string{}, all...)}, err)
}

func (s *Server) addHandle(c *call) error {
	return c.done(s.deps.Accounts.AddHandle(c.ctx(), c.who.User, c.name))
}

func (s *Server) removeHandle(c *call) error {
	return c.done(s.deps.Accounts.RemoveAddress(c.ctx(), c.who.User, c.name))
}
