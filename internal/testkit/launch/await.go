package launch

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
)

// Bounds of the time between two checks of a condition.
const (
	pollIntervalFirst = 20 * time.Millisecond
	pollIntervalMax   = 500 * time.Millisecond
)

// Until polls a condition until it returns nil. On failure, the error includes the condition's last error.
//
// The interval is a sixteenth of the time waited so far, within its bounds. A long wait therefore costs little, and callers that measure
// the wait get a small relative error.
func Until(ctx context.Context, what string, ok func() error) error {
	var last error
	for begun := time.Now(); ; {
		err := ok()
		if err == nil {
			return nil
		}
		if last == nil || ctx.Err() == nil { // keep the condition's error rather than the timeout error
			last = err
		}
		if !mono.Sleep(ctx, min(max(time.Since(begun)/16, pollIntervalFirst), pollIntervalMax)) {
			return fmt.Errorf("%s: %w: %w", what, ctx.Err(), last)
		}
	}
}

// Together calls fn for all items concurrently, and returns the errors of those that failed.
func Together[T any](items []T, fn func(T) error) []error {
	var wg sync.WaitGroup
	errs := make([]error, len(items))
	for i, item := range items {
		wg.Go(func() { errs[i] = fn(item) })
	}
	wg.Wait()
	return slices.DeleteFunc(errs, func(err error) bool { return err == nil })
}

// RunningVoters returns the number of the group's voters that are reachable.
func (g Group) RunningVoters() (n int) {
	for _, r := range g.Replicas {
		if r.Voter && r.Role != "unreachable" {
			n++
		}
	}
	return n
}

// Leader returns the ID of the node that leads the Raft group with the number pick, modulo the number of groups. It returns "" if the
// leader is unknown.
func (o *Operator) Leader(ctx context.Context, pick int) string {
	s, err := o.Status(ctx)
	if err != nil || len(s.Groups) == 0 {
		return ""
	}
	return s.Groups[pick%len(s.Groups)].Leader
}

// AwaitReplicas waits until every Raft group has a leader and at least the given number of reachable voters.
func (o *Operator) AwaitReplicas(ctx context.Context, voters int) error {
	return Until(ctx, fmt.Sprintf("every group with %d voters and a leader", voters), func() error {
		s, err := o.Status(ctx)
		if err != nil {
			return err
		}
		for _, g := range s.Groups {
			if n := g.RunningVoters(); g.Leader == "" || n < voters {
				return fmt.Errorf("group %d has leader %q and %d voters", g.Group, g.Leader, n)
			}
		}
		if len(s.Groups) == 0 {
			return errors.New("no groups")
		}
		return nil
	})
}

// AwaitRest waits until a placement map of at least the given epoch shows no active or pending slot moves.
func (o *Operator) AwaitRest(ctx context.Context, epoch uint64) error {
	return Until(ctx, "the end of all moves", func() error {
		s, err := o.Status(ctx)
		if err != nil {
			return err
		}
		return s.AtRest(epoch)
	})
}

// SettleSlots resumes paused slot moves, and waits until all moves have finished.
func (o *Operator) SettleSlots(ctx context.Context) error {
	var resumed GroupsAnswer
	err := Until(ctx, "resume moves", func() (err error) {
		resumed, err = o.Groups(ctx, "resume", nil)
		return err
	})
	if err != nil {
		return err
	}
	return o.AwaitRest(ctx, resumed.Epoch)
}
