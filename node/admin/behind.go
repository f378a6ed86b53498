package admin

import (
	"fmt"
	"strings"
	"time"

	"github.com/chatnode/chatnode/shard"
)

// Delays that are too short to mention. Nodes under load, and nodes that have just started or imported data, are briefly late.
const (
	lateScrubAfter  = 10 * time.Minute
	lateIndexAfter  = 30 * time.Minute
	lateBackupAfter = 10 * time.Minute
)

// addLateJobs adds hints about background jobs that are falling behind. A job that endangers the deadline for purging affects the health
// instead.
func (r *ClusterReport) addLateJobs(answers map[shard.NodeID]answer) {
	late := func(ms int64, after time.Duration, format string, args ...any) bool {
		d := time.Duration(ms) * time.Millisecond
		if d > after {
			r.Hints = append(r.Hints, fmt.Sprintf(format, append(args, d.Round(time.Second))...))
		}
		return d > after
	}
	var backup *shard.BackupStatus // from the node with the latest report
	for _, n := range r.Nodes {
		s := answers[n.Node].status
		late(s.ScrubOverdueMS, lateScrubAfter,
			"the scan for corrupt data on node %s has exceeded storage.scrub_every by %v: check the node's log and disk, or raise the setting", n.Node)
		if len(s.LateJobs) > 0 {
			r.Hints = append(r.Hints, fmt.Sprintf("node %s gives background work (%s) priority over messages in order to meet a deadline: "+
				"if messages are slow, add CPU cores or raise storage.erase_within", n.Node, strings.Join(s.LateJobs, ", ")))
		}
		if !s.IndexAtRisk {
			late(s.IndexBehindMS, lateIndexAfter,
				"the search index of node %s has been behind for %v, which slows searches: unless it is being rebuilt, add CPU cores or nodes", n.Node)
		}
		if s.Backup != nil && (backup == nil || s.Backup.SilentMS < backup.SilentMS) {
			backup = s.Backup
		}
	}
	if backup == nil || late(backup.SilentMS, lateBackupAfter, "the continuous backup has not reported for %v: restart chatnode backup --follow") {
		return
	}
	late(backup.OverdueMS, lateBackupAfter, "the continuous backup is %v behind: read the output of chatnode backup --follow, and check its destination")
	late(backup.FullOverdueMS, lateBackupAfter, "the full backup has exceeded --full-every by %v: read the output of chatnode backup --follow; "+
		"if it reports no error, raise --rate or --full-every, or run it on a larger machine")
}
