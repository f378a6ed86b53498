package store_test

import (
	"os"
	"slices"
	"testing"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard/store"
)

func TestCopyFromLinksTables(t *testing.T) {
	t.Parallel()
	h := aged(t, 1)
	h.erase(7, 7)
	h.ok(h.g.Barrier())
	store.AwaitMerges(h.s)
	all, linkable, err := h.g.TableBytes()
	h.ok(err)
	r := h.replica()
	store.HoldMerges(r.s) // a compaction would replace the linked tables
	in, err := r.g.NewInstall()
	h.ok(err)
	h.ok(in.CopyFrom(t.Context(), h.g))
	_, written := in.Progress()
	h.ok(in.Commit())
	h.sameRows(r)
	if got, want := r.g.Erasures(), h.g.Erasures(); got != want {
		t.Errorf("the copy has the pending purges %+v, want %+v", got, want)
	}
	if linkable == 0 || written != all-linkable {
		t.Errorf("%d of %d bytes were written, and %d are said to be linkable", written, all, linkable)
	}
	shared := slices.ContainsFunc(r.files("*.sst"), func(name string) bool {
		copied, _ := os.Stat(name)
		return slices.ContainsFunc(h.files("*.sst"), func(name string) bool {
			original, _ := os.Stat(name)
			return os.SameFile(original, copied)
		})
	})
	if !shared {
		t.Error("the stores share no table file")
	}
}

func TestCopyFromFallsBackToRows(t *testing.T) {
	t.Parallel()
	o := quickOptions()
	o.CopyRows = true
	h := newPurgeModel(t, o)
	h.write(0, 50, 1)
	r := h.replica()
	in, err := r.g.NewInstall()
	h.ok(err)
	h.ok(in.CopyFrom(t.Context(), h.g))
	h.ok(in.Commit())
	h.sameRows(r)
	if _, linkable, err := h.g.TableBytes(); linkable != 0 || err != nil {
		t.Errorf("%d bytes are said to be linkable, %v", linkable, err)
	}
}

func TestDeletedHoldingIsForgotten(t *testing.T) {
	t.Parallel()
	g, key := group(t, openState(t, t.TempDir(), store.StateOptions{}), 1), fsm.HoldingKey(1)
	b := g.Begin()
	must(t, b.Set(key, fsm.AppendChecksum(key, fsm.Write(nil, fsm.SlotOwnership{Move: 1, Step: fsm.Cleaned}))))
	must(t, b.Commit(1, 1))
	b = g.Begin()
	must(t, b.Delete(key))
	must(t, b.Commit(1, 1))
	if h := g.Holding(); h != nil {
		t.Errorf("the group still has the ownership %+v", h)
	}
}
