package webhooks

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/backoff"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/net/endpoint"
	"github.com/chatnode/chatnode/internal/ops/humanize"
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
	errGone    = errors.New("the endpoint returned 410 Gone")
	errExpired = errors.New("undelivered changes are older than changes.keep, or the change stream was disabled; resume the webhook and skip its backlog")
	errSplit   = errors.New("the batch is sent again in smaller parts")
)

// lane delivers a range of slots, with one request at a time.
type lane struct {
	*delivery
	number int
	cursor changestream.Cursor

	reader  *changestream.Reader
	limit   int             // events in the next request; falls after a failure, and then rises to MaxBatch again
	blocked []*blockedEvent // oldest first
	outages int             // new events in a row that failed as if the endpoint were down
	pause   time.Duration   // the wait before the next request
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
	l.reader, l.limit = r, max(l.hook.Settings.MaxBatch, 1)
	for retried := false; ctx.Err() == nil; {
		began, page := mono.Now(), changestream.Page{More: true}
		b := l.nextBlocked()
		if retried = !retried && b != nil && time.Until(b.due) <= 0; retried { // retries and new events take turns
			err = l.retry(ctx, b)
		} else {
			page, err = l.deliverNext(ctx)
		}
		switch {
		case errors.Is(err, errGone):
			l.failed(l.number, errGone, true)
			return
		case chat.CodeOf(err) == chat.Expired:
			l.failed(l.number, errExpired, true)
			return
		case errors.Is(err, errSplit):
			mono.Sleep(ctx, l.pause)
		case err != nil:
			if ctx.Err() == nil && !wire.FaultOf(chat.CodeOf(err)).Retry { // a failover ends by itself, and shows only as lag
				l.failed(l.number, fmt.Errorf("cannot read the change stream: %s", humanize.Reason(err)), false)
			}
			mono.Sleep(ctx, readRetry)
		default:
			l.report()
			if mono.Sleep(ctx, l.pause) && !page.More && mono.Sleep(ctx, gatherPause-mono.Since(began)) {
				l.awaitWork(ctx, page.Partial)
			}
		}
		l.pause = 0
	}
}

// awaitWork waits until there may be new entries, or a blocked event is due.
func (l *lane) awaitWork(ctx context.Context, partial bool) {
	if partial {
		mono.Sleep(ctx, changestream.RetryPause)
		return
	}
	wait := refreshTime
	if b := l.nextBlocked(); b != nil {
		wait = min(wait, time.Until(b.due))
	}
	select {
	case <-ctx.Done():
	case <-l.reader.Changed():
	case <-time.After(wait):
		l.reader.Refresh()
	}
}

// deliverNext reads the next page and sends it.
func (l *lane) deliverNext(ctx context.Context) (page changestream.Page, err error) {
	if len(l.blocked) >= blockedEventsMax {
		return page, nil
	}
	switch page, err = l.reader.Read(ctx, changestream.Options{Types: l.hook.Settings.Types, Limit: l.limit}); {
	case err != nil:
	case len(page.Entries) == 0:
		l.advance(page.Read...)
	case len(page.Entries) == 1:
		err = l.deliverOne(ctx, page)
	default:
		err = l.deliverBatch(ctx, page)
	}
	return page, err
}

// deliverBatch sends several events until the receiver accepts them, or the batch itself may be the cause of the failure. Each retry has
// the same events, but reads their bodies again, so that a message that was deleted in the meantime is not sent.
func (l *lane) deliverBatch(ctx context.Context, page changestream.Page) error {
	for entries, failures := page.Entries, 1; ; failures++ {
		err := l.send(ctx, newRequest(l.deps.Cluster, &l.hook, entries, false))
		status, _ := endpoint.StatusOf(err)
		switch {
		case err == nil:
			l.advance(page.Read...)
			return nil
		case mustStop(ctx, err):
			return err
		case endpoint.Classify(status) == endpoint.Rejection:
			return l.split(page, len(entries)/2)
		}
		l.failed(l.number, err, false)
		if endpoint.ShouldSplit(status, failures) || os.IsTimeout(err) {
			return l.split(page, 1) // halving would take these retries or a timeout for each step
		}
		if entries, err = l.reread(ctx, page, max(l.pause, retryPolicy.Delay(failures))); err != nil {
			return err
		}
	}
}

// split makes the lane read a page again in smaller parts.
func (l *lane) split(page changestream.Page, limit int) error {
	l.reader.Unread(page)
	l.limit = limit
	return errSplit
}

// send posts one request, and adapts the lane's pace to the response.
func (l *lane) send(ctx context.Context, req request) error {
	began := time.Now()
	err := post(ctx, l.deps.Client, &l.hook, req, l.deps.Clock.Now())
	if err != nil && ctx.Err() != nil {
		return ctx.Err()
	}
	l.metrics.count(l.hook.Name, req.events, err)
	status, retryAfter := endpoint.StatusOf(err)
	l.pause = retryAfter
	if err == nil {
		l.lastAccepted.Store(&began)
		l.outages, l.limit = 0, min(l.limit+l.limit/8+1, max(l.hook.Settings.MaxBatch, 1))
	} else if endpoint.Classify(status) == endpoint.Gone {
		return errGone
	}
	return err
}

func mustStop(ctx context.Context, err error) bool {
	return ctx.Err() != nil || errors.Is(err, errGone)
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
