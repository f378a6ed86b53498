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

// triesMax is how often the cluster is asked for something: with pauses of up to five seconds, that is enough for
// another leader to be elected, and for a node to be given up.
const triesMax = 12

// retry does what may meet a node that has just died, until it is done or will not be.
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

// retryable reports whether asking again may help.
func retryable(err error) bool {
	return errors.Is(err, store.ErrIncomplete) || wire.FaultOf(chat.CodeOf(err)).Retry
}

// backOff is the pause after so many failures in a row.
func (p *Repository) backOff(failures int) time.Duration {
	return min(p.o.pause<<min(failures-1, 5), 20*p.o.pause)
}

// pacer holds streams to a rate, together. A node sends no faster than it is read, so this spares the cluster.
type pacer struct {
	rate int64 // bytes per second; 0 for no limit

	mu   sync.Mutex // guards next
	next time.Time  // when the bytes so far are due
}

// paceBurst is how much of an idle time may be made up for.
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

// serial lets one goroutine at a time into note, which may be nil.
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

// How many requests run at once. A bucket takes tens of milliseconds for each.
const (
	partsAhead   = 2
	filesAhead   = 4
	objectsAhead = 8
)

var errEnough = errors.New("no further data is needed")

// inOrder fetches up to ahead items at once, and hands the results to use in their order, until that fails or returns
// [errEnough].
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
