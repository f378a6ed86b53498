package mcpserver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client/backend"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/wire"
)

// Bounds of the tools that return pages.
const (
	defaultLimit = 20
	// emptyPagesMax is the number of empty pages that one call skips. An assistant tends to take an empty page for the end.
	emptyPagesMax = 20
)

var errEncrypted = errors.New("this conversation is end-to-end encrypted, so an assistant cannot use it; the user can open it in a chatnode client")

// session is the access to a node for one tool call.
type session struct {
	api  *backend.Client
	user chat.UserID
}

// connect returns a session of the user for whom the server first acted. If someone signs in as another user later, for example as an
// administrator, the assistant must not gain that user's conversations.
func (s *Server) connect(ctx context.Context) (*session, error) {
	api, err := s.cfg.Connect(ctx)
	if err != nil {
		return nil, err
	}
	var me struct{ User chat.UserID }
	if err := api.Do(ctx, backend.Request{Path: "/v1/me"}, &me); err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.user = cmp.Or(s.user, me.User)
	if me.User != s.user {
		return nil, fmt.Errorf("this server acts for %s, but the credentials belong to %s: run chatnode login %[1]s, or restart the assistant to switch",
			s.user, me.User)
	}
	return &session{api: api, user: me.User}, nil
}

// getFrame requests a route whose response is the body of a frame of type t.
func (c *session) getFrame(ctx context.Context, t wire.Type, path string, query url.Values) (*wire.Reply, error) {
	var body []byte
	if err := c.api.Do(ctx, backend.Request{Path: path, Query: query}, &body); err != nil {
		return nil, err
	}
	reply := new(wire.Reply)
	if err := reply.Body(t, string(body)); err != nil {
		return nil, fmt.Errorf("cannot parse the node's response: %w", err)
	}
	return reply, nil
}

// conversationPath returns the route of a conversation that an assistant can use. Every tool passes its conversation through it before
// any request, so that no ciphertext is read, and no plain text that is meant for an encrypted conversation is sent.
func conversationPath(conv chat.ConvID) (string, error) {
	isDotSegment := conv == "." || conv == ".." // a proxy would resolve it to another route
	switch {
	case !chat.ValidConvID(conv) || isDotSegment:
		return "", errors.New("this is not a conversation ID: pass an id from list_conversations, not a title")
	case chat.HasKeys(conv):
		return "", errEncrypted
	}
	return backend.Path("/v1/conversations", conv), nil
}

// pageSize returns the value of the parameter "limit". It lowers a request for too much, because the result says how to continue.
func pageSize(requested, most uint) string {
	return fmt.Sprint(min(cmp.Or(requested, defaultLimit), most))
}

// explain returns err as a sentence that says what the assistant or its user can do.
func explain(err error) error {
	text := humanize.Of(err)
	switch chat.CodeOf(err) {
	case chat.NotFound:
		text = "the conversation or message does not exist, or the user has no access to it: take IDs from list_conversations, and seq from a message"
	case chat.Unauthenticated:
		if !strings.Contains(text, "chatnode login") { // the renewal of a saved session already gives that advice
			text += ". Ask the user to run chatnode login in a terminal, or to replace the token in the assistant's configuration"
		}
	case chat.Unavailable, chat.Timeout, chat.Canceled, chat.ShuttingDn, chat.Busy, chat.RateLimited:
		text += ". Try again later; the assistant needs no restart"
	}
	return errors.New(reveal(text))
}
