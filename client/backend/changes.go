package backend

import (
	"cmp"
	"context"
	"encoding/json"
	"iter"
	"net/http"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/wire"
)

const (
	changesWait  = 30 * time.Second
	changesPause = 10 * time.Millisecond // least time between two polls that drain the stream, so that a busy stream arrives in batches
)

// ChangesOptions select a part of the change stream. See docs/guides/change-stream.md.
type ChangesOptions struct {
	Cursor string           // from an earlier page; "" starts at the current position
	Types  []chat.EntryType // nil selects all types
	Slots  string           // a range such as "0-1023", to divide the stream among consumers; "" selects all slots
	Limit  int              // entries per page, at most 1,000; the default is 500

	// Wait is how long the server may wait for a change, at most a minute. By default, [Client.ReadChanges] does not wait, and
	// [Client.FollowChanges] waits for 30 seconds.
	Wait time.Duration
	// OnRetry, if not nil, is called with each temporary error that [Client.FollowChanges] retries.
	OnRetry func(error)
}

// ChangePage is one page of the change stream.
type ChangePage struct {
	Cursor  string // the position after this page; store it together with the effects of the page
	More    bool   // more changes can be read immediately
	Partial bool   // part of the cluster was unavailable; its changes come in a later page
	Changes []Change
}

// Change holds new entries of one conversation, in ascending order.
type Change struct {
	Conv    chat.ConvID
	Entries []chat.Entry
}

// ReadChanges returns one page of the change stream. It requires the application role.
//
// The error has the code [chat.Conflict] if the stream is disabled, [chat.Expired] if unread changes are no longer kept, and
// [chat.WrongClust] if the cluster was restored from a backup.
func (c *Client) ReadChanges(ctx context.Context, o ChangesOptions) (ChangePage, error) {
	return c.readChanges(ctx, o, true)
}

func (c *Client) readChanges(ctx context.Context, o ChangesOptions, retry bool) (ChangePage, error) {
	body := struct {
		Cursor string   `json:"cursor,omitempty"`
		Types  []string `json:"types,omitempty"`
		Slots  string   `json:"slots,omitempty"`
		Limit  int      `json:"limit,omitempty"`
		Wait   string   `json:"wait"`
	}{o.Cursor, typeNames(o.Types), o.Slots, o.Limit, o.Wait.String()}
	var response struct {
		Cursor        string
		More, Partial bool
		Changes       []json.RawMessage
	}
	r := Request{Method: http.MethodPost, Path: "/v1/changes", Body: body, Idempotent: retry, Timeout: o.Wait + attemptTimeout}
	if err := c.Do(ctx, r, &response); err != nil {
		return ChangePage{}, err
	}
	if response.Cursor == "" {
		return ChangePage{}, invalid("the response has no cursor; check that the address belongs to a chatnode server")
	}
	page := ChangePage{Cursor: response.Cursor, More: response.More, Partial: response.Partial}
	for _, raw := range response.Changes {
		change, err := parseChange(string(raw))
		if err != nil {
			return ChangePage{}, err
		}
		page.Changes = append(page.Changes, change)
	}
	return page, nil
}

func typeNames(types []chat.EntryType) (names []string) {
	for _, t := range types {
		names = append(names, wire.EntryTypeName(t))
	}
	return names
}

func parseChange(text string) (Change, error) {
	var page wire.Reply
	if err := page.Body(wire.Page, text); err != nil {
		return Change{}, humanize.New("changes", chat.Invalid, "cannot parse the entries of a change", err)
	}
	return Change{Conv: page.Conv, Entries: page.Entries}, nil
}

// FollowChanges returns an iterator over the pages of the change stream. It yields each page that advances the cursor, even if the page is
// empty. In particular, without [ChangesOptions.Cursor] the first page is empty and has the starting position.
//
// The iterator retries temporary errors indefinitely. It ends without an error when ctx is canceled, and after yielding any other error of
// [Client.ReadChanges].
func (c *Client) FollowChanges(ctx context.Context, options ChangesOptions) iter.Seq2[ChangePage, error] {
	return func(yield func(ChangePage, error) bool) {
		o := options
		o.Wait = cmp.Or(o.Wait, changesWait)
		for failures, pause := 0, time.Duration(0); mono.Sleep(ctx, pause); {
			began := mono.Now()
			page, err := c.readChanges(ctx, o, false)
			if ctx.Err() != nil {
				return
			}
			if err != nil {
				code, _, retryAfter := wire.Explain(err)
				if !wire.FaultOf(code).Retry {
					yield(ChangePage{}, err)
					return
				}
				failures++
				if o.OnRetry != nil {
					o.OnRetry(err)
				}
				pause = max(retryAfter, retryDelays.Delay(failures))
				continue
			}
			if page.Cursor != o.Cursor && !yield(page, nil) {
				return
			}
			o.Cursor, failures, pause = page.Cursor, 0, 0
			if !page.More {
				pause = changesPause - mono.Since(began)
			}
		}
	}
}

// EnableChanges enables the change stream for the whole cluster. It requires an administrator, and has no effect if the stream is enabled.
func (c *Client) EnableChanges(ctx context.Context) error {
	return c.Do(ctx, Request{Method: http.MethodPost, Path: "/v1/admin/changes/enable", Idempotent: true}, nil)
}

// DisableChanges disables the change stream, which expires all cursors and stops all cluster webhooks. It requires an administrator.
func (c *Client) DisableChanges(ctx context.Context) error {
	return c.Do(ctx, Request{Method: http.MethodPost, Path: "/v1/admin/changes/disable", Idempotent: true}, nil)
}
