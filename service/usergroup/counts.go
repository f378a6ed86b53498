package usergroup

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/contain"
)

const (
	countWait     = time.Second
	countLoadsMax = 16 // user groups that are read concurrently
	countRest     = 50 // counts are kept this many times as long as they took, because clients list the user groups while users type
)

// countCache remembers how many members of each user group are disabled. Their accounts are spread over all Raft groups.
type countCache struct {
	busy   atomic.Bool
	latest atomic.Pointer[disabledCounts]
}

// disabledCounts is immutable.
type disabledCounts struct {
	of      map[groupSize]int
	expires time.Time
}

// groupSize includes the number of members, so that a count is not used after a disabled member has been removed.
type groupSize struct {
	handle  string
	members int
}

// DiscountDisabled subtracts the disabled users from the member counts of all user groups. It uses earlier results while it cannot count.
func (e *Expander) DiscountDisabled(ctx context.Context, all []chat.UserGroup) {
	if e == nil || len(all) == 0 {
		return
	}
	counts, begin := e.counts.latest.Load(), time.Now()
	if counts == nil {
		counts = new(disabledCounts)
	}
	if !begin.Before(counts.expires) && e.counts.busy.CompareAndSwap(false, true) {
		of, err := e.countDisabled(ctx, all)
		if err != nil {
			of = counts.of
		}
		counts = &disabledCounts{of, begin.Add(countRest * time.Since(begin))}
		e.counts.latest.Store(counts)
		e.counts.busy.Store(false)
	}
	for i, g := range all {
		all[i].MemberCount -= counts.of[groupSize{g.Handle, g.MemberCount}]
	}
}

func (e *Expander) countDisabled(ctx context.Context, all []chat.UserGroup) (map[groupSize]int, error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), e.roundTrip.Timeout(countWait)) // other callers share the result
	defer cancel()
	members := make([][]chat.UserID, len(all))
	var loads contain.Group
	loads.SetLimit(countLoadsMax)
	for i, g := range all {
		loads.Go(func() error {
			found, err := load(ctx, e.store, g.Handle)
			members[i] = found.Users
			return err
		})
	}
	if err := loads.Wait(); err != nil {
		return nil, err
	}
	users := slices.Concat(members...)
	slices.Sort(users)
	enabled, err := Enabled(ctx, e.store, slices.Compact(users))
	disabled := map[groupSize]int{}
	for i, g := range all {
		for _, u := range members[i] {
			if _, found := slices.BinarySearch(enabled, u); !found {
				disabled[groupSize{g.Handle, len(members[i])}]++
			}
		}
	}
	return disabled, err
}
