package router

import (
	"testing"

	"github.com/chatnode/chatnode/shard"
)

// Live conversation lists subscribe at the leaders that they were told of, and a leader may not change again for months.
func TestWatcherLearnsLeadersThatWereKnownBefore(t *testing.T) {
	t.Parallel()
	_, r := newScript(t, Metrics{}, "b", "c")
	r.LeaderChanged(1, "b")
	var heard shard.NodeID
	r.WatchGroups(func(g shard.GroupID, node shard.NodeID) {
		if g == 1 {
			heard = node
		}
	}, func() {})()
	if heard != "b" {
		t.Errorf("the watcher heard of the leader %q, want b", heard)
	}
}
