package changes

import (
	"maps"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
)

// SetEnabled enables or disables the change index for slots of one Raft group. The state is kept per slot, so that it moves with the slot.
// If the Raft group does not serve all of the slots, the command changes nothing and is rejected with the code `busy`.
type SetEnabled struct {
	Slots   shard.SlotSet
	Enabled bool
}

// Tag implements [fsm.Command].
func (SetEnabled) Tag() fsm.Tag { return fsm.TagEnableChanges }

// AppendBody implements [fsm.Command].
func (c SetEnabled) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *SetEnabled) Walk(f *fsm.Codec) {
	fsm.Slots(f, 1, &c.Slots)
	fsm.Bool(f, 2, &c.Enabled)
}

// SetEnabled applies [SetEnabled].
func (x *Index) SetEnabled(tx *fsm.Tx, c *SetEnabled) (fsm.Result, error) {
	if h := tx.Holding(); h != nil && c.Slots.Minus(h.Served).Len() > 0 {
		return fsm.Refuse(chat.Busy, "slots are being moved between Raft groups: try again in a moment"), nil
	}
	if err := x.Flush(tx); err != nil {
		return fsm.Result{}, err
	}
	x.Invalidate(tx)
	states, err := readStates(tx.W, tx.Group)
	if err != nil {
		return fsm.Result{}, err
	}
	var changed []shard.Slot // written at the end, because every scan has to look at the transaction's earlier writes
	for s := range c.Slots.All() {
		state := states[s]
		if state.Enabled == c.Enabled {
			continue
		}
		state.Enabled = c.Enabled
		if c.Enabled {
			end, err := readEnd(tx.W, tx.Group, s, state)
			if err != nil {
				return fsm.Result{}, err
			}
			state.Floor = end + 1 // X2
		}
		states[s], changed = state, append(changed, s)
	}
	for _, s := range changed {
		if err := writeState(tx, s, states[s]); err != nil {
			return fsm.Result{}, err
		}
	}
	return fsm.Result{}, nil
}

// Trim deletes the runs of each listed slot up to an offset, which expires the readers before that offset. It skips the slots that the
// Raft group does not serve, because the rows of a frozen slot must not change.
type Trim struct {
	UpTo []Position
}

// trimRunsMax is the maximum number of rows that one [Trim] deletes.
const trimRunsMax = 4096

// Tag implements [fsm.Command].
func (Trim) Tag() fsm.Tag { return fsm.TagTrimChanges }

// AppendBody implements [fsm.Command].
func (c Trim) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *Trim) Walk(f *fsm.Codec) { fsm.List(f, 1, &c.UpTo, shard.Slots, (*Position).Walk) }

// Trim applies [Trim].
func (x *Index) Trim(tx *fsm.Tx, c *Trim) (fsm.Result, error) {
	if err := x.Flush(tx); err != nil {
		return fsm.Result{}, err
	}
	var keys [][]byte // deleted at the end, because every scan has to look at the transaction's earlier writes
	for _, upTo := range c.UpTo {
		if !tx.Holding().Serves(upTo.Slot) {
			continue
		}
		state, err := readState(tx.W, tx.Group, upTo.Slot)
		if err != nil {
			return fsm.Result{}, err
		}
		before := len(keys)
		err = scanRuns(tx.W, tx.Group, upTo.Slot, state.Trimmed, false, func(r run) bool {
			if r.End > upTo.Offset || len(keys) == trimRunsMax {
				return false
			}
			keys = append(keys, runKey(nil, tx.Group, upTo.Slot, r.End))
			state.Trimmed, state.Floor = r.End, max(state.Floor, r.End)
			return true
		})
		if err == nil && len(keys) > before {
			err = writeState(tx, upTo.Slot, state)
		}
		if err != nil {
			return fsm.Result{}, err
		}
	}
	for _, key := range keys {
		if err := tx.W.Delete(key); err != nil {
			return fsm.Result{}, err
		}
	}
	return fsm.Result{}, nil
}

// Due returns the command that deletes the next runs that were committed before a time, or that no reader can reach because their slot was
// disabled. The command is empty if there are none. more reports whether further runs may be due. A run whose time is in the future is
// due together with the next run whose time is not.
func Due(r fsm.Reader, group uint32, beforeMS, nowMS int64) (c Trim, more bool, err error) {
	holding, err := fsm.ReadHolding(r, group)
	if err != nil {
		return c, false, err
	}
	states, err := readStates(r, group)
	count := 0
	for _, s := range slices.Sorted(maps.Keys(states)) {
		if err != nil || count >= trimRunsMax {
			break
		}
		if !holding.Serves(s) {
			continue
		}
		state, upTo, passed := states[s], Offset(0), count
		err = scanRuns(r, group, s, state.Trimmed, false, func(r run) bool {
			passed++
			if state.Enabled && r.End > state.Floor && r.TimeMS >= beforeMS {
				return fsm.Future(r.TimeMS, nowMS)
			}
			upTo, count = r.End, passed
			return count < trimRunsMax
		})
		if upTo > 0 {
			c.UpTo = append(c.UpTo, Position{s, upTo})
		}
	}
	return c, count >= trimRunsMax, err
}
