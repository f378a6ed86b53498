package search_test

import (
	"fmt"
	"sync/atomic"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/service/search"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store/storetest"
)

func numbered(i int) chat.ConvID { return chat.ConvID(fmt.Sprint("c", i)) }

func (r *replica) create(conversations int) {
	r.write(conversations, func(i int) fsm.Command { return fsmtest.Group(numbered(i), "ann", r.id()) })
}

func (r *replica) knows(id chat.ConvID, word string) bool {
	r.t.Helper()
	knows, err := r.index.Knows(group, reads.PlaceOf(id), word)
	if err != nil {
		r.t.Fatal(err)
	}
	return knows
}

func (r *replica) countReads() *atomic.Int64 {
	n := new(atomic.Int64)
	r.index.View = func(shard.GroupID) (search.View, error) {
		v, err := r.state.View()
		return storetest.CountedView{View: v, Reads: n}, err
	}
	return n
}

// TestManyChangesNeedNoScan changes more conversations during a pass than a replica remembers.
func TestManyChangesNeedNoScan(t *testing.T) {
	require.Long(t)
	t.Parallel()
	const changed, step = 7000, 1000
	rowsRead := func(conversations int) int64 {
		r := newReplica(t)
		r.create(conversations)
		r.follow()
		for from := 0; from < changed; from += step {
			r.write(step, func(i int) fsm.Command { return fsmtest.Send(numbered(from+i), "ann", r.id(), "kettle") })
			if err := r.index.Collect(group); err != nil {
				t.Fatal(err)
			}
		}
		n := r.countReads()
		r.follow()
		if !r.knows(numbered(0), "kettle") || !r.knows(numbered(changed-1), "kettle") {
			t.Error("the new messages are not indexed")
		}
		return n.Load()
	}
	if few, many := rowsRead(changed), rowsRead(changed+1000); few != many {
		t.Errorf("%d rows were read without unchanged conversations, and %d with them", few, many)
	}
}

// TestDeletionIsIndexedDuringARebuild also checks that the workers together index every entry exactly once.
func TestDeletionIsIndexedDuringARebuild(t *testing.T) {
	require.Long(t)
	t.Parallel()
	const conversations, long = 6500, 9000
	r := newReplica(t)
	r.create(conversations)
	r.write(conversations, func(i int) fsm.Command { return fsmtest.Send(numbered(i), "ann", r.id(), "kettle") })
	r.write(long, func(int) fsm.Command { return fsmtest.Send(numbered(0), "ann", r.id(), "pot") })
	r.index.Close()
	r.deps.Workers = 4
	r.index = search.Open(r.deps)
	r.index.ShortenSlices()
	step := func() {
		if more, err := r.index.Follow(t.Context(), group); !more || err != nil {
			t.Fatalf("more = %v (%v), want a backlog", more, err)
		}
	}
	step()
	i := 1
	for !r.knows(numbered(i), "kettle") {
		i++
	}
	r.write(1, func(int) fsm.Command {
		return conv.Act{Conv: numbered(i), Sender: "ann", Device: "phone", ClientID: r.id(), Type: chat.Redact, Target: 2}
	})
	step()
	if r.knows(numbered(i), "kettle") {
		t.Error("the deletion waits for the end of the rebuild")
	}
	r.follow()
	if got := r.index.Entries(); got != 2*conversations+long+1 {
		t.Errorf("%d entries were indexed, want %d", got, 2*conversations+long+1)
	}
}

// TestWorkersIndexTogether is small enough for the race detector.
func TestWorkersIndexTogether(t *testing.T) {
	t.Parallel()
	const conversations = 200
	r := newReplica(t)
	r.create(conversations)
	r.write(conversations, func(i int) fsm.Command { return fsmtest.Send(numbered(i), "ann", r.id(), "kettle") })
	r.index.Close()
	r.deps.Workers = 4
	r.index = search.Open(r.deps)
	r.follow()
	for i := range conversations {
		if !r.knows(numbered(i), "kettle") {
			t.Fatalf("conversation %d is not indexed", i)
		}
	}
}
