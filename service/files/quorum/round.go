package quorum

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
)

// response is the response of one target of a concurrent call, such as a replica.
type response[T, V any] struct {
	of    T
	value V
	err   error
}

// round is a call that is made to several targets concurrently.
type round[T, V any] struct {
	targets   int
	grace     time.Duration
	responses chan response[T, V]
	over      chan struct{}
}

// ask starts to call all targets concurrently. The caller must call collect on the result. If the function `drop` is not nil, it cleans up
// after each target that failed or responded too late.
func ask[T, V any](s *Replicator, targets []T, call func(T) (V, error), drop func(T, V)) *round[T, V] {
	r := &round[T, V]{targets: len(targets), grace: s.RoundTrip.Timeout(grace), responses: make(chan response[T, V]), over: make(chan struct{})}
	for _, t := range targets {
		s.running.Go(func() {
			value, err := call(t)
			dropped := err != nil
			select {
			case r.responses <- response[T, V]{t, value, err}:
			case <-r.over:
				dropped = true
			}
			if dropped && drop != nil {
				drop(t, value)
			}
		})
	}
	return r
}

// collect returns the successful responses. It returns as soon as all targets have responded or the function `enough` returns true. Once
// `need` targets have succeeded, it waits only a grace period for the others. It fails if fewer than `need` targets succeed.
func (r *round[T, V]) collect(ctx context.Context, need int, enough func([]response[T, V]) bool) (good []response[T, V], err error) {
	defer close(r.over)
	timer := time.NewTimer(quorumTimeout)
	defer timer.Stop()
	var faults []error
	for waiting := r.targets; waiting > 0 && (enough == nil || !enough(good)); {
		select {
		case a := <-r.responses:
			waiting--
			if a.err != nil {
				faults = append(faults, a.err)
			} else if good = append(good, a); len(good) == need {
				timer.Reset(r.grace)
			}
		case <-timer.C:
			waiting = 0
		case <-ctx.Done():
			waiting = 0
		}
	}
	if len(good) < need {
		return good, errNoQuorum(faults)
	}
	return good, nil
}

// errNoQuorum returns the error for an operation that did not succeed on a majority of the replicas. If a replica returned a rejection that the
// user can act on, errNoQuorum returns that rejection instead of an error about unreachable nodes.
func errNoQuorum(faults []error) error {
	for _, err := range faults {
		if slices.Contains([]chat.Code{chat.Exists, chat.TooLarge, chat.DiskFull, chat.Conflict}, chat.CodeOf(err)) {
			return err
		}
	}
	return errUnavailable("too few of the nodes that store this conversation's files are reachable; resume the upload later", errors.Join(faults...))
}
