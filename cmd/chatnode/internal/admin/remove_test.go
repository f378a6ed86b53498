package admin

import (
	"fmt"
	"testing"

	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/shard"
)

// TestRemovalAsksOnlyIfVotersAreLost removes n1 from clusters of several sizes, whose last nodes may already be leaving.
func TestRemovalAsksOnlyIfVotersAreLost(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		active, leaving, replicas int
		asks                      bool
	}{{3, 0, 3, true}, {4, 0, 3, false}, {3, 1, 3, true}, {4, 0, 4, false}, {5, 0, 5, true}, {2, 0, 2, false}, {3, 0, 1, false}, {0, 3, 3, false}} {
		report := admin.ClusterReport{Groups: []admin.GroupReport{{Replicas: make([]admin.ReplicaReport, tt.replicas)}}}
		for i := range tt.active + tt.leaving {
			state := "active"
			if i >= tt.active {
				state = "leaving"
			}
			report.Nodes = append(report.Nodes, admin.NodeReport{Node: shard.NodeID(fmt.Sprint("n", i+1)), State: state})
		}
		if err := checkReplicasFit(&report, "n1"); (err != nil) != tt.asks {
			t.Errorf("%+v: %v", tt, err)
		}
	}
}
