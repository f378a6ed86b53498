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
	"github.com/chatnode/chatnode/internal/testkit/require"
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

func TestSlotMoveHidesNoDeletionDuringARebuild(t *testing.T) {
	const conversations = 6500
	require.Long(t)
	t.Parallel()
	r := newReplica(t)
	r.log.Machine = fsm.New(group, conv.New(), move.New())
	do := func(c fsm.Command) { r.write(1, func(int) fsm.Command { return c }) }
	do(fsm.RaiseLevel{To: fsm.Level3})
	r.create(conversations)
	writeToAll := func() {
		r.write(conversations, func(i int) fsm.Command { return fsmtest.Send(numbered(i), "ann", r.id(), "kettle") })
	}
	step := func(wantKnown bool) {
		t.Helper()
		if more, err := r.index.Follow(t.Context(), group); !more || err != nil || r.index.KnowsDeletions(group) != wantKnown {
			t.Fatalf("more = %v (%v), want a backlog whose deletions are known: %v", more, err, wantKnown)
		}
	}
	writeToAll()
	r.index.ShortenSlices()
	step(true)
	i := 0
	for !r.knows(numbered(i), "kettle") {
		i++
	}
	var all shard.SlotSet
	for slot := range shard.Slot(shard.Slots) {
		all.Add(slot)
	}
	do(conv.Act{Conv: numbered(i), Sender: "ann", Device: "phone", ClientID: r.id(), Type: chat.Redact, Target: 2})
	do(move.Begin{Move: 2, Step: fsm.Sending, Slots: shard.SlotSetOf(shard.Slots - 1), Held: all})
	step(true)
	if r.knows(numbered(i), "kettle") {
		t.Error("the deletion waits for the end of the rebuild")
	}
	writeToAll() // more changes than the replica remembers
	step(false)
}
