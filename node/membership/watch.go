package membership

import "github.com/chatnode/chatnode/fsm"

// watchedMeta wraps the meta group's state machine to notify the agent of each applied entry.
type watchedMeta struct {
	fsm.Machine
	applied func(index uint64)
}

// WatchMeta wraps the meta group's state machine so that each applied entry wakes the agent.
func (a *Agent) WatchMeta(m fsm.Machine) fsm.Machine { return &watchedMeta{m, a.metaApplied} }

// Apply implements [fsm.Machine].
func (w *watchedMeta) Apply(tx fsm.Writer, index uint64, payload []byte, dst []fsm.Result) ([]fsm.Result, error) {
	defer w.applied(index)
	return w.Machine.Apply(tx, index, payload, dst)
}

// Replay implements [fsm.Machine].
func (w *watchedMeta) Replay(tx fsm.Writer, index uint64, payload []byte) error {
	defer w.applied(index)
	return w.Machine.Replay(tx, index, payload)
}

// Reset implements [fsm.Machine]. It wakes the membership [Agent], because installing a snapshot replaces the placement
// map.
func (w *watchedMeta) Reset() {
	w.Machine.Reset()
	w.applied(0)
}

func (a *Agent) metaApplied(index uint64) {
	for {
		old := a.metaIdx.Load()
		if index <= old || a.metaIdx.CompareAndSwap(old, index) {
			break
		}
	}
	a.Wake()
}
