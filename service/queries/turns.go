package queries

import (
	"context"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/retryafter"
)

const (
	turnMemoryBytes = 64 << 20 // of the process, for each turn; a read holds several copies of a page, which may have megabytes
	turnsLeast      = 4
	turnWaitersMax  = 1024                   // below the limit on HTTP requests, so that sends still find room
	turnWait        = 5 * time.Millisecond   // a read that takes longer while the CPU is idle is waiting for another node
	turnQueueMax    = 10 * time.Second       // not every caller has a deadline
	turnMax         = 500 * time.Millisecond // while the CPU is busy
)

// LimitMemory limits the reads that build their pages at the same time to what fits in a process with the given memory. Otherwise a
// burst of requests could fill the process before the first page reaches the budget for slow readers. Call it before the first read.
func (s *Shedder) LimitMemory(bytes int64) {
	s.turns = make(chan struct{}, max(bytes/turnMemoryBytes, turnsLeast))
}

// ReadInTurn calls read when there is memory for its page; see [Shedder.LimitMemory].
func ReadInTurn[T any](ctx context.Context, s *Shedder, read func(context.Context) (T, error)) (none T, _ error) {
	if s == nil || s.turns == nil {
		return read(ctx)
	}
	if !s.takeTurn(ctx) {
		return none, retryafter.Error(chat.Busy, "too many reads are waiting for memory; try again shortly", overloadRetry+rand.N(overloadRetry))
	}
	if len(s.turns) <= cap(s.turns)/2 { // even if all of these reads wait for long, the other turns remain
		defer func() { <-s.turns }()
		return read(ctx)
	}
	var done atomic.Bool
	release := sync.OnceFunc(func() {
		done.Store(true)
		<-s.turns
	})
	defer release()
	defer time.AfterFunc(turnWait, func() { // a read that waits for a leader or a distant node has no page yet, and must not delay others
		for began := time.Now(); !done.Load() && time.Since(began) < turnMax && s.cpuBusy(); {
		}
		release()
	}).Stop()
	return read(ctx)
}

func (s *Shedder) takeTurn(ctx context.Context) bool {
	select {
	case s.turns <- struct{}{}:
		return true
	default:
	}
	defer s.waiters.Add(-1)
	if s.waiters.Add(1) > turnWaitersMax {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, turnQueueMax)
	defer cancel()
	select {
	case s.turns <- struct{}{}:
		return true
	case <-ctx.Done():
		return false
	}
}

// cpuBusy lets all other work go first, and reports whether there was much of it.
func (s *Shedder) cpuBusy() bool {
	began := time.Now()
	s.cpu.Yield()
	return time.Since(began) > time.Millisecond
}
