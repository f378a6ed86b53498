package api

import (
	"cmp"
	"errors"
	"net/http"
	"strings"
	"uuid"

	"github.com/labstack/echo/v4"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/incoming"
	"github.com/chatnode/chatnode/wire"
)

// incomingRoute is the URL of an incoming webhook. Logs, metrics and traces contain only this pattern, never the secret.
const incomingRoute = "/hooks/:conv/:secret"

// headerError explains an error of an incoming webhook, whose body must be one of Slack's error names.
const headerError = "Chatnode-Error"

type incomingRequest struct {
	Name string `json:"name"`
}

// keyOrNew returns the request's Idempotency-Key, or a new one if it has none.
func (c *call) keyOrNew() (chat.ClientID, error) {
	key, err := c.idempotencyKey()
	return cmp.Or(key, chat.ClientID(uuid.NewV4())), err
}

func (s *Server) createIncoming(c *call, body incomingRequest) error {
	key, err := c.keyOrNew()
	if err != nil {
		return err
	}
	created, err := s.deps.Incoming.Create(c.ctx(), &c.who, c.conv, body.Name, key)
	if err != nil {
		return err
	}
	return c.json(http.StatusCreated, created)
}

func (s *Server) listIncoming(c *call) error {
	list, err := s.deps.Incoming.List(c.ctx(), &c.who, c.conv)
	return c.ok(map[string]any{"webhooks": list}, err)
}

func (s *Server) revokeIncoming(c *call) error {
	return c.done(s.deps.Incoming.Revoke(c.ctx(), &c.who, c.conv, c.name))
}

func (s *Server) takeOverIncoming(c *call) error {
	key, err := c.keyOrNew()
	if err != nil {
		return err
	}
	return c.done(s.deps.Incoming.TakeOver(c.ctx(), &c.who, c.device, c.conv, c.name, key))
}

func (s *Server) ownIncoming(c *call) error {
	list, err := s.deps.Incoming.Own(c.ctx(), c.who.User)
	return c.ok(map[string]any{"webhooks": list}, err)
}

func (s *Server) postIncoming(c *call) error {
	id, err := segmentOf(c, "conv")
	if err != nil || !chat.ValidID(id) {
		return chat.E("http", chat.NotFound, "the URL is not the URL of an incoming webhook", err)
	}
	body, err := s.readBytes(c)
	if err != nil {
		return err
	}
	header := c.Request().Header
	err = s.deps.Incoming.Post(c.ctx(), incoming.Request{
		Conv: chat.ConvID(id), Secret: strings.TrimSuffix(c.Param("secret"), "/"), LinkNames: c.QueryParam("link_names"),
		IdempotencyKey: header.Get(headerIdempotency), Body: body,
		ContentType: header.Get(echo.HeaderContentType), ContentEncoding: header.Get(echo.HeaderContentEncoding),
	})
	if err != nil {
		return err
	}
	return c.String(http.StatusOK, "ok") // Alertmanager treats any other body as an error, even with a trailing newline
}

// failLikeSlack responds to a failed request to an incoming webhook with one of Slack's plain-text errors.
func failLikeSlack(c echo.Context, err error, p *wire.Problem) {
	status, name := p.Status, string(p.Code)
	switch reason, _ := chat.ReasonOf(err); {
	case reason == chat.ReasonChannelArchived:
		status, name = http.StatusGone, "channel_is_archived"
	case errors.Is(err, incoming.ErrNoText):
		name = "no_text"
	case errors.Is(err, incoming.ErrRevoked):
		name = "no_service"
	case p.Code == chat.NotFound:
		name = "channel_not_found"
	case p.Code == chat.Forbidden:
		name = "action_prohibited"
	case p.Code == chat.Invalid || p.Code == chat.InvalidUTF8:
		name = "invalid_payload"
	case wire.FaultOf(p.Code).Retry: // not 429, because Alertmanager retries only after a 5xx status
		status = http.StatusServiceUnavailable
	}
	c.Response().Header().Set(headerError, p.Detail)
	_ = c.String(status, name) // fails only when the caller is gone
}
