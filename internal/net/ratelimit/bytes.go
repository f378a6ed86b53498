package ratelimit

import (
	"context"
	"io"
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
)

// burstMax is the idle time that a stream may make up for by exceeding its rate.
const burstMax = 50 * time.Millisecond

// Bytes limits the combined rate of one or more byte streams. It is safe for concurrent use. A nil *Bytes imposes no limit.
type Bytes struct {
	perSecond int64

	mu   sync.Mutex // guards next
	next time.Time  // when the bytes counted so far no longer exceed the rate
}

// NewBytes returns a limit of perSecond bytes per second. It returns nil, which means no limit, if perSecond is not positive.
func NewBytes(perSecond int64) *Bytes {
	if perSecond <= 0 {
		return nil
	}
	return &Bytes{perSecond: perSecond}
}

// Wait counts n bytes and blocks until they fit within the rate. If ctx is canceled first, it returns the cause.
func (b *Bytes) Wait(ctx context.Context, n int) error {
	if b == nil {
		return nil
	}
	b.mu.Lock()
	if earliest := time.Now().Add(-burstMax); b.next.Before(earliest) {
		b.next = earliest
	}
	b.next = b.next.Add(time.Duration(float64(n) / float64(b.perSecond) * float64(time.Second)))
	delay := time.Until(b.next)
	b.mu.Unlock()
	if delay > 0 && !mono.Sleep(ctx, delay) {
		return context.Cause(ctx)
	}
	return nil
}

// Writer returns a writer that calls [Bytes.Wait] before each write to w.
func (b *Bytes) Writer(ctx context.Context, w io.Writer) io.Writer {
	return writerFunc(func(p []byte) (int, error) {
		if err := b.Wait(ctx, len(p)); err != nil {
			return 0, err
		}
		return w.Write(p)
	})
}

type writerFunc func(p []byte) (int, error)

// Write implements [io.Writer].
func (f writerFunc) Write(p []byte) (int, error) { return f(p) }
