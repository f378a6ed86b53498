package compat

import (
	"encoding/binary"
	"path/filepath"
	"slices"
	"testing"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// rowKind is the area and the kind of a [fsm.RowKind].
type rowKind [2]byte

// unrecordedKinds are the kinds of rows that only the Raft logs in test/frozen write.
var unrecordedKinds = []rowKind{
	{fsm.AreaConv, 0x32}, // needs a wrong clock
	{fsm.AreaGroup, 'G'}, // exists only between two jobs
}

// TestStoredRowKinds checks that the test data of a release has each kind of row that its feature level added.
func TestStoredRowKinds(t *testing.T) {
	t.Parallel()
	eachLevel5Release(t, func(t *testing.T, old release) {
		t.Helper()
		dir, want := unpackFeatures(t, old)
		stopped, err := datadir.OpenStopped(store.LocalDisk(), filepath.Join(dir, "data"), 1)
		noError(t, err)
		defer stopped.Close()
		found := map[rowKind]bool{}
		for id := range want.Directory.Hashes {
			addRowKinds(t, stopped, id, found)
		}
		for _, k := range fsm.RowKinds {
			if kind := (rowKind{k.Area, k.Kind}); k.Level == old.level && !found[kind] && !slices.Contains(unrecordedKinds, kind) {
				t.Errorf("features.tgz has no row of area %#02x and kind %#02x", k.Area, k.Kind)
			}
		}
	})
}

// addRowKinds adds the kinds of a Raft group's rows to found. Every row also counts as the kind 0 of its area.
func addRowKinds(t *testing.T, stopped *datadir.Stopped, id shard.GroupID, found map[rowKind]bool) {
	t.Helper()
	state, err := stopped.State.Group(id)
	noError(t, err)
	view, err := state.View()
	noError(t, err)
	defer view.Close()
	lower, upper := binary.BigEndian.AppendUint32(nil, uint32(id)), binary.BigEndian.AppendUint32(nil, uint32(id)+1)
	noError(t, view.Scan(lower, upper, false, func(key, _ []byte) (bool, error) {
		area := key[fsm.GroupBytes]
		found[rowKind{area, 0}] = true
		switch area {
		case fsm.AreaConv, fsm.AreaUser:
			found[rowKind{area, key[rows.PrefixBytes]}] = true
		case fsm.AreaGroup, fsm.AreaMeta, fsm.AreaRoster:
			found[rowKind{area, key[fsm.GroupBytes+1]}] = true
		case fsm.AreaUserGroup:
			found[rowKind{area, key[rows.PrefixBytes]}] = true
		}
		return true, nil
	}))
}
