package backlog

import (
	"context"
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
)

// BeginPage is called before a page is read, and `end` afterward, with its size or 0 if the read failed. While recent pages are large, it
// waits so that only a quarter of the budget is being read at once. It returns nil if ctx ends first, or too many callers are waiting.
func (b *Budget) BeginPage(ctx context.Context) (end func(bytes int)) {
	if b == nil {
		return func(int) {}
	}
	guess := min(b.typical.Load(), b.bytesMax/readersLeast)
	if guess <= SmallBytes {
		return b.measure
	}
	if !b.building.TryAcquire(guess) {
		defer b.waiters.Add(-1)
		if b.waiters.Add(1) > waitersMax || b.building.Acquire(ctx, guess) != nil {
			return nil
		}
	}
	release := sync.OnceFunc(func() { b.building.Release(guess) })
	late := time.AfterFunc(buildFor, release)
	return func(bytes int) {
		late.Stop()
		release()
		b.measure(bytes)
	}
}

func (b *Budget) measure(bytes int) {
	b.typical.Store((3*b.typical.Load() + int64(bytes)) / 4) // losing a concurrent update is harmless
}

// Congested reports whether so many pages are waiting that further requests should be rejected.
func (b *Budget) Congested() bool { return b.waiters.Load() >= waitersMax }

// Admits reports whether a page of the given size may be sent now. If not, the caller must drop it, call [Budget.AwaitRoom], and read it
// again. A small page is always admitted.
func (b *Budget) Admits(bytes int) bool { return b == nil || bytes <= SmallBytes || b.reserve(bytes) }

// AwaitCopy waits until there is room for one client's copy of output that many clients get, such as a large new message. Otherwise all
// copies would exist at once. It returns false if ctx ends first, or after waitMax.
func (b *Budget) AwaitCopy(ctx context.Context, bytes int, waitMax time.Duration) bool {
	if b.Admits(bytes) {
		return true
	}
	ctx, cancel := context.WithTimeout(ctx, waitMax)
	defer cancel()
	for b.AwaitRoom(ctx, bytes) {
		if b.Admits(bytes) {
			return true
		}
	}
	return false
}

// reserve makes room for a page until its write counts, so that a burst of pages cannot all be admitted to the same room.
func (b *Budget) reserve(bytes int) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	if now := time.Now(); now.Sub(b.reservedAt) >= reserveFor {
		b.expected, b.reservedAt = 0, now
	}
	if b.expected = max(b.expected, b.bytes); b.expected > waitFactor*b.bytesMax {
		return false
	}
	b.expected += min(int64(bytes), b.bytesMax/readersLeast)
	return true
}

// AwaitRoom waits until a page that was not admitted is worth reading again, and returns false if ctx ends first. Callers return in
// order, and slowly enough for their pages to count before many more are read.
func (b *Budget) AwaitRoom(ctx context.Context, bytes int) bool {
	b.waiters.Add(1)
	defer b.waiters.Add(-1)
	select {
	case b.line <- struct{}{}:
		defer func() { <-b.line }()
	case <-ctx.Done():
		return false
	}
	for pause := time.Duration(bytes) * pageByteTime; mono.Sleep(ctx, pause); pause = roomPoll {
		if b.reserve(0) {
			return true
		}
	}
	return false
}
