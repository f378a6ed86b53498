package rebuild

import (
	"context"
	"errors"
	"slices"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// The groups of a source end at different moments. Where slots have moved, two of them may show a slot, or none: the one that
// gave it away ends later than the one that got it. So each slot is taken from the copy that has its newest rows, which may be
// a group as it was just before it released the slot.

// errMoved ends the loading of groups into their places: slots have moved, and a new cluster has them spread evenly.
var errMoved = errors.New("slots have moved")

// holder is a group at a moment.
type holder struct {
	group shard.GroupID
	until uint64 // the first index of its log that is left out; 0 for none
}

// claim is a copy of a slot.
type claim struct {
	holder
	age uint64 // as [fsm.SlotOwnership.Age]; 0 for the copy in a group that never took part in a move
}

// claims has the newest copy of each slot.
type claims [shard.Slots]claim

// add notes the copies that a holder has of some slots.
func (c *claims) add(by holder, h *fsm.SlotOwnership, slots shard.SlotSet) {
	for s := range slots.All() {
		if h.Age() >= c[s].age {
			c[s] = claim{by, h.Age()}
		}
	}
}

// takes reports whether a slot is taken from a holder. A group that never took part in a move has rows of its own slots only.
func (c *claims) takes(from holder, s shard.Slot) bool { return c[s].holder == from || c[s].age == 0 }

// released returns the holders that are earlier than the end of their groups.
func (c *claims) released() (all []holder) {
	for _, one := range c {
		if one.until != 0 && !slices.Contains(all, one.holder) {
			all = append(all, one.holder)
		}
	}
	return all
}

// load is [loadGroup], and notes which slots the group has had.
func (c *claims) load(ctx context.Context, src Source, state *store.GroupState) (fsm.Level, error) {
	var last *fsm.SlotOwnership
	level, err := loadGroup(ctx, src, state, func(index uint64, h *fsm.SlotOwnership) error {
		if last != nil && last.Step == fsm.Frozen && h.Step != fsm.Frozen {
			c.add(holder{state.ID(), index}, last, last.Shown().Minus(h.Shown()))
		}
		last = h
		return nil
	})
	if last != nil {
		c.add(holder{group: state.ID()}, last, last.Shown())
	}
	return level, err
}

// until is a source whose logs end before an index.
type until struct {
	Source
	index uint64
}

// Tail implements [Source].
func (s until) Tail(ctx context.Context, g shard.GroupID, after uint64, apply func(Entry) error) error {
	return s.Source.Tail(ctx, g, after, func(e Entry) error {
		if e.Index >= s.index {
			return nil
		}
		return apply(e)
	})
}
