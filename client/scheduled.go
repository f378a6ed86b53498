package client

import (
	"cmp"
	"context"
	"encoding/json"
	"iter"
	"net/http"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/wire"
)

const (
	opSchedule            = "schedule"
	scheduledPath         = "/v1/scheduled"
	scheduledPageBytesMax = 4 << 20
)

// Schedule stores a message that the server sends later, or a reminder.
//
// To change an item, pass it back with its ID and Version. If the item has changed since, or is already being sent, the error has the code
// [chat.Conflict]. A new item needs no ID, but one from [NewID] makes it safe to call Schedule again after an error.
func (c *Client) Schedule(ctx context.Context, item chat.Scheduled) (saved chat.Scheduled, err error) {
	if code, msg := item.Check(); code != chat.OK { // the text of an encrypted conversation must not leave the device
		return saved, fault(opSchedule, code, msg, nil)
	}
	item.ID = cmp.Or(item.ID, NewID().String())
	body, err := json.Marshal(item)
	if err != nil {
		return saved, fault(opSchedule, chat.Invalid, "cannot encode the request", err)
	}
	r := request{method: http.MethodPut, body: bodyOf(body), header: http.Header{"Content-Type": {"application/json"}}}
	if r.path, err = pathOfScheduled(item.ID); err != nil {
		return saved, err
	}
	if item.Version == 0 {
		r.method, r.path = http.MethodPost, scheduledPath
		r.header.Set("Idempotency-Key", item.ID)
	}
	err = c.callScheduled(ctx, r, &saved)
	return saved, err
}

// CancelScheduled cancels a scheduled message or a reminder, or dismisses one that has failed or is due. If the message is already being
// sent, the error has the reason [chat.ReasonAlreadySent].
func (c *Client) CancelScheduled(ctx context.Context, id string) error {
	path, err := pathOfScheduled(id)
	if err != nil {
		return err
	}
	return c.callScheduled(ctx, request{method: http.MethodDelete, path: path}, nil)
}

// GetScheduled returns a scheduled message or a reminder. One that was sent or canceled is returned without its content for eight days.
func (c *Client) GetScheduled(ctx context.Context, id string) (item chat.Scheduled, err error) {
	path, err := pathOfScheduled(id)
	if err == nil {
		err = c.callScheduled(ctx, request{method: http.MethodGet, path: path}, &item)
	}
	return item, err
}

// ListScheduled returns the user's messages and reminders that have not been sent or canceled, earliest first.
func (c *Client) ListScheduled(ctx context.Context) (all []chat.Scheduled, err error) {
	for path := scheduledPath; ; path = scheduledPath + "?after=" + all[len(all)-1].ID {
		var page struct {
			Items []chat.Scheduled
			More  bool
		}
		if err := c.callScheduled(ctx, request{method: http.MethodGet, path: path}, &page); err != nil {
			return nil, err
		}
		all = append(all, page.Items...)
		if !page.More || len(page.Items) == 0 {
			slices.SortStableFunc(all, func(a, b chat.Scheduled) int { return cmp.Compare(a.DueMS, b.DueMS) })
			return all, nil
		}
	}
}

// WatchScheduled yields the result of [Client.ListScheduled] now and whenever it may have changed, such as when a reminder is due or a
// message has failed. It continues across reconnects, until ctx is canceled or it has yielded an error.
func (c *Client) WatchScheduled(ctx context.Context) iter.Seq2[[]chat.Scheduled, error] {
	return func(yield func([]chat.Scheduled, error) bool) {
		changed := wake.New()
		c.mu.Lock()
		c.scheduledWatches[changed] = struct{}{}
		c.mu.Unlock()
		defer func() {
			c.mu.Lock()
			defer c.mu.Unlock()
			delete(c.scheduledWatches, changed)
		}()
		for {
			var all []chat.Scheduled
			_, err := c.do(ctx, &wire.DraftsRequest{Since: wire.RefMax, FollowScheduled: true}) // the connection may be a new one
			if err == nil {
				all, err = c.ListScheduled(ctx)
			}
			if ctx.Err() != nil || !yield(all, err) || err != nil {
				return
			}
			select {
			case <-ctx.Done():
				return
			case <-changed:
			}
		}
	}
}

// scheduledChanged makes all running [Client.WatchScheduled] calls read the list again. The caller must hold c.mu.
func (c *Client) scheduledChanged() {
	for changed := range c.scheduledWatches {
		changed.Notify()
	}
}

func pathOfScheduled(id string) (string, error) {
	if _, err := chat.ParseClientID(id); err != nil {
		return "", fault(opSchedule, chat.Invalid, "the ID of a scheduled message or reminder must be a UUID", err)
	}
	return scheduledPath + "/" + id, nil
}

func (c *Client) callScheduled(ctx context.Context, r request, into any) error {
	return c.callHTTP(ctx, opSchedule, r, scheduledPageBytesMax, into)
}
