package rebuild

import (
	"context"
	"slices"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// The data of each Raft group in a source ends at a different point in time. If slots were moving, a slot can therefore
// appear in two groups. A slot can also appear in no group, if the data of its old group ends later than the data of
// its new group. Each slot is restored from the copy that has the slot's latest rows. That copy may be the state of a
// Raft group just before the group handed the slot over.

// Holder identifies the state of an old Raft group at one point in its log.
type Holder struct {
	Group shard.GroupID
	Until uint64 // first log index that is excluded; 0 for the whole log

	Detour backup.Detour `json:",omitzero"` // zero unless the group's backup is damaged
}

// SlotCopy is a set of slots whose rows a [Holder] has.
type SlotCopy struct {
	Holder
	Age   uint64 // see [fsm.SlotOwnership.Age]; 0 if the group never took part in a move
	Slots shard.SlotSet
}

// loadAndSurvey calls [loadGroup] and records the slots that the group owned during the replay.
func loadAndSurvey(ctx context.Context, src Source, state *store.GroupState) (s Survey, err error) {
	var last *fsm.SlotOwnership
	s.Level, err = loadGroup(ctx, src, state, func(index uint64, h *fsm.SlotOwnership) {
		if last != nil && last.Step == fsm.Frozen && h.Step != fsm.Frozen {
			s.Copies = append(s.Copies, SlotCopy{Holder{Group: state.ID(), Until: index}, last.Age(), last.Shown().Minus(h.Shown())})
		}
		last = h
	})
	if err != nil {
		return s, err
	}
	final := SlotCopy{Holder: Holder{Group: state.ID()}, Age: last.Age()}
	s.Moving = last.Moving()
	if last != nil {
		final.Slots = last.Shown()
	} else { // the placement map may be newer than the group's data
		err = withView(state, func(v *store.View) (err error) {
			final.Slots, err = fsm.OccupiedSlots(v, uint32(state.ID()))
			return err
		})
	}
	s.Copies = append(s.Copies, final)
	return s, err
}

// claim identifies the copy from which a slot is restored.
type claim struct {
	Holder
	age   uint64
	found bool // otherwise no group has rows of the slot, and Holder follows the placement map
	empty bool // it is not found, and that holder cannot be loaded
}

// claims has a claim for each slot.
type claims [shard.Slots]claim

// newClaims chooses the latest copy of each slot. surveys starts with Raft group 1.
func newClaims(from *Origin, surveys []Survey) *claims {
	c, mapped := new(claims), from.slots()
	for s, g := range mapped {
		c[s].Group = g
	}
	for _, survey := range surveys {
		for i := range survey.Copies {
			one := &survey.Copies[i]
			for s := range one.Slots.All() {
				// Among groups that never took part in a move, the placement map decides.
				movedOrMapped := one.Age > 0 || one.Group == mapped[s]
				replaces := one.Age >= c[s].age && movedOrMapped
				if !c[s].found || replaces {
					c[s] = claim{Holder: one.Holder, age: one.Age, found: true}
				}
			}
		}
	}
	for s := range c {
		c[s].empty = !c[s].found && surveys[c[s].Group-1].Damage != nil
	}
	return c
}

// table returns the Raft group of each slot, if the slots stay where their latest copies are.
func (c *claims) table() []shard.GroupID {
	table := make([]shard.GroupID, shard.Slots)
	for s := range c {
		table[s] = c[s].Group
	}
	return table
}

func slotsOf(table []shard.GroupID, g shard.GroupID) (slots shard.SlotSet) {
	for s, owner := range table {
		if owner == g {
			slots.Add(shard.Slot(s))
		}
	}
	return slots
}

// intact reports whether an old Raft group has exactly the rows that its successor needs.
func (c *claims) intact(survey *Survey) bool {
	if survey.Moving || survey.Damage != nil || len(survey.Copies) == 0 {
		return false
	}
	final := &survey.Copies[len(survey.Copies)-1]
	for s := range c {
		superseded := final.Slots.Has(shard.Slot(s)) && c[s].age > 0 && c[s].Holder != final.Holder
		needsEarlierState := c[s].Group == final.Group && c[s].Holder != final.Holder
		if superseded || needsEarlierState {
			return false
		}
	}
	return true
}

// pieces returns the copies from which the given slots are restored, ordered by their first slot.
func (c *claims) pieces(from *Origin, slots *shard.SlotSet) (all []SlotCopy) {
	for s := range slots.All() {
		if !from.has(c[s].Group) || c[s].empty {
			continue
		}
		at := slices.IndexFunc(all, func(p SlotCopy) bool { return p.Holder == c[s].Holder })
		if at < 0 {
			at, all = len(all), append(all, SlotCopy{Holder: c[s].Holder})
		}
		all[at].Slots.Add(s)
	}
	return all
}

// until is a [Source] whose logs are cut off before the given index, unless that is 0.
type until struct {
	Source
	index uint64
}

// Tail implements [Source].
func (s until) Tail(ctx context.Context, g shard.GroupID, after uint64, apply func(Entry) error) error {
	return s.Source.Tail(ctx, g, after, func(e Entry) error {
		if s.index != 0 && e.Index >= s.index {
			return nil
		}
		return apply(e)
	})
}
