package admin

import (
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/shard"
)

func TestLateJobs(t *testing.T) {
	minute, hour := time.Minute.Milliseconds(), time.Hour.Milliseconds()
	backup := func(s shard.BackupStatus) shard.NodeStatus { return shard.NodeStatus{Backup: &s} }
	for name, tt := range map[string]struct {
		a, b shard.NodeStatus
		want string
	}{
		"a new cluster":   {},
		"briefly late":    {a: shard.NodeStatus{ScrubOverdueMS: minute, IndexBehindMS: minute}, b: backup(shard.BackupStatus{SilentMS: minute, OverdueMS: minute})},
		"a missed report": {a: backup(shard.BackupStatus{SilentMS: hour}), b: backup(shard.BackupStatus{})},
		"scrub":           {b: shard.NodeStatus{ScrubOverdueMS: hour}, want: "on node b has exceeded storage.scrub_every by 1h0m0s"},
		"index":           {a: shard.NodeStatus{IndexBehindMS: hour}, want: "index of node a has been behind for 1h0m0s"},
		"deadline":        {a: shard.NodeStatus{LateJobs: []string{"index", "purge"}}, want: "node a gives background work (index, purge) priority"},
		"silent backup":   {a: backup(shard.BackupStatus{SilentMS: hour, OverdueMS: hour}), want: "has not reported for 1h0m0s"},
		"late increment":  {a: backup(shard.BackupStatus{OverdueMS: hour}), b: backup(shard.BackupStatus{OverdueMS: hour}), want: "is 1h0m0s behind"},
		"late full":       {a: backup(shard.BackupStatus{FullOverdueMS: hour}), want: "exceeded --full-every by 1h0m0s"},
	} {
		r := ClusterReport{Nodes: []NodeReport{{Node: "a"}, {Node: "b"}}}
		r.addLateJobs(map[shard.NodeID]answer{"a": {status: tt.a}, "b": {status: tt.b}})
		if len(r.Hints) != min(len(tt.want), 1) || !strings.Contains(strings.Join(r.Hints, ""), tt.want) {
			t.Errorf("%s: the hints are %q, want %q", name, r.Hints, tt.want)
		}
	}
}
