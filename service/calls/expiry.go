package calls

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/leaderjob"
)

const (
	// A round without calls reads one empty key range of each Raft group. It finds a new call well before the earliest time limit,
	// chat.CallSilenceMax, so the job needs no signal from the state machine.
	expiryIdleInterval = 10 * time.Second
	expiryBusyInterval = time.Second // while one of the Raft groups has a call

	expiryCallsMax = 256 // for each Raft group and round
)

// Expiry applies the time limits of the calls in the Raft groups that this node leads, and records the outcome of calls that a
// removal or a restore has ended. Every node that stores data must run it, whatever its settings, because other servers may host calls.
type Expiry struct {
	Host leaderjob.Host
}

// Run expires calls until ctx is canceled.
func (j Expiry) Run(ctx context.Context) {
	soon := wake.New()
	timer := time.AfterFunc(expiryIdleInterval, soon.Notify)
	timer.Stop()
	defer timer.Stop()
	step := func(ctx context.Context, g shard.GroupID) (more bool, err error) {
		anyCall, err := j.expire(ctx, g)
		if anyCall {
			timer.Reset(expiryBusyInterval)
		}
		return false, err
	}
	j.Host.Run(ctx, leaderjob.Job{Name: "expire_calls", Interval: expiryIdleInterval, Wake: soon, Step: step})
}

// expire proposes what is due in one Raft group. A call that fails does not keep the others waiting.
func (j Expiry) expire(ctx context.Context, g shard.GroupID) (anyCall bool, failure error) {
	var due []conv.ExpireCall
	failure = j.Host.Read(g, func(r fsm.Reader) (err error) {
		due, anyCall, err = conv.DueCalls(r, uint32(g), j.Host.Clock.Now().UnixMilli(), expiryCallsMax)
		return err
	})
	for _, c := range due {
		if err := j.Host.ApplyUnlessMoved(ctx, g, c); err != nil {
			failure = cmp.Or(failure, fmt.Errorf("expiring the call in %s: %w", c.Conv, err))
		}
	}
	return anyCall, failure
}
