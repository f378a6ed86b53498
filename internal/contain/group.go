package contain

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"sync"
	"sync/atomic"

	"golang.org/x/sync/errgroup"
)

// relay passes the first panic of some goroutines on to the goroutine that waits for them.
type relay struct{ first atomic.Pointer[string] }

// catch must be deferred directly.
func (r *relay) catch() {
	if p := recover(); p != nil {
		r.first.CompareAndSwap(nil, new(fmt.Sprintf("%v\n\n%s", p, debug.Stack())))
	}
}

func (r *relay) repeat() {
	if p := r.first.Load(); p != nil {
		panic(*p)
	}
}

// WaitGroup is a [sync.WaitGroup] for the concurrent parts of one request. If a part panics, Wait does too, with that part's stack in
// the message. The panic thus aborts the same work as it would without concurrency. Do not use it for goroutines that nobody waits for soon.
type WaitGroup struct {
	parts sync.WaitGroup
	relay relay
}

// Go calls part in a new goroutine.
func (g *WaitGroup) Go(part func()) {
	g.parts.Go(func() {
		defer g.relay.catch()
		part()
	})
}

// Wait waits for all parts, and panics if one of them has.
func (g *WaitGroup) Wait() {
	g.parts.Wait()
	g.relay.repeat()
}

// errPanicked cancels the other parts of a [Group]. No caller sees it, because Wait panics.
var errPanicked = errors.New("a part of the request panicked")

// Group is an [errgroup.Group] that treats panics as [WaitGroup] does. The zero value is ready to use.
type Group struct {
	plain    errgroup.Group
	canceled *errgroup.Group // replaces plain in a group with a context
	relay    relay
}

// WithContext is like [errgroup.WithContext].
func WithContext(ctx context.Context) (*Group, context.Context) {
	parts, ctx := errgroup.WithContext(ctx)
	return &Group{canceled: parts}, ctx
}

func (g *Group) parts() *errgroup.Group {
	if g.canceled != nil {
		return g.canceled
	}
	return &g.plain
}

// SetLimit limits the number of parts that run at once.
func (g *Group) SetLimit(n int) { g.parts().SetLimit(n) }

// Go calls part in a new goroutine.
func (g *Group) Go(part func() error) {
	g.parts().Go(func() (err error) {
		defer func() {
			if g.relay.first.Load() != nil {
				err = errPanicked
			}
		}()
		defer g.relay.catch()
		return part()
	})
}

// Wait waits for all parts, and returns the first error. It panics if a part has.
func (g *Group) Wait() error {
	err := g.parts().Wait()
	g.relay.repeat()
	return err
}
