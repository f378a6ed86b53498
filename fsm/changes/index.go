package changes

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/internal/sabotage"
	"github.com/chatnode/chatnode/shard"
)

// Sink is an [fsm.Sink] that also wants to know when the change index changes. It is called before a view shows the change, with the
// index of the Raft log entry, and must not block.
type Sink interface {
	// ChangesAppended reports the new ends of slots, in order. It must not retain the slice.
	ChangesAppended(index uint64, ends []Position)
	// ChangesReset reports that slots were enabled, disabled or moved.
	ChangesReset(index uint64)
}

// Index writes the change index of one Raft group. It is a component of the conversation state machine. The zero value is ready for use.
type Index struct {
	enabled map[shard.Slot]*openSlot // nil until it has been loaded

	// The runs of the current batch, and their ends. They are written only at points that the Raft log determines, because the boundaries
	// between runs must be the same on all replicas (X4).
	runs     []run
	ends     []Position
	key, val []byte
}

// openSlot is the cached state of an enabled slot.
type openSlot struct {
	end Offset
	run int // 1 + the position of the slot's last run in Index.runs, or 0 if it has none there
}

// Add gives the next offset to a new entry, if its slot is enabled.
func (x *Index) Add(tx *fsm.Tx, s shard.Slot, conv chat.ConvID, seq chat.Seq) error {
	if tx.Level < fsm.Level4 {
		return nil
	}
	if x.enabled == nil {
		if err := x.load(tx); err != nil {
			return err
		}
	}
	slot := x.enabled[s]
	if slot == nil {
		return nil
	}
	if slot.run == 0 || x.runs[slot.run-1].Conv != conv {
		x.runs, x.ends = append(x.runs, run{Conv: conv, First: seq, TimeMS: tx.TimeMS}), append(x.ends, Position{Slot: s})
		slot.run = len(x.runs)
	} else if sabotage.ChangeSkip() {
		return nil
	}
	slot.end++
	x.runs[slot.run-1].Count++
	x.ends[slot.run-1].Offset = slot.end
	return nil
}

// load reads the ends of all enabled slots at once. A scan that follows a write has to sort the rows in memory again, so reading each end
// at its first use would take seconds of CPU time under load.
func (x *Index) load(tx *fsm.Tx) error {
	states, err := readStates(tx.W, tx.Group)
	if err != nil {
		return err
	}
	enabled := make(map[shard.Slot]*openSlot)
	for s, state := range states {
		if !state.Enabled {
			continue
		}
		end, err := readEnd(tx.W, tx.Group, s, state)
		if err != nil {
			return err
		}
		enabled[s] = &openSlot{end: end}
	}
	x.enabled = enabled
	return nil
}

// Flush writes the runs that have been added. Call it at the end of each batch.
func (x *Index) Flush(tx *fsm.Tx) error {
	if len(x.runs) == 0 {
		return nil
	}
	for i, end := range x.ends {
		x.enabled[end.Slot].run = 0
		c := flat.Writer(x.val[:0])
		x.runs[i].walk(c)
		x.key = runKey(x.key[:0], tx.Group, end.Slot, end.Offset)
		x.val = fsm.AppendChecksum(x.key, c.Bytes())
		if err := tx.W.Set(x.key, x.val); err != nil {
			return err
		}
	}
	if sink, ok := tx.Sink.(Sink); ok {
		sink.ChangesAppended(tx.Index, x.ends)
	}
	x.runs, x.ends = x.runs[:0], x.ends[:0]
	return nil
}

// Invalidate discards the cached state of all slots. Call it after [Index.Flush] when slots have moved.
func (x *Index) Invalidate(tx *fsm.Tx) {
	x.enabled = nil
	if sink, ok := tx.Sink.(Sink); ok {
		sink.ChangesReset(tx.Index)
	}
}

func writeState(tx *fsm.Tx, s shard.Slot, state slotState) error {
	key := stateKey(tx.Group, s)
	return tx.W.Set(key, fsm.AppendChecksum(key, flat.Encode(nil, state.walk)))
}
