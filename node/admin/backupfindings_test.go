package admin

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/service/backup/tail"
	"github.com/chatnode/chatnode/shard"
)

// Backups and restore tests report to node a, while node b is down and remembers only the first report.
func TestStatusFollowsFindingsAboutBackups(t *testing.T) {
	const day = 24 * time.Hour
	now := time.Now()
	var a, b []shard.BackupDestination
	for i, step := range []struct {
		after  time.Duration
		report *tail.Findings
		want   string
	}{
		{0, &tail.Findings{Damaged: new(2), TestFailed: new(false)}, "has 2 DAMAGED objects"},
		{time.Hour, &tail.Findings{Destination: "another"}, "has 2 DAMAGED objects"},
		{time.Hour, &tail.Findings{Damaged: new(0)}, "has 2 DAMAGED objects"},
		{day, &tail.Findings{Damaged: new(0), Repaired: 2}, "has repaired"},
		{day, &tail.Findings{}, "has repaired"},
		{day, &tail.Findings{}, ""},
		{day, &tail.Findings{TestFailed: new(true)}, "failed its last restore test"},
		{day, &tail.Findings{}, "failed its last restore test"},
		{day, &tail.Findings{Forked: new(true), TestFailed: new(false)}, "two histories"},
		{day, &tail.Findings{Damaged: new(0)}, "two histories"},
		{7 * day, nil, "two histories"},
		{2 * day, nil, ""},
		{day, &tail.Findings{Damaged: new(3), Forked: new(false), TestFailed: new(false)}, "has 3 DAMAGED objects"},
		{day, &tail.Findings{Forked: new(false)}, "has 3 DAMAGED objects"},
		{8 * day, &tail.Findings{Damaged: new(0)}, ""},
	} {
		now = now.Add(step.after)
		if step.report != nil {
			a = withFindings(a, step.report, now)
		}
		if i == 0 {
			b = a
		}
		var r ClusterReport
		r.addBackupFindings(map[shard.NodeID]answer{
			"a": {status: shard.NodeStatus{BackupDestinations: currentFindings(a, now)}},
			"b": {status: shard.NodeStatus{BackupDestinations: currentFindings(b, now)}},
		})
		if len(r.Hints) != min(len(step.want), 1) || !strings.Contains(strings.Join(r.Hints, ""), step.want) {
			t.Errorf("step %d: the hints are %q, want %q", i, r.Hints, step.want)
		}
	}
	for i := range 2 * archivesMax {
		a = withFindings(a, &tail.Findings{Destination: fmt.Sprint(i)}, now)
	}
	if len(a) != archivesMax {
		t.Errorf("a node remembers %d destinations", len(a))
	}
}
