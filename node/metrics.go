package node

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/chatnode/chatnode/internal/connlimit"
	"github.com/chatnode/chatnode/node/jobs"
	"github.com/chatnode/chatnode/node/peer/certs"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/raftgroup"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/ws"
)

// commitBuckets reach from a loopback round to a lost quorum.
var commitBuckets = []float64{.0005, .001, .002, .004, .008, .016, .032, .064, .128, .256, .512, 1, 2, 4, 8}

// meters are what monitoring is told of the node.
type meters struct{ *prometheus.Registry }

// raft are what the Raft host counts.
func (m meters) raft() raftgroup.Metrics {
	counter := m.counter
	commands := counter("chatnode_proposed_commands_total", "Commands handed to Raft by groups that this node leads.")
	bytes := counter("chatnode_proposed_bytes_total", "Bytes of the entries that carried them.")
	entries := counter("chatnode_proposed_entries_total", "Raft entries that carried them.")
	refused := counter("chatnode_proposals_refused_total", "Proposals that met a full queue.")
	led := counter("chatnode_leaderships_won_total", "Terms in which this node began to lead a group.")
	lost := counter("chatnode_leaderships_lost_total", "Terms in which it ceased to.")
	reads := counter("chatnode_read_rounds_total", "Quorum rounds that confirmed reads.")
	readers := counter("chatnode_read_round_readers_total", "Reads that they confirmed.")
	cuts := counter("chatnode_log_cuts_total", "Times a group's log was cut.")
	installs := counter("chatnode_snapshots_installed_total", "Snapshots taken from a leader.")
	dead := counter("chatnode_peers_found_dead_total", "Times a peer's process was found to have ended.")
	commit := prometheus.NewHistogram(prometheus.HistogramOpts{
		Name: "chatnode_commit_seconds", Help: "From handing an entry to Raft until it is durable on a quorum and applied.", Buckets: commitBuckets,
	})
	m.MustRegister(commit)
	return raftgroup.Metrics{
		Proposed: func(c, b int) {
			entries.Inc()
			commands.Add(float64(c))
			bytes.Add(float64(b))
		},
		Committed: func(took time.Duration) { commit.Observe(took.Seconds()) },
		Refused:   refused.Inc,
		Led:       led.Inc,
		Lost:      lost.Inc,
		ReadRound: func(n int) {
			reads.Inc()
			readers.Add(float64(n))
		},
		Cut:       cuts.Inc,
		Installed: installs.Inc,
		PeerDead:  dead.Inc,
	}
}

// router are what the router counts.
func (m meters) router() router.Metrics {
	retried := m.counter("chatnode_route_retries_total", "Proposals that were sent again.")
	moved := m.counter("chatnode_route_moved_total", "Attempts that met a node that does not lead.")
	forwarded := m.counter("chatnode_route_forwarded_total", "Proposals that went to another node.")
	busy := m.counter("chatnode_route_busy_total", "Requests refused for their number or bytes.")
	expired := m.counter("chatnode_route_expired_total", "Proposals that met their deadline.")
	recovered := prometheus.NewHistogram(prometheus.HistogramOpts{
		Name: "chatnode_route_recovery_seconds", Help: "How long a group took no proposals.", Buckets: commitBuckets,
	})
	m.MustRegister(recovered)
	return router.Metrics{
		Retried: retried.Inc, Moved: moved.Inc, Forwarded: forwarded.Inc, Busy: busy.Inc, Expired: expired.Inc,
		Recovered: func(d time.Duration) { recovered.Observe(d.Seconds()) },
	}
}

// registerFront registers what is sampled of clients when somebody looks.
func (n *base) registerFront(socket *ws.Server, port *connlimit.Listener) {
	n.metrics.gauge("chatnode_files_uploads", "Uploads whose bytes are coming in.", func() float64 { return float64(n.uploads.service.Uploads()) })
	n.registerMap()
	m := n.metrics
	m.gauge("chatnode_client_connections", "Connections to the client port.", func() float64 { return float64(port.Stats().Open) })
	m.gauge("chatnode_client_connections_max", "How many it may have; the limit of open files decides.", func() float64 { return float64(port.Stats().Max) })
	m.sampled("chatnode_client_connections_displaced_total", "Connections without a request that were closed for newer ones.",
		func() float64 { return float64(port.Stats().GaveWay) })
	m.sampled("chatnode_client_connections_refused_total", "Requests that were refused because others had taken all connections.",
		func() float64 { return float64(port.Stats().Refused) })
	m.sampled("chatnode_client_connections_late_total", "Connections whose client had given up before the node came to them.",
		func() float64 { return float64(port.Stats().Late) })
	m.gauge("chatnode_connections", "WebSocket connections.", func() float64 { return float64(socket.Len()) })
	m.gauge("chatnode_conversations_open", "Conversations that a connected client has open.", func() float64 { return float64(n.hub.Len()) })
	m.gauge("chatnode_proposals_in_flight", "Proposals in flight and waiting on this node.", func() float64 {
		proposals, _ := n.router.InFlight()
		return float64(proposals)
	})
	m.sampled("chatnode_socket_overflows_total", "Connections broken off because the transport dropped a frame.",
		func() float64 { return float64(socket.Overflows()) })
	m.gauge("chatnode_ready", "1 while the node is ready.", func() float64 { return oneIf(n.Ready()) })
}

// registerStore registers what is sampled of replicas.
func (n *Node) registerStore() {
	n.registerCluster()
	m := n.metrics
	m.gauge("chatnode_groups_led", "Groups that this node leads.", func() float64 { return float64(len(n.host.Led())) })
	m.gauge("chatnode_disk_free_bytes", "Free space of the data directory's file system.", func() float64 { return float64(n.reserve.Free()) })
	m.gauge("chatnode_erasures_waiting", "Deleted messages whose texts may still be in files of this node.", func() float64 {
		waiting, _ := jobs.Waiting(n.host)
		return float64(waiting)
	})
	m.gauge("chatnode_erasures_oldest_seconds", "How long ago the first of them was deleted.", func() float64 {
		_, oldest := jobs.Waiting(n.host)
		return since(oldest).Seconds()
	})
	m.gauge("chatnode_log_bytes", "Raft logs on disk.", func() float64 { return float64(n.stores.Logs.Stats().Bytes) })
	m.sampled("chatnode_log_syncs_total", "Syncs of the Raft logs.", func() float64 { return float64(n.stores.Logs.Stats().Syncs) })
	m.sampled("chatnode_log_sync_seconds_total", "Time spent in them.", func() float64 { return n.stores.Logs.Stats().SyncTime.Seconds() })
	m.gauge("chatnode_state_buffered_bytes", "State in memory that is in no table yet.", func() float64 { return float64(n.stores.State.Stats().BufferedBytes) })
	m.gauge("chatnode_state_layers", "Tables of the state that lie over each other.", func() float64 { return float64(n.stores.State.Stats().Layers) })
	m.sampled("chatnode_state_held_seconds_total", "Time that applying waited for state to be written.",
		func() float64 { return n.stores.State.Stats().Held.Seconds() })
	if n.search != nil {
		m.gauge("chatnode_search_index_behind_seconds", "How long ago the search index had everything.", func() float64 { return n.search.Behind().Seconds() })
		m.sampled("chatnode_search_indexed_entries_total", "Entries of conversations that the search index has read.",
			func() float64 { return float64(n.search.Entries()) })
	}
	m.sampled("chatnode_feed_dropped_total", "Entries left out of the live feed; subscribers read them from the log.",
		func() float64 { return float64(n.bus.Dropped()) })
}

// registerFiles adds the metrics of a node's own files.
func (n *Node) registerFiles() {
	sum := func(of func(*shard.GroupStatus) int64) func() float64 {
		return func() (total float64) {
			for _, g := range n.host.Groups() {
				s := shard.GroupStatus{Group: g}
				n.fileStatus(&s)
				total += float64(of(&s))
			}
			return total
		}
	}
	m := n.metrics
	m.gauge("chatnode_files_bytes", "Uploaded files of this node's groups, here or in the bucket.",
		sum(func(s *shard.GroupStatus) int64 { return s.FileBytes }))
	m.gauge("chatnode_files_missing", "Files and previews that this node should have and lacks.",
		sum(func(s *shard.GroupStatus) int64 { return int64(s.FilesMissing + s.FilesLost) }))
	m.gauge("chatnode_files_lost", "Those of them that no replica has.", sum(func(s *shard.GroupStatus) int64 { return int64(s.FilesLost) }))
	m.sampled("chatnode_files_fetched_total", "Copies that this node has fetched from others.", func() float64 { return float64(n.uploads.keeper.Fetched()) })
}

// expiry tells monitoring when a certificate ends.
func (m meters) expiry(which string, end func() time.Time) {
	m.MustRegister(expiryGauge(which, end))
}

// enrolledExpiry tells when the certificate ends that the cluster gave this process, once it has one.
type enrolledExpiry struct{ keys *certs.Keyring }

func (e enrolledExpiry) gauge() prometheus.Collector {
	return expiryGauge("peer", func() time.Time { return e.keys.Own().Leaf.NotAfter })
}

// Describe implements [prometheus.Collector].
func (e enrolledExpiry) Describe(to chan<- *prometheus.Desc) { e.gauge().Describe(to) }

// Collect implements [prometheus.Collector].
func (e enrolledExpiry) Collect(to chan<- prometheus.Metric) {
	if e.keys.Own() != nil {
		e.gauge().Collect(to)
	}
}

func expiryGauge(which string, end func() time.Time) prometheus.Collector {
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "chatnode_certificate_expiry_timestamp_seconds", Help: "When a certificate in use ends.",
		ConstLabels: prometheus.Labels{"certificate": which},
	}, func() float64 { return float64(end().Unix()) })
}

func (m meters) counter(name, help string) prometheus.Counter {
	c := prometheus.NewCounter(prometheus.CounterOpts{Name: name, Help: help})
	m.MustRegister(c)
	return c
}

func (m meters) gauge(name, help string, fn func() float64) {
	m.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: name, Help: help}, fn))
}

func (m meters) sampled(name, help string, fn func() float64) {
	m.MustRegister(prometheus.NewCounterFunc(prometheus.CounterOpts{Name: name, Help: help}, fn))
}
