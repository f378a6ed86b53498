// Package stall gives up on operations that stop making progress. Unlike a deadline, it lets a slow transfer take as long as it needs.
//
// Only time during which this process runs counts as waiting. The clock keeps running while a process is suspended or its virtual machine
// is paused, and afterwards a timer can fire before a finished operation reports its result. Waits are therefore polled, and a poll that
// comes late counts as one interval.
package stall

import (
	"context"
	"io"
	"net/http"
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
)

// polls is the number of intervals into which a [Watchdog] divides its timeout.
const polls = 4

// Watchdog cancels a context when no progress is reported for a while. It is safe for concurrent use.
type Watchdog struct {
	every  time.Duration
	cancel context.CancelCauseFunc

	mu    sync.Mutex // guards the fields below
	timer *time.Timer
	left  int // polls until the timeout; 0 while it is suspended
}

// Watch returns a context that is canceled with the given cause once timeout passes without progress. The caller must call
// [Watchdog.Stop] when the transfer ends.
func Watch(ctx context.Context, timeout time.Duration, cause error) (context.Context, *Watchdog) {
	ctx, cancel := context.WithCancelCause(ctx)
	w := &Watchdog{every: timeout / polls, cancel: cancel, left: polls}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.timer = time.AfterFunc(w.every, func() { w.poll(cause) })
	return ctx, w
}

func (w *Watchdog) poll(cause error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case w.left == 1:
		w.cancel(cause)
	case w.left > 1:
		w.left--
		w.timer.Reset(w.every)
	}
}

// Progress restarts the timeout.
func (w *Watchdog) Progress() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.left = polls
	w.timer.Reset(w.every)
}

// Pause suspends the timeout until the next call of [Watchdog.Progress]. Use it while the transfer waits for a slow consumer.
func (w *Watchdog) Pause() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.left = 0
	w.timer.Stop()
}

// Stop cancels the context and releases the timer.
func (w *Watchdog) Stop() {
	w.Pause()
	w.cancel(nil)
}

// Reader returns a reader that applies the timeout to each read from r. The time between two reads does not count. Reads from r must
// fail when the context is canceled, as reads from an HTTP response body do.
func (w *Watchdog) Reader(r io.Reader) io.Reader { return reader{r, w} }

type reader struct {
	source   io.Reader
	watchdog *Watchdog
}

// Read implements [io.Reader].
func (r reader) Read(p []byte) (int, error) {
	r.watchdog.Progress()
	defer r.watchdog.Pause()
	return r.source.Read(p)
}

// WhileAlive is like [Watch] for an operation that may be silent for long. It calls probe regularly, and counts each success as progress.
func WhileAlive(ctx context.Context, timeout time.Duration, cause error, probe func(context.Context) error) (_ context.Context, stop func()) {
	ctx, watchdog := Watch(ctx, timeout, cause)
	var probing sync.WaitGroup
	probing.Go(func() {
		for mono.Sleep(ctx, timeout/polls) {
			if probe(ctx) == nil {
				watchdog.Progress()
			}
		}
	})
	return ctx, func() { watchdog.Stop(); probing.Wait() }
}

// Pings returns HTTP/2 settings that close a connection whose peer does not answer a ping within timeout. A request that times out leaves
// its HTTP/2 connection open, so without pings the retries would use the same dead connection.
func Pings(timeout time.Duration) *http.HTTP2Config {
	return &http.HTTP2Config{SendPingTimeout: timeout / 2, PingTimeout: timeout}
}
