package search

import (
	"encoding/binary"
	"errors"
	"slices"
	"time"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// A slot that comes to a group needs nothing special: its heads have a new index, so its conversations are found like new ones.

// forgetMax is how many rows of the index one batch deletes.
const forgetMax = 4096

// errLeft ends the work on a conversation whose slot has left the group: what a view shows of it is no longer all.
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

// forgetLeft erases what the index has of slots that have left a group. It would not hear of texts that are deleted there.
func (x *Index) forgetLeft(g shard.GroupID, s *store.GroupState) error {
	var h *fsm.SlotOwnership
	err := x.look(g, func(v View) (err error) {
		h, err = fsm.ReadHolding(v, uint32(g))
		return err
	})
	if err != nil || h == nil {
		return err
	}
	now := holding{h.Shown(), h.Move}
	if x.kept[g] == now {
		return nil
	}
	var left shard.SlotSet
	for slot := range shard.Slot(shard.Slots) {
		if !now.shown.Has(slot) {
			left.Add(slot)
		}
	}
	// Standings go first: postings that a crash leaves without one are never read.
	for _, area := range [...]byte{fsm.AreaFeed, fsm.AreaConv} {
		for first, last := range left.Runs() {
			if err := erase(s, slotKey(g, area, first), slotKey(g, area, last+1)); err != nil {
				return err
			}
		}
	}
	x.kept[g] = now
	return nil
}

// holding is what a group showed, and in which move: a slot may come and go between two looks.
type holding struct {
	shown shard.SlotSet
	move  uint64
}

// slotKey is the first key of a slot in an area, and for the one behind the last slot that of the next area.
func slotKey(g shard.GroupID, area byte, slot shard.Slot) []byte {
	if slot == shard.Slots {
		return fsm.AppendPrefix(nil, uint32(g), area+1)
	}
	return binary.BigEndian.AppendUint16(fsm.AppendPrefix(nil, uint32(g), area), uint16(slot)<<4)
}

func erase(s *store.GroupState, lower, upper []byte) error {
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
		b.Erase(keys[0], lower, time.Now().UnixMilli())
		index, _ := s.Applied() // the position in the log stays
		if err := b.Commit(index, format); err != nil {
			return err
		}
	}
}
