package quorum

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
)

// answer is what one target has answered.
type answer[T, V any] struct {
	of    T
	value V
	err   error
}

// round is one call to several targets at once.
type round[T, V any] struct {
	targets int
	answers chan answer[T, V]
	over    chan struct{}
}

// ask starts a round, which has to be collected. drop, if given, cleans up after a target that has failed or was too slow.
func ask[T, V any](s *Spread, targets []T, call func(T) (V, error), drop func(T, V)) *round[T, V] {
	r := &round[T, V]{targets: len(targets), answers: make(chan answer[T, V]), over: make(chan struct{})}
	for _, t := range targets {
		s.running.Go(func() {
			value, err := call(t)
			dropped := err != nil
			select {
			case r.answers <- answer[T, V]{t, value, err}:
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

// collect returns the good answers once all targets have answered, or a grace period after need of them, or as soon as
// enough says so. It fails if they are fewer than need.
func (r *round[T, V]) collect(ctx context.Context, need int, enough func([]answer[T, V]) bool) (good []answer[T, V], err error) {
	defer close(r.over)
	timer := time.NewTimer(stepWait)
	defer timer.Stop()
	var faults []error
	for waiting := r.targets; waiting > 0 && (enough == nil || !enough(good)); {
		select {
		case a := <-r.answers:
			waiting--
			if a.err != nil {
				faults = append(faults, a.err)
			} else if good = append(good, a); len(good) == need {
				timer.Reset(grace)
			}
		case <-timer.C:
			waiting = 0
		case <-ctx.Done():
			waiting = 0
		}
	}
	if len(good) < need {
		return good, tooFew(faults)
	}
	return good, nil
}

// tooFew explains why there is no majority. A refusal that the user can act on goes before nodes that are away.
func tooFew(faults []error) error {
	for _, err := range faults {
		if slices.Contains([]chat.Code{chat.Exists, chat.TooLarge, chat.DiskFull, chat.Conflict}, chat.CodeOf(err)) {
			return err
		}
	}
	return later("too few of the nodes that store this conversation's files are reachable; resume the upload later", errors.Join(faults...))
}
