package bench

import (
	"context"
	"fmt"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/mono"
)

// atOnce is the number of conversations created, or clients connected, concurrently.
const atOnce = 32

// each calls fn n times, at most limit at a time, and stops at the first error.
func each(n, limit int, fn func(i int) error) error {
	g, failed := errgroup.WithContext(context.Background())
	g.SetLimit(limit)
	for i := 0; i < n && failed.Err() == nil; i++ {
		g.Go(func() error { return fn(i) })
	}
	return g.Wait()
}

// drainMax limits the wait for the last responses of a measurement.
const drainMax = 30 * time.Second

// settle polls a condition until it holds, for drainMax at most.
func settle(ctx context.Context, every time.Duration, done func() bool) {
	for end := time.Now().Add(drainMax); !done() && time.Now().Before(end); {
		if !mono.Sleep(ctx, every) {
			return
		}
	}
}

// poll checks a condition four times per second until it holds, it fails or ctx ends.
func poll(ctx context.Context, done func() (bool, error)) error {
	for range mono.Ticks(ctx, time.Second/4) {
		if ok, err := done(); ok || err != nil {
			return err
		}
	}
	return ctx.Err()
}

// drained is like answered, for drainMax at most.
func drained(ctx context.Context, out *sync.WaitGroup) {
	ctx, cancel := context.WithTimeout(ctx, drainMax)
	defer cancel()
	_ = answered(ctx, out) // what is missing shows in the result
}

// answered waits until no request is outstanding or ctx is canceled. Requests that are still outstanding complete when the
// clients are closed, and are not counted.
func answered(ctx context.Context, out *sync.WaitGroup) error {
	none := make(chan struct{})
	go func() {
		out.Wait()
		close(none)
	}()
	select {
	case <-none:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// sendAll sends n messages without waiting between them, and then waits for all acknowledgements. The function message returns message i
// and the client that sends it. The first failure stops the sending, and is returned with op as its prefix.
func sendAll(ctx context.Context, op string, n int, message func(i int) (*client.Client, client.Message)) error {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	var outstanding sync.WaitGroup
	done := func(_ chat.Ack, err error) {
		if err != nil {
			fail(fmt.Errorf("%s: %w", op, err))
		}
		outstanding.Done()
	}
	for i := 0; i < n && ctx.Err() == nil; i++ {
		c, m := message(i)
		outstanding.Add(1)
		if err := c.SendAsync(ctx, m, done); err != nil {
			done(chat.Ack{}, err)
		}
	}
	_ = answered(ctx, &outstanding) // the context's cause is more specific
	return context.Cause(ctx)
}
