package session

import (
	"context"
	"math/rand/v2"
	"runtime"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
)

const (
	overloadReadsPerCore = 32
	overloadRetry        = 500 * time.Millisecond // retry times are spread up to twice this
)

// ReadOrShed calls read, unless the process is overloaded and too many reads are running. Sends and deliveries thus never wait behind many.
func ReadOrShed[T any](ctx context.Context, d *Deps, read func(context.Context) (T, error)) (none T, _ error) {
	if !d.CPU.Overloaded() {
		return read(ctx)
	}
	running := int(d.Registry.reads.Add(1))
	release := sync.OnceFunc(func() { d.Registry.reads.Add(-1) })
	defer release()
	if running > overloadReadsPerCore*runtime.GOMAXPROCS(0)*d.Backend.RoundTrip().Overlap() {
		return none, RetryAfter(chat.Busy, "the server is overloaded; try again shortly", overloadRetry+rand.N(overloadRetry))
	}
	defer time.AfterFunc(overloadRetry, release).Stop() // a slower read may be waiting for a Raft group that has no leader
	return read(ctx)
}
