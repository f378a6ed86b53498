package webhooks

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/backoff"
	"github.com/chatnode/chatnode/internal/humanize"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/service/changestream"
	"github.com/chatnode/chatnode/wire"
)

const (
	gatherPause = 10 * time.Millisecond // least time between two reads that drain the lane, so that a fast receiver gets batches too
	readRetry   = 500 * time.Millisecond
	refreshTime = 30 * time.Second // an idle lane reads this often, in case a notification was lost
)

// retryPolicy is the backoff after a failed request.
var retryPolicy = backoff.Policy{Min: 500 * time.Millisecond, Max: time.Minute, Jitter: true}

var (
	errGone     = errors.New("the endpoint returned 410 Gone")
	errExpired  = errors.New("undelivered changes are older than changes.keep, or the change stream was disabled; resume the webhook and skip its backlog")
	errTooLarge = errors.New("the endpoint needs a smaller batch")
)

// lane delivers a range of slots, with one request at a time.
type lane struct {
	*delivery
	number int
	cursor changestream.Cursor
}

// run delivers until ctx is canceled or the lane must stop.
func (l *lane) run(ctx context.Context) {
	r, err := l.deps.Stream.Open(l.cursor)
	for ; err != nil; r, err = l.deps.Stream.Open(l.cursor) { // the node's placement map is behind its replica
		if !mono.Sleep(ctx, readRetry) {
			return
		}
	}
	defer r.Close()
	limitMax := max(l.hook.Settings.MaxBatch, 1)
	for limit := limitMax; ctx.Err() == nil; {
		began := mono.Now()
		page, err := r.Read(ctx, changestream.Options{Types: l.hook.Settings.Types, Limit: limit})
		if err == nil && len(page.Entries) > 0 {
			err = l.deliver(ctx, page)
		}
		switch {
		case errors.Is(err, errTooLarge):
			r.Unread(page)
			limit = len(page.Entries) / 2
		case errors.Is(err, errGone):
			l.failed(l.number, errGone, true)
			return
		case chat.CodeOf(err) == chat.Expired:
			l.failed(l.number, errExpired, true)
			return
		case err != nil:
			if ctx.Err() == nil && !wire.FaultOf(chat.CodeOf(err)).Retry { // a failover ends by itself, and shows only as lag
				l.failed(l.number, fmt.Errorf("cannot read the change stream: %s", humanize.Reason(err)), false)
			}
			mono.Sleep(ctx, readRetry)
		default:
			l.accepted(l.number, page)
			limit = min(limit+limit/8+1, limitMax)
			if !page.More && mono.Sleep(ctx, gatherPause-mono.Since(began)) {
				awaitChanges(ctx, r, page.Partial)
			}
		}
	}
}

func awaitChanges(ctx context.Context, r *changestream.Reader, partial bool) {
	if partial {
		mono.Sleep(ctx, changestream.RetryPause)
		return
	}
	select {
	case <-ctx.Done():
	case <-r.Changed():
	case <-time.After(refreshTime):
		r.Refresh()
	}
}

// deliver sends a page until the receiver accepts it. Each retry has the same events, but reads their bodies again, so that a message that
// was deleted in the meantime is not sent.
func (l *lane) deliver(ctx context.Context, page changestream.Page) error {
	for entries, failures := page.Entries, 1; ; failures++ {
		err := post(ctx, l.deps.Client, l.deps.Cluster, &l.hook, entries)
		if ctx.Err() != nil && err != nil {
			return ctx.Err()
		}
		l.metrics.count(l.hook.Name, len(entries), err)
		delay := retryPolicy.Delay(failures)
		switch response, responded := errors.AsType[*statusError](err); {
		case err == nil:
			return nil
		case !responded:
		case response.status == http.StatusGone:
			return errGone
		case response.status == http.StatusRequestEntityTooLarge && len(entries) > 1:
			return errTooLarge
		default:
			delay = max(delay, response.retryAfter)
		}
		l.failed(l.number, err, false)
		if entries, err = l.reread(ctx, page, delay); err != nil {
			return err
		}
	}
}

// reread waits for the delay, and then reads a page again. It fails only if the page has expired or ctx is canceled.
func (l *lane) reread(ctx context.Context, page changestream.Page, delay time.Duration) ([]chat.Entry, error) {
	for ; mono.Sleep(ctx, delay); delay = readRetry {
		if entries, err := l.deps.Stream.Reread(ctx, page, l.hook.Settings.Types); err == nil || chat.CodeOf(err) == chat.Expired {
			return entries, err
		}
	}
	return nil, ctx.Err()
}
