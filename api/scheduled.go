package api

import (
	"net/http"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/scheduler"
)

func (s *Server) scheduler() scheduler.Service {
	return scheduler.Service{Backend: s.deps.Backend, Sender: s.deps.Sender, Presence: s.deps.Presence}
}

func scheduledID(text string) (chat.ClientID, error) {
	id, err := chat.ParseClientID(text)
	return id, require(err == nil, "the ID of a scheduled message or reminder must be a UUID")
}

func (s *Server) listScheduled(c *call) (err error) {
	var after chat.ClientID
	if text := c.QueryParam("after"); text != "" {
		if after, err = scheduledID(text); err != nil {
			return err
		}
	}
	items, more, err := s.scheduler().List(c.ctx(), c.who.User, after)
	return c.ok(map[string]any{"items": items, "more": more}, err)
}

func (s *Server) createScheduled(c *call, item chat.Scheduled) error {
	id, err := keyOf(c.Request().Header.Get(headerIdempotency))
	if err != nil {
		return chat.E("http", chat.Invalid, keyRule, err)
	}
	item.Version = 0
	if item, err = s.scheduler().Save(c.ctx(), &c.who, id, item); err != nil {
		return err
	}
	return c.json(http.StatusCreated, item)
}

func (s *Server) getScheduled(c *call) error {
	id, err := scheduledID(c.name)
	if err != nil {
		return err
	}
	return c.ok(s.scheduler().Get(c.ctx(), c.who.User, id))
}

func (s *Server) replaceScheduled(c *call, item chat.Scheduled) error {
	id, err := scheduledID(c.name)
	if err != nil {
		return err
	}
	if item.Version == 0 {
		return invalid("the version field must be the version of the item that you want to replace")
	}
	return c.ok(s.scheduler().Save(c.ctx(), &c.who, id, item))
}

func (s *Server) cancelScheduled(c *call) error {
	id, err := scheduledID(c.name)
	if err != nil {
		return err
	}
	return c.done(s.scheduler().Cancel(c.ctx(), c.who.User, id))
}
