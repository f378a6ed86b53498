package search

import (
	"encoding/binary"
	"errors"
	"slices"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// The indexer needs no special handling for a slot that moves into a Raft group. The move gives the latest-state (head) row of each
// conversation in the slot a new Raft log index, so the indexer finds those conversations as if they were new.

// forgetMax is the maximum number of index rows that one batch deletes.
const forgetMax = 4096

// errLeft stops the indexing of a conversation whose slot has left the Raft group, because the group's view of that conversation is no
// longer complete.
var errLeft = errors.New("the slot has moved to another Raft group")

func checkShown(v View, g shard.GroupID, p reads.Place) error {
	h, err := fsm.ReadHolding(v, uint32(g))
	if err == nil && !h.Shows(slotAt(p[:])) {
		err = errLeft
	}
	return err
}

func unlessLeft(err error) error {
	if errors.Is(err, errLeft) {
		return nil
	}
	return err
}

func slotAt(place []byte) shard.Slot { return shard.Slot(binary.BigEndian.Uint16(place) >> 4) }

// forgetLeft purges the index rows of slots that have left a Raft group, because this index would not learn of later message
// deletions in them.
func (f *following) forgetLeft() error {
	g := f.group
	var h *fsm.SlotOwnership
	err := f.look(g, func(v View) (err error) {
		h, err = fsm.ReadHolding(v, uint32(g))
		return err
	})
	if err != nil || h == nil {
		return err
	}
	now := holding{h.Shown(), h.Move}
	if f.kept == now {
		return nil
	}
	var left shard.SlotSet
	for slot := range shard.Slot(shard.Slots) {
		if !now.shown.Has(slot) {
			left.Add(slot)
		}
	}
	// Delete the rows that record indexing progress first. If a crash then leaves some index data behind, that data is never read.
	for _, area := range [...]byte{fsm.AreaFeed, fsm.AreaConv} {
		for first, last := range left.Runs() {
			if err := f.erase(f.state, slotKey(g, area, first), slotKey(g, area, last+1)); err != nil {
				return err
			}
		}
	}
	f.kept = now
	return nil
}

// holding records which slots (hash ranges of IDs) a Raft group serves, and the ID of the group's slot move. The move ID reveals a slot
// that moved into the group and out again between two indexing passes.
type holding struct {
	shown shard.SlotSet
	move  uint64
}

// slotKey returns the first storage key of a slot within an area, which is the key range for one kind of row. If `slot` is [shard.Slots],
// one past the last slot, it returns the first key of the next area.
func slotKey(g shard.GroupID, area byte, slot shard.Slot) []byte {
	if slot == shard.Slots {
		return fsm.AppendPrefix(nil, uint32(g), area+1)
	}
	return binary.BigEndian.AppendUint16(fsm.AppendPrefix(nil, uint32(g), area), uint16(slot)<<4)
}

func (x *Index) erase(s *store.GroupState, lower, upper []byte) error {
	for {
		b := s.Begin()
		var keys [][]byte
		err := b.Scan(lower, upper, false, func(key, _ []byte) (bool, error) {
			keys = append(keys, slices.Clone(key))
			return len(keys) < forgetMax, nil
		})
		for i := 0; i < len(keys) && err == nil; i++ {
			err = b.Delete(keys[i])
		}
		if err != nil || len(keys) == 0 {
			b.Close()
			return err
		}
		lower = keys[len(keys)-1]
		b.Erase(keys[0], lower, x.Clock.Now().UnixMilli())
		index, _ := s.Applied() // keep the stored log index unchanged
		if err := b.Commit(index, format); err != nil {
			return err
		}
	}
}
