package api

import (
	"strings"

	"github.com/chatnode/chatnode/chat"
)

// setStatus replaces the caller's custom status.
func (s *Server) setStatus(c *call, status chat.CustomStatus) error {
	status.Emoji, status.Text = strings.TrimSpace(status.Emoji), strings.TrimSpace(status.Text)
	return c.ok(status.At(s.deps.Clock.Now()), s.deps.Accounts.SetStatus(c.ctx(), c.who.User, status))
}

// doNotDisturb is a user's do-not-disturb settings. Clients read Active instead of evaluating the schedule themselves. It is ignored in
// requests, so that a client can send a modified response back.
type doNotDisturb struct {
	chat.DoNotDisturb
	Active bool `json:"active"`
}

func (s *Server) doNotDisturb(c *call) error {
	pause, err := s.deps.Accounts.DoNotDisturb(c.ctx(), c.who.User)
	return c.ok(doNotDisturb{pause, pause.Active(s.deps.Clock.Now())}, err)
}

func (s *Server) setDoNotDisturb(c *call, body doNotDisturb) error {
	if err := s.deps.Accounts.SetDoNotDisturb(c.ctx(), c.who.User, body.DoNotDisturb); err != nil {
		return err
	}
	s.deps.Presence.Refresh(c.who.User)
	return c.ok(doNotDisturb{body.DoNotDisturb, body.DoNotDisturb.Active(s.deps.Clock.Now())}, nil)
}
