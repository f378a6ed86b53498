package api

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/service/queries"
	"github.com/chatnode/chatnode/service/writes"
	"github.com/chatnode/chatnode/shard/router"
)

// This file applies the application role to HTTP requests.

// reader returns the user whose access applies when the caller reads a conversation.
func (c *call) reader() chat.UserID { return queries.ReaderOf(&c.who) }

// apply proposes a command for the conversation in the path with the caller's rights, and waits for it. A rejection is returned as an error.
func (c *call) apply(op string, cmd fsm.Command) (fsm.Result, error) {
	s := c.s
	result, err := router.Await(c.ctx(), func(done func(fsm.Result, error)) {
		writes.BackendFor(s.deps.Backend, &c.who).Propose(c.conv, fsm.Encode(nil, cmd), s.deps.Now().Add(s.cfg.ProposeWait), done)
	})
	switch {
	case err == nil:
		return result, result.Err(op)
	case c.ctx().Err() != nil:
		return result, c.gone()
	}
	return result, err
}
