package queries

import (
	"context"
	"math/rand/v2"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/retryafter"
	"github.com/chatnode/chatnode/internal/tuning/cpubudget"
)

const (
	overloadReadsPerCore = 32
	overloadRetry        = 500 * time.Millisecond // retry times are spread up to twice this
)

// Shedder counts the reads that run while the process is overloaded. The WebSocket and HTTP APIs of a node share one. A nil *Shedder
// rejects nothing.
type Shedder struct {
	cpu     *cpubudget.Budget
	backend Backend
	reads   atomic.Int64
}

// NewShedder returns a Shedder. If cpu is nil, the process is never overloaded.
func NewShedder(cpu *cpubudget.Budget, b Backend) *Shedder { return &Shedder{cpu: cpu, backend: b} }

// ReadOrShed calls read, unless the process is overloaded and too many reads are running. Sends and deliveries thus never wait behind many.
func ReadOrShed[T any](ctx context.Context, s *Shedder, read func(context.Context) (T, error)) (none T, _ error) {
	if s == nil || !s.cpu.Overloaded() {
		return read(ctx)
	}
	running := int(s.reads.Add(1))
	release := sync.OnceFunc(func() { s.reads.Add(-1) })
	defer release()
	if running > overloadReadsPerCore*runtime.GOMAXPROCS(0)*s.backend.RoundTrip().Overlap() {
		return none, retryafter.Error(chat.Busy, "the server is overloaded; try again shortly", overloadRetry+rand.N(overloadRetry))
	}
	defer time.AfterFunc(overloadRetry, release).Stop() // a slower read may be waiting for a Raft group that has no leader
	return read(ctx)
}
