package metrics

import (
	"time"

	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/jobs"
	"github.com/chatnode/chatnode/service/fanout"
	"github.com/chatnode/chatnode/service/files/reconcile"
	"github.com/chatnode/chatnode/service/search"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/raftgroup"
	"github.com/chatnode/chatnode/shard/store"
)

// Store holds the components of a store node, and the settings that alert rules use as thresholds.
type Store struct {
	Cluster
	Host    *raftgroup.Host
	Stores  datadir.Stores
	Reserve *store.Reserve
	Search  *search.Index // nil if the search index is disabled
	Bus     *fanout.Bus

	Rejections func() []shard.Rejection

	Replicas     int
	ReserveBytes int64
	EraseWithin  time.Duration
	Clock        *clustertime.Clock // nil means the system clock
}

// RegisterStore registers the metrics of a store node.
func (m Registry) RegisterStore(n Store) {
	m.registerCluster(n)
	m.Gauge("chatnode_copies_rejected",
		"Number of processes that this node has rejected in the last 15 minutes because they ran on a copy or an older image of a node's data directory.",
		func() float64 { return float64(len(n.Rejections())) })
	m.Gauge("chatnode_groups_led",
		"Number of Raft groups that this node leads. The sum over all nodes should equal the number of Raft groups.",
		func() float64 { return float64(len(n.Host.Led())) })
	m.Gauge("chatnode_disk_free_bytes",
		"Free space in bytes on the file system that contains the data directory.", func() float64 { return float64(n.Reserve.Free()) })
	m.Gauge("chatnode_erasures_waiting", "Number of deleted messages whose content may not have been purged from this node's disk yet.", func() float64 {
		waiting, _ := jobs.Waiting(n.Host, n.Clock)
		return float64(waiting)
	})
	m.Gauge("chatnode_erasures_oldest_seconds", "Time since the deletion of the oldest message that has not been purged from this node's disk.", func() float64 {
		_, oldest := jobs.Waiting(n.Host, n.Clock)
		return oldest.Seconds()
	})
	m.Gauge("chatnode_log_bytes", "Size in bytes of the Raft logs on this node's disk.", func() float64 { return float64(n.Stores.Logs.Stats().Bytes) })
	m.Sampled("chatnode_log_syncs_total",
		"Number of times the Raft logs were synced to disk (fsync).", func() float64 { return float64(n.Stores.Logs.Stats().Syncs) })
	m.Sampled("chatnode_log_sync_seconds_total",
		"Total time spent syncing the Raft logs to disk.", func() float64 { return n.Stores.Logs.Stats().SyncTime.Seconds() })
	m.Gauge("chatnode_state_buffered_bytes",
		"Bytes of applied state that are buffered in memory and not yet flushed to disk. At most 128 MB plus one batch per Raft group.",
		func() float64 { return float64(n.Stores.State.Stats().BufferedBytes) })
	m.Gauge("chatnode_state_layers",
		"Number of overlapping layers of tables in the state store (read amplification). At 32 or more, heavy write load is throttled.",
		func() float64 { return float64(n.Stores.State.Stats().Layers) })
	m.Sampled("chatnode_state_held_seconds_total",
		"Total time that applying Raft log entries stalled while state was flushed to disk. A rising value indicates that the disk is the bottleneck.",
		func() float64 { return n.Stores.State.Stats().Held.Seconds() })
	m.Sampled("chatnode_state_rows_read_total",
		"Number of rows that queries and background jobs looked up or scanned in the state store. Reads that apply commands are not included.",
		func() float64 { return float64(n.Stores.State.RowsRead()) })
	if n.Search.Enabled() {
		m.Gauge("chatnode_search_index_behind_seconds",
			"Time since the search index was last up to date. Up to 30 seconds is normal under load, and more is normal after an import.",
			func() float64 { return n.Search.Behind().Seconds() })
		m.Sampled("chatnode_search_indexed_entries_total", "Number of conversation entries that the search indexer has processed.",
			func() float64 { return float64(n.Search.Entries()) })
	}
	m.Sampled("chatnode_feed_dropped_total", "Number of entries dropped from the internal fan-out stream. Subscribers read these entries from storage instead.",
		func() float64 { return float64(n.Bus.Dropped()) })
}

// RegisterFiles registers the metrics of the attachments on a store node. The function status fills in a local replica's statistics.
func (m Registry) RegisterFiles(groups func() []shard.GroupID, status func(*shard.GroupStatus), reconciler *reconcile.Reconciler) {
	sum := func(of func(*shard.GroupStatus) int64) func() float64 {
		return func() (total float64) {
			for _, g := range groups() {
				s := shard.GroupStatus{Group: g}
				status(&s)
				total += float64(of(&s))
			}
			return total
		}
	}
	m.Gauge("chatnode_files_bytes", "Total size in bytes of the attachments in this node's Raft groups, whether stored locally or in S3.",
		sum(func(s *shard.GroupStatus) int64 { return s.FileBytes }))
	m.Gauge("chatnode_files_missing", "Number of attachments and previews that this node should store but does not have.",
		sum(func(s *shard.GroupStatus) int64 { return int64(s.FilesMissing + s.FilesLost) }))
	m.Gauge("chatnode_files_lost",
		"Number of attachments and previews that are missing from this node and from every other replica.",
		sum(func(s *shard.GroupStatus) int64 { return int64(s.FilesLost) }))
	m.Sampled("chatnode_files_fetched_total",
		"Number of attachment files that this node has copied from other nodes.", func() float64 { return float64(reconciler.Fetched()) })
}
