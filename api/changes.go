package api

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/changes"
	"github.com/chatnode/chatnode/service/changestream"
	"github.com/chatnode/chatnode/wire"
)

const changesLimitDefault = 500

// changesRequest is the body of POST /v1/changes.
type changesRequest struct {
	Cursor string   `json:"cursor"`
	Wait   string   `json:"wait"`
	Limit  int      `json:"limit"`
	Types  []string `json:"types"`
	Slots  string   `json:"slots"`

	Current bool `json:"current"`
}

// changesQuery is a validated changesRequest.
type changesQuery struct {
	changestream.Options
	cursor changestream.Cursor // without offsets if the request has none
	slots  changestream.Slots
	wait   time.Duration

	current bool
}

func (req *changesRequest) parse(waitMax time.Duration) (q changesQuery, err error) {
	q.Limit, q.slots, q.current = cmp.Or(req.Limit, changesLimitDefault), changestream.AllSlots(), req.Current
	if q.Limit < 1 || q.Limit > changes.EntriesMax {
		return q, invalid(fmt.Sprintf("limit must be between 1 and %d", changes.EntriesMax))
	}
	if q.wait, err = time.ParseDuration(cmp.Or(req.Wait, "0s")); err != nil || q.wait < 0 || q.wait > waitMax {
		return q, invalid(fmt.Sprintf("wait must be a duration such as 30s, at most %v", waitMax))
	}
	if q.Types, err = changestream.ParseTypes(req.Types); err == nil && req.Slots != "" {
		q.slots, err = changestream.ParseSlots(req.Slots)
	}
	if err != nil || req.Cursor == "" {
		return q, err
	}
	if q.cursor, err = changestream.ParseCursor(req.Cursor); err == nil && req.Slots != "" && q.cursor.Slots() != q.slots {
		err = invalid(fmt.Sprintf("the cursor covers the slots %v; omit slots, or omit the cursor to start reading the slots %v", q.cursor.Slots(), q.slots))
	}
	return q, err
}

// readChanges serves the change stream.
func (s *Server) readChanges(c *call) error {
	var req changesRequest
	if c.Request().ContentLength != 0 { // every field is optional
		if err := s.fields(c, &req); err != nil {
			return err
		}
	}
	q, err := req.parse(s.cfg.WaitMax)
	if err != nil {
		return err
	}
	if req.Cursor == "" {
		cursor, err := timed(c, func(ctx context.Context) (changestream.Cursor, error) { return s.deps.Changes.Start(ctx, q.slots) })
		if err != nil {
			return err
		}
		s.deps.Logger.Info("a consumer started to read the change stream", "user", string(c.who.User), "slots", q.slots.String())
		return c.changesPage(&q, changestream.Page{}, cursor)
	}
	r, err := s.deps.Changes.Open(q.cursor)
	if err != nil {
		return err
	}
	defer r.Close()
	page, err := r.Read(c.ctx(), q.Options)
	switch {
	case err != nil:
		return ended(c.ctx(), err)
	case len(page.Entries) > 0 || q.wait == 0:
		return c.changesPage(&q, page, r.Cursor())
	}
	return c.waiting("long polls", func() error { return s.pollChanges(c, r, &q, page) })
}

// pollChanges reads until there are entries or the time is over. page is the empty result of the first read.
func (s *Server) pollChanges(c *call, r *changestream.Reader, q *changesQuery, page changestream.Page) (err error) {
	end := time.NewTimer(min(q.wait, s.tokenLife(c)))
	defer end.Stop()
	for len(page.Entries) == 0 {
		var again <-chan time.Time
		if page.More { // the filter has omitted a whole page
			again = time.After(0)
		} else if page.Partial {
			again = time.After(changestream.RetryPause)
		}
		select {
		case <-again:
		case <-r.Changed():
		case <-end.C:
			return c.changesPage(q, page, r.Cursor())
		case <-s.draining():
			return s.drained()
		case <-c.ctx().Done():
			return c.gone()
		}
		if page, err = r.Read(c.ctx(), q.Options); err != nil && !wire.FaultOf(chat.CodeOf(err)).Retry {
			return err
		}
		page.Partial = page.Partial || err != nil
	}
	return c.changesPage(q, page, r.Cursor())
}

func (c *call) changesPage(q *changesQuery, page changestream.Page, next changestream.Cursor) error {
	if err := c.reverify(); err != nil {
		return err
	}
	body := changestream.AppendJSON(nil, page, next)
	if q.current {
		return c.withCurrent(body, page.Entries, c.readNotes)
	}
	return c.blob(http.StatusOK, body)
}
