package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/humanize"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard/store"
	"github.com/chatnode/chatnode/wire"
)

// triesMax is the number of attempts per request to the cluster. With delays of up to five seconds, it allows enough time to
// elect a new leader and to detect a failed node.
const triesMax = 12

// retry calls the function `do` until it succeeds, fails with an error that is not retryable, or reaches triesMax attempts. Use it for
// requests that may reach a node that has just failed.
func (p *Repository) retry(ctx context.Context, what string, do func() error) error {
	for try := 1; ; try++ {
		err := do()
		if err != nil && ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if _, here := errors.AsType[placeError](err); err == nil || here || try == triesMax || !retryable(err) {
			return err
		}
		p.o.Note(fmt.Sprintf("retrying the request for %s: %s", what, humanize.Reason(err)))
		if !mono.Sleep(ctx, p.backOff(try)) {
			return context.Cause(ctx)
		}
	}
}

// retryable reports whether a retry may succeed.
func retryable(err error) bool {
	return errors.Is(err, store.ErrIncomplete) || wire.FaultOf(chat.CodeOf(err)).Retry
}

// backOff returns the delay after the given number of consecutive failures.
func (p *Repository) backOff(failures int) time.Duration {
	return min(p.o.pause<<min(failures-1, 5), 20*p.o.pause)
}

// pacer limits the combined rate of several streams. A node sends no faster than the backup reads, so this also limits the load
// on the cluster.
type pacer struct {
	rate int64 // bytes per second; 0 for no limit

	mu   sync.Mutex // guards next
	next time.Time  // the time at which the bytes written so far no longer exceed the rate limit
}

// paceBurst is the maximum idle time that a stream may make up for by bursting.
const paceBurst = 50 * time.Millisecond

func (p *pacer) writer(ctx context.Context, to io.Writer) io.Writer {
	if p.rate == 0 {
		return to
	}
	return writerFunc(func(b []byte) (int, error) {
		p.mu.Lock()
		if earliest := time.Now().Add(-paceBurst); p.next.Before(earliest) {
			p.next = earliest
		}
		p.next = p.next.Add(time.Duration(len(b)) * time.Second / time.Duration(p.rate))
		wait := time.Until(p.next)
		p.mu.Unlock()
		if wait > 0 && !mono.Sleep(ctx, wait) {
			return 0, context.Cause(ctx)
		}
		return to.Write(b)
	})
}

type writerFunc func(p []byte) (int, error)

// Write implements [io.Writer].
func (w writerFunc) Write(p []byte) (int, error) { return w(p) }

// serial returns a function that serializes calls to the callback `note`, which may be nil.
func serial(note func(string)) func(string) {
	var mu sync.Mutex
	return func(text string) {
		mu.Lock()
		defer mu.Unlock()
		if note != nil {
			note(text)
		}
	}
}

// Numbers of concurrent requests. Each S3 request takes tens of milliseconds.
const (
	partsAhead   = 2
	filesAhead   = 4
	objectsAhead = 8
)

var errEnough = errors.New("stopped fetching from the backup because no further data is needed")

// inOrder fetches items concurrently, at most `ahead` at a time, and passes the results to the function `use` in the original order. It
// stops when `use` fails or returns [errEnough].
func inOrder[In, Out any](ctx context.Context, ahead int, items []In, fetch func(context.Context, In) (Out, error), use func(In, Out, error) error) error {
	type result struct {
		out Out
		err error
	}
	var fetching sync.WaitGroup
	defer fetching.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var queue []chan result
	for i, item := range items {
		for next := i + len(queue); len(queue) < ahead && next < len(items); next++ {
			done := make(chan result, 1)
			queue = append(queue, done)
			fetching.Go(func() {
				out, err := fetch(ctx, items[next])
				done <- result{out, err}
			})
		}
		r := <-queue[0]
		queue = queue[1:]
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if err := use(item, r.out, r.err); errors.Is(err, errEnough) {
			return nil
		} else if err != nil {
			return err
		}
	}
	return nil
}
