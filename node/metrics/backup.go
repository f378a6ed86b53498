package metrics

import (
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/shard"
)

// RegisterBackups registers the metrics for the backup progress reported to this node.
func (m Registry) RegisterBackups(archives *admin.Archives) {
	seconds := func(t time.Time) float64 {
		if t.IsZero() {
			return 0
		}
		return float64(t.UnixMilli()) / 1000
	}
	m.Gauge("chatnode_backup_last_success_timestamp_seconds",
		"Unix time up to which all acknowledged writes have been backed up. The value is 0 if this node knows of no backup, so use the maximum over all nodes.",
		func() float64 { return seconds(archives.Backups().Saved) })
	m.Gauge("chatnode_backup_last_full_timestamp_seconds",
		"Unix time at which the last successful full backup started. The value is 0 if this node knows of no full backup, so use the maximum over all nodes.",
		func() float64 { return seconds(archives.Backups().Full) })
	m.registerBackupFindings(archives)
	m.MustRegister(archivedIndexes{archives, prometheus.NewDesc(
		"chatnode_backup_archived_index", "Index of the last Raft log entry that a running continuous backup has stored, per Raft group.", []string{"group"}, nil)})
}

// registerBackupFindings registers the metrics for what verifications have found, over all backup destinations.
func (m Registry) registerBackupFindings(archives *admin.Archives) {
	count := func(matches func(shard.BackupDestination) bool) func() float64 {
		return func() (n float64) {
			for _, d := range archives.Destinations() {
				if matches(d) {
					n++
				}
			}
			return n
		}
	}
	m.Gauge("chatnode_backup_repaired_destinations", "Backup destinations in which a backup has replaced a damaged object in the last 26 hours.",
		count(func(d shard.BackupDestination) bool { return !d.Repaired.IsZero() }))
	m.Gauge("chatnode_backup_forked_destinations", "Backup destinations that have backups of two histories of the cluster, such as those of a clone.",
		count(func(d shard.BackupDestination) bool { return d.Forked }))
	m.Gauge("chatnode_backup_failed_tests", "Backup destinations whose latest chatnode backup verify --report failed for another reason than damage or a fork.",
		count(func(d shard.BackupDestination) bool { return !d.TestFailed.IsZero() }))
	m.Gauge("chatnode_backup_damaged_objects", "Missing, corrupt or archived objects that backups need, and that have not been repaired.", func() (n float64) {
		for _, d := range archives.Destinations() {
			n += float64(d.Damaged)
		}
		return n
	})
	m.Gauge("chatnode_backup_last_verification_timestamp_seconds",
		"Unix time of the latest report about the state of a backup destination, or 0 after eight days without one. The node with the greatest value is up to date.",
		func() float64 {
			if latest := archives.Destinations(); len(latest) > 0 {
				return float64(latest[0].Reported.Unix())
			}
			return 0
		})
}

type archivedIndexes struct {
	archives *admin.Archives
	desc     *prometheus.Desc
}

// Describe implements [prometheus.Collector].
func (a archivedIndexes) Describe(to chan<- *prometheus.Desc) { to <- a.desc }

// Collect implements [prometheus.Collector].
func (a archivedIndexes) Collect(to chan<- prometheus.Metric) {
	furthest := map[int]uint64{}
	for _, archive := range a.archives.Backups().Following {
		for i, index := range archive.Indexes {
			furthest[i+1] = max(furthest[i+1], index)
		}
	}
	for group, index := range furthest {
		to <- prometheus.MustNewConstMetric(a.desc, prometheus.GaugeValue, float64(index), strconv.Itoa(group))
	}
}
