package mover

import (
	"github.com/chatnode/chatnode/fsm/move"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/tuning/cpubudget"
)

// moveMinimum is the fraction of a core that a slot move gets at any load, because it may be what relieves the node.
const moveMinimum = 0.1

func (j *job) minimum() float64 {
	if j.urgent {
		return cpubudget.Blocking
	}
	if j.cleaningSince != 0 && mono.Since(j.cleaningSince) > j.cfg.CleanWithin {
		return cpubudget.Late
	}
	return moveMinimum
}

// pacedView is a view whose scans use the CPU budget.
type pacedView struct {
	move.View
	task *cpubudget.Task
}

// Scan implements [fsm.Reader].
func (v pacedView) Scan(lower, upper []byte, reverse bool, fn func(key, val []byte) (bool, error)) error {
	v.task.Resume()
	defer v.task.Pace()
	return v.View.Scan(lower, upper, reverse, func(key, val []byte) (bool, error) {
		v.task.Row()
		return fn(key, val)
	})
}
