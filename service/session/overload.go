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

// Shedding limits the concurrent reads of all clients while the process is overloaded, so that sends and deliveries never wait behind many.
func (d *Deps) Shedding(fetch func(context.Context) (*wire.Reply, error)) func(context.Context) (*wire.Reply, error) {
	return func(ctx context.Context) (*wire.Reply, error) {
		if !d.CPU.Overloaded() {
			return fetch(ctx)
		}
		running := int(d.Registry.reads.Add(1))
		release := sync.OnceFunc(func() { d.Registry.reads.Add(-1) })
		defer release()
		if running > overloadReadsPerCore*runtime.GOMAXPROCS(0)*d.Backend.RoundTrip().Overlap() {
			return nil, RetryAfter(chat.Busy, "the server is overloaded; try again shortly", overloadRetry+rand.N(overloadRetry))
		}
		defer time.AfterFunc(overloadRetry, release).Stop() // a slower read may be waiting for a Raft group that has no leader
		return fetch(ctx)
	}
}
