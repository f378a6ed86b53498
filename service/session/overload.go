package session

import (
	"context"
	"math/rand/v2"
	"runtime"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

const (
	overloadReadsPerCore = 32
	overloadRetry        = 500 * time.Millisecond // retry times are spread up to twice this
)

// shedding limits the concurrent reads of all sessions while the process is overloaded, so that sends and deliveries never wait behind many.
func (s *Session) shedding(fetch fetcher) fetcher {
	return func(ctx context.Context) (*wire.Reply, error) {
		if !s.deps.CPU.Overloaded() {
			return fetch(ctx)
		}
		running := int(s.deps.Registry.reads.Add(1))
		release := sync.OnceFunc(func() { s.deps.Registry.reads.Add(-1) })
		defer release()
		if running > overloadReadsPerCore*runtime.GOMAXPROCS(0)*s.deps.Backend.RoundTrip().Overlap() {
			return nil, RetryAfter(chat.Busy, "the server is overloaded; try again shortly", overloadRetry+rand.N(overloadRetry))
		}
		defer time.AfterFunc(overloadRetry, release).Stop() // a slower read may be waiting for a Raft group that has no leader
		return fetch(ctx)
	}
}
