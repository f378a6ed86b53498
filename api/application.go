package api

import (
	"github.com/labstack/echo/v4"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/service/session"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

// This file applies the application role and the permissions of restricted tokens to HTTP requests.

// reader returns the user whose access applies when the caller reads a conversation.
func (c *call) reader() chat.UserID { return session.ReaderOf(&c.who) }

// apply proposes a command for the conversation in the path with the caller's rights, and waits for it. A rejection is returned as an error.
func (c *call) apply(op string, cmd fsm.Command) (fsm.Result, error) {
	s := c.s
	result, err := router.Await(c.ctx(), func(done func(fsm.Result, error)) {
		session.BackendFor(s.deps.Backend, &c.who).Propose(c.conv, fsm.Encode(nil, cmd), s.deps.Now().Add(s.cfg.ProposeWait), done)
	})
	switch {
	case err == nil:
		return result, result.Err(op)
	case c.ctx().Err() != nil:
		return result, c.gone()
	}
	return result, err
}

// authenticatedFor is like [Server.authenticated] for a route that corresponds to a type of WebSocket request.
func (s *Server) authenticatedFor(t wire.Type, serve handler) echo.HandlerFunc {
	authenticate := func(c *call) error {
		return c.authenticateBy(func(who *auth.Principal) auth.Scopes { return session.ScopeFor(who, t) })
	}
	return s.steps(authenticate, (*call).readPath, readQuery(nil), serve)
}

// unrestricted is like [Server.authenticated] for a route that manages how the user signs in. It rejects every restricted token, because a
// user who could set a password would sign in without the restrictions.
func (s *Server) unrestricted(serve handler) echo.HandlerFunc {
	return s.authenticated(auth.Manage, func(c *call) error {
		if c.who.Restricted {
			return chat.E("http", chat.Forbidden, "a restricted token cannot manage the account: use a token without the chatnode_can claim", nil)
		}
		return serve(c)
	})
}

// withRead additionally requires the permission `read` from a restricted token, for a route that arranges the delivery of messages.
func withRead(serve handler) handler {
	return func(c *call) error {
		if c.who.Restricted && !c.who.Allows(auth.Read) {
			return session.Authorize(&c.who, auth.Read, nil)
		}
		return serve(c)
	}
}
