package rebuild

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// TestFirstNodeOfSavedPlan saves a plan, in which package datadir must find the first node without knowing the type.
func TestFirstNodeOfSavedPlan(t *testing.T) {
	t.Parallel()
	dir, err := store.OpenDir(store.LocalDisk(), t.TempDir())
	check(t, err)
	defer dir.Close()
	text, err := json.Marshal(&Plan{Nodes: []shard.Node{{ID: "n1"}, {ID: "n2"}}})
	check(t, err)
	for node, want := range map[shard.NodeID]bool{"n1": true, "n2": false} {
		record := datadir.Restoring{Node: node, Plan: text}
		if got := record.Uncommitted(dir); got != want {
			t.Errorf("Uncommitted = %v on %s, want %v", got, node, want)
		}
	}
}

// TestNodeThatWasNotCanceled lets a node fail with errors of any form. The result must not say that it returns.
func TestNodeThatWasNotCanceled(t *testing.T) {
	t.Parallel()
	for _, err := range []error{errors.New("advice: broken"), errors.New("broken")} {
		k := &canceler{peers: []*sighting{{remote: &remote{addr: "a:1"}, standing: &Standing{HasData: true}, err: err}}}
		if got := k.result().Nodes[0].Error; !strings.HasSuffix(got, "broken") {
			t.Errorf("the error %q is reported as %q", err, got)
		}
	}
}
