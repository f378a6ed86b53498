package stall

import "context"

// Caller runs operations that cannot be canceled, such as reads from a network file system, so that their callers can give up. It runs one
// at a time, so a resource that hangs holds only one goroutine.
type Caller[T any] struct{ busy chan struct{} }

// NewCaller returns a Caller for one resource.
func NewCaller[T any]() Caller[T] { return Caller[T]{make(chan struct{}, 1)} }

// Do returns the result of op, or the cause of ctx if that ends first. In that case op may still be running.
func (c Caller[T]) Do(ctx context.Context, op func() (T, error)) (T, error) {
	var result, zero T
	select {
	case c.busy <- struct{}{}:
	case <-ctx.Done():
		return zero, context.Cause(ctx)
	}
	done := make(chan error, 1)
	go func() {
		var err error
		result, err = op()
		<-c.busy
		done <- err
	}()
	select {
	case err := <-done:
		return result, err
	case <-ctx.Done():
		return zero, context.Cause(ctx)
	}
}
