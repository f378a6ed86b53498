package placement

import (
	"context"
	"maps"
	"time"

	"github.com/chatnode/chatnode/fsm/meta"
)

// againAfter is the minimum time before the rebalancer proposes the same slot move again.
const againAfter = 5 * time.Second

// slotMemory is the state about slots that the rebalancer keeps between planning rounds. The state is not essential,
// and a new leader of the meta group starts without it.
type slotMemory struct {
	weights *Weights // fixed at the start of the rebalancing, so that changes in load cannot reverse moves
	groups  int      // the number of groups when weights was computed
	begun   map[meta.BeginMove]time.Time
}

// moveSlots starts the slot moves that are needed, and finishes the rebalancing when none remain.
func (l *Loop) moveSlots(ctx context.Context, v *View) {
	m, kept := v.Map, &l.slots
	if !m.Balance.Wanted || m.MovesPaused || kept.groups != len(m.Groups) {
		kept.weights = nil
	}
	if !m.Balance.Wanted && len(m.Balance.Reserved) == 0 || m.MovesPaused {
		return
	}
	w := kept.weights
	if w == nil {
		w = Weigh(v)
	}
	if m.Balance.Wanted {
		kept.weights, kept.groups = w, len(m.Groups)
	}
	ctx, cancel := context.WithTimeout(ctx, l.cfg.StepTime)
	defer cancel()
	plan := PlanSlots(v, l.cfg.Rules, w, m.Balance.Wanted)
	if plan.Done && m.Balance.Wanted && l.propose(ctx, meta.SteerBalance{Action: meta.FinishBalance, Epoch: m.Epoch}) == nil {
		l.log.InfoContext(ctx, "slots are balanced across Raft groups", "groups", len(m.Groups)-1)
	}
	if kept.begun == nil {
		kept.begun = make(map[meta.BeginMove]time.Time)
	}
	maps.DeleteFunc(kept.begun, func(_ meta.BeginMove, at time.Time) bool { return time.Since(at) > againAfter })
	for _, move := range plan.Begin {
		if _, tried := kept.begun[move]; tried {
			continue
		}
		if err := l.propose(ctx, move); err != nil {
			l.log.DebugContext(ctx, "slot move postponed", "from", uint32(move.From), "to", uint32(move.To), "err", err)
			continue
		}
		kept.begun[move] = time.Now()
	}
}
