package search_test

import (
	"sync/atomic"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/service/search"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// reopened is the view of a replica that does not remember which conversations were written first.
type reopened struct{ *store.View }

func (v reopened) ActiveSince(after uint64) ([][16]byte, bool) {
	if after == 0 {
		return nil, false
	}
	return v.View.ActiveSince(after)
}

func (v reopened) WrittenSince(after uint64) ([][16]byte, bool) {
	if after == 0 {
		return nil, false
	}
	return v.View.WrittenSince(after)
}

// The disk comes close to its reserve while the index is being built, and the node restarts. The backlog waits, but deletions do not.
func TestBacklogWaitsForDiskSpace(t *testing.T) {
	t.Parallel()
	const conversations, reserveBytes = 600, 512 << 20
	r := newReplica(t)
	r.create(conversations)
	r.write(conversations, func(i int) fsm.Command { return fsmtest.Send(numbered(i), "ann", r.id(), "kettle") })
	var free atomic.Uint64
	free.Store(2 * reserveBytes)
	var err error
	r.deps.Reserve, err = store.NewReserve(store.ReserveConfig{BytesMin: reserveBytes, Free: func(string) (uint64, error) { return free.Load(), nil }})
	if err != nil {
		t.Fatal(err)
	}
	r.deps.View = func(shard.GroupID) (search.View, error) {
		v, err := r.state.View()
		return reopened{v}, err
	}
	restart := func() {
		r.index.Close()
		r.index = search.Open(r.deps)
		r.index.ShortenSlices()
	}
	indexedAfter := func(passes int) (indexed []int) {
		for range passes {
			if more, err := r.index.Follow(t.Context(), group); !more || err != nil {
				t.Fatalf("more = %v (%v), want a backlog", more, err)
			}
		}
		for i := range conversations {
			if r.knows(numbered(i), "kettle") {
				indexed = append(indexed, i)
			}
		}
		return indexed
	}
	restart()
	first := indexedAfter(1)
	free.Store(reserveBytes + 1<<20)
	if got := indexedAfter(5); len(got) != len(first) {
		t.Errorf("the index has grown from %d to %d conversations", len(first), len(got))
	}

	r.write(1, func(int) fsm.Command {
		return conv.Act{Conv: numbered(first[0]), Sender: "ann", Device: "phone", ClientID: r.id(), Type: chat.Redact, Target: 2}
	})
	restart()
	if got := indexedAfter(5); len(got) != len(first)-1 || !r.index.KnowsDeletions(group) {
		t.Errorf("after a deletion and a restart, %d conversations are indexed, want %d", len(got), len(first)-1)
	}

	free.Store(2 * reserveBytes)
	r.follow()
	for i := range conversations {
		if r.knows(numbered(i), "kettle") == (i == first[0]) {
			t.Fatalf("the index is wrong about conversation %d", i)
		}
	}

	free.Store(reserveBytes + 1<<20)
	r.index.Groups = func() (local, others []shard.GroupID) { return []shard.GroupID{group}, nil }
	r.index.Rebuild()
	for range 10 {
		r.index.Pass(t.Context())
	}
	if r.knows(numbered(first[1]), "kettle") || r.index.IgnoresDamage() {
		t.Error("a rebuild must wait for space, and must not ignore damage meanwhile")
	}
}
