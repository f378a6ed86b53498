package rebuild

import (
	"context"
	"errors"
	"slices"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// The data of each Raft group in a source ends at a different point in time. If slots were moving, a slot can therefore
// appear in two groups. A slot can also appear in no group, if the data of its old group ends later than the data of
// its new group. Each slot is restored from the copy that has the slot's latest rows. That copy may be the state of a
// Raft group just before the group handed the slot over.

// errMoved aborts the attempt to restore each old Raft group into the new group with the same number. It means that
// slots (hash ranges of IDs) were moved between the old groups. The rows must then be redistributed, because a new
// cluster spreads the slots evenly over its Raft groups.
var errMoved = errors.New("slots have moved")

// holder identifies the state of a Raft group at one point in its log.
type holder struct {
	group shard.GroupID
	until uint64 // first log index that is excluded; 0 for the whole log
}

// claim identifies one copy of a slot's rows.
type claim struct {
	holder
	age uint64 // see [fsm.SlotOwnership.Age]; 0 if the group never took part in a move
}

// claims records which old Raft group has the most recent rows of each slot (hash range of IDs).
type claims [shard.Slots]claim

// add records that `by`, the state of a Raft group at one point in its log, has a copy of the given slots, unless a
// more recent copy is known.
func (c *claims) add(by holder, h *fsm.SlotOwnership, slots shard.SlotSet) {
	for s := range slots.All() {
		if h.Age() >= c[s].age {
			c[s] = claim{by, h.Age()}
		}
	}
}

// takes reports whether slot s is restored from `from`, the state of a Raft group at one point in its log. A Raft group
// that never took part in a slot move contains only its own slots, so that group's rows are always used.
func (c *claims) takes(from holder, s shard.Slot) bool { return c[s].holder == from || c[s].age == 0 }

// released returns the earlier states of Raft groups from which slots (hash ranges of IDs) must be restored. Each is
// the state just before a group handed slots over to another group.
func (c *claims) released() (all []holder) {
	for _, one := range c {
		if one.until != 0 && !slices.Contains(all, one.holder) {
			all = append(all, one.holder)
		}
	}
	return all
}

// load calls [loadGroup] and records the slots that the group owned during the replay.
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

// until is a [Source] whose logs are cut off before the given index.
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
