package store_test

import (
	"encoding/binary"
	"math/rand/v2"
	"testing"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard/store"
)

// TestActiveSince compares the reported conversations with a model, across overflows, a slot move and a replacement of the rows.
func TestActiveSince(t *testing.T) {
	t.Parallel()
	g := group(t, openState(t, t.TempDir(), store.StateOptions{}), 1)
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	changed := map[[16]byte]uint64{}
	known := func(after uint64) bool {
		t.Helper()
		v, err := g.View()
		check(err)
		defer v.Close()
		places, ok := v.ActiveSince(after)
		missing := 0
		for _, index := range changed {
			if index > after {
				missing++
			}
		}
		for _, p := range places {
			missing--
			if changed[p] <= after {
				t.Fatalf("%x has not changed after index %d", p, after)
			}
		}
		if ok && missing != 0 {
			t.Fatalf("%d changes between the indexes %d and %d are missing", missing, after, v.Index())
		}
		return ok
	}
	random := rand.New(rand.NewPCG(1, 2))
	const last = 16
	for index := uint64(1); index <= last; index++ {
		b := g.Begin()
		for i := range 700 {
			var p [16]byte
			binary.BigEndian.PutUint64(p[:], random.Uint64N(20_000))
			changed[p] = index
			key := append(fsm.AppendPrefix(nil, 1, []byte{fsm.AreaFeed, fsm.AreaFile}[i%2]), p[:]...)
			check(b.Set(append(key, 1), nil))
		}
		check(b.Commit(index, 1))
		for after := range index + 1 {
			if !known(after) && index-after < 4 {
				t.Errorf("at index %d, the changes after %d are already forgotten", index, after)
			}
		}
	}
	if known(0) {
		t.Error("all changes are remembered, want a limit")
	}
	b, key := g.Begin(), fsm.HoldingKey(1)
	check(b.Set(key, fsm.AppendChecksum(key, fsm.Write(nil, fsm.SlotOwnership{Move: 1, Step: fsm.Cleaned}))))
	check(b.Commit(last+1, 1))
	if known(last) || !known(last+1) {
		t.Error("a slot move must require exactly one scan")
	}
	check(g.Drop())
	if known(last + 1) {
		t.Error("replacing the rows does not require a scan")
	}
}
