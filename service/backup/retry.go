package backup

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/ops/humanize"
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
		if err == nil || isDestinationError(err) || try == triesMax || !retryable(err) {
			return err
		}
		p.o.Note(fmt.Sprintf("retrying the request for %s: %s", what, humanize.Reason(err)))
		if !mono.Sleep(ctx, p.o.backoff.Delay(try)) {
			return context.Cause(ctx)
		}
	}
}

// retryable reports whether a retry may succeed.
func retryable(err error) bool {
	return errors.Is(err, store.ErrIncomplete) || wire.FaultOf(chat.CodeOf(err)).Retry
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
