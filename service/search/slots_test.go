package search_test

import (
	"fmt"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/move"
	"github.com/chatnode/chatnode/shard"
)

// TestSlotThatHasLeft: the index keeps a frozen slot, which may thaw, and forgets a released one and no other.
func TestSlotThatHasLeft(t *testing.T) {
	r := newReplica(t)
	r.log.Machine = fsm.New(group, conv.New(), move.New())
	do := func(c fsm.Command) { r.write(1, func(int) fsm.Command { return c }) }
	do(fsm.RaiseLevel{To: fsm.Level3})
	for _, id := range []chat.ConvID{"tea", "cake"} {
		do(fsmtest.Group(id, "ann", r.id()))
		r.write(140, func(i int) fsm.Command { return fsmtest.Send(id, "ann", r.id(), fmt.Sprint("kettle", i)) })
	}
	check := func(id chat.ConvID, want bool) {
		t.Helper()
		r.follow()
		if rows, err := r.index.Rows(group, reads.PlaceOf(id)); rows > 0 != want || err != nil {
			t.Errorf("the index has %d rows of %s, %v; want some: %v", rows, id, err, want)
		}
	}
	slots := shard.SlotSetOf(shard.SlotOf("tea"))
	do(move.Begin{Move: 2, Step: fsm.Sending, Slots: slots, Held: shard.SlotSetOf(shard.SlotOf("cake")).Union(slots)})
	do(move.Advance{Move: 2, From: fsm.Sending, To: fsm.Frozen})
	check("tea", true)
	do(move.Advance{Move: 2, From: fsm.Frozen, To: fsm.Released})
	check("tea", false)
	check("cake", true)
}
