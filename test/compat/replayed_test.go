package compat

import (
	"bytes"
	"encoding/hex"
	"errors"
	"testing"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/shard/store"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// withoutKeys hides the handles that record the keys of bots, which today's version adds at its start (ADR 0060).
type withoutKeys struct{ fsm.Reader }

func (r withoutKeys) Scan(lower, upper []byte, reverse bool, fn func(k, v []byte) (bool, error)) error {
	return r.Reader.Scan(lower, upper, reverse, func(k, v []byte) (bool, error) {
		if k[fsm.GroupBytes] == fsm.AreaHandle && (bytes.Contains(v, []byte("key:")) || bytes.Contains(v, []byte("key-kept:"))) {
			return true, nil
		}
		return fn(k, v)
	})
}

// replayed is the hash that `chatnode check` gives for group 1 of a stopped node, but for those handles.
func replayed(t *testing.T, n *clustertest.Node) string {
	t.Helper()
	dir, err := datadir.OpenStopped(store.LocalDisk(), n.Dir, 1)
	if err != nil {
		t.Fatal(err)
	}
	defer dir.Close()
	state, err := dir.State.Group(1)
	if err != nil {
		t.Fatal(err)
	}
	v, err := state.View()
	if err != nil {
		t.Fatal(err)
	}
	hash, err := fsm.Fingerprint(withoutKeys{v}, 1)
	if err = errors.Join(err, v.Close()); err != nil {
		t.Fatal(err)
	}
	return hex.EncodeToString(hash[:])
}
