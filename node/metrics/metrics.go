// Package metrics defines the Prometheus metrics that describe the shared components of a process: its Raft groups, stores, router and
// client port.
//
// Each node exports metrics about all nodes and Raft groups from its local knowledge. A crashed node exports nothing, and a scrape that
// queried the cluster would be slowest during an outage. Alerts combine the views of all nodes, so one Prometheus job must cover exactly
// one cluster. There is no metric for replication lag, because a follower knows only the commits that it has received.
package metrics

import (
	"errors"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/chatnode/chatnode/shard/raftgroup"
	"github.com/chatnode/chatnode/shard/router"
)

// commitBuckets range from a round trip on loopback to the loss of a quorum.
var commitBuckets = []float64{.0005, .001, .002, .004, .008, .016, .032, .064, .128, .256, .512, 1, 2, 4, 8}

// Registry holds the metrics of a process.
type Registry struct{ *prometheus.Registry }

// Raft registers the metrics of the Raft host. The function proposed is called for each log entry, with its number of commands.
func (m Registry) Raft(proposed func(commands int)) raftgroup.Metrics {
	counter := m.Counter
	commands := counter("chatnode_proposed_commands_total", "Number of commands proposed to the Raft groups that this node leads.")
	bytes := counter("chatnode_proposed_bytes_total", "Total size in bytes of the Raft log entries that this node proposed.")
	entries := counter("chatnode_proposed_entries_total", "Number of Raft log entries that this node proposed. One entry contains a batch of commands.")
	refused := counter("chatnode_proposals_refused_total",
		"Number of proposals rejected as busy because the leader's queue was full or the proposal waited too long in the queue.")
	led := counter("chatnode_leaderships_won_total", "Number of times this node became the leader of a Raft group.")
	lost := counter("chatnode_leaderships_lost_total", "Number of times this node lost the leadership of a Raft group.")
	reads := counter("chatnode_read_rounds_total", "Number of quorum checks that this node ran to confirm its leadership for linearizable reads.")
	readers := counter("chatnode_read_round_readers_total", "Number of linearizable reads confirmed by quorum checks. One check can confirm many reads.")
	cuts := counter("chatnode_log_cuts_total", "Number of times this node truncated the log of a Raft group.")
	installs := counter("chatnode_snapshots_installed_total", "Number of Raft snapshots that this node received from a leader and installed.")
	dead := counter("chatnode_peers_found_dead_total", "Number of times this node detected that the process of another node had exited.")
	commit := prometheus.NewHistogram(prometheus.HistogramOpts{
		Name: "chatnode_commit_seconds", Help: "Time from proposing a Raft log entry until it is durable on a quorum and applied.", Buckets: commitBuckets,
	})
	m.MustRegister(commit)
	return raftgroup.Metrics{
		Proposed: func(c, b int) {
			proposed(c)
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

// Router registers the metrics of the router.
func (m Registry) Router() router.Metrics {
	retried := m.Counter("chatnode_route_retries_total", "Number of times this process retried a write proposal.")
	moved := m.Counter("chatnode_route_moved_total", "Number of routing attempts that reached a node that was not the leader of the Raft group.")
	forwarded := m.Counter("chatnode_route_forwarded_total", "Number of write proposals that this process forwarded to another node.")
	busy := m.Counter("chatnode_route_busy_total", "Number of requests rejected as busy because too many requests or bytes were in flight.")
	expired := m.Counter("chatnode_route_expired_total", "Number of write proposals that failed as unavailable because their deadline passed.")
	recovered := prometheus.NewHistogram(prometheus.HistogramOpts{
		Name:    "chatnode_route_recovery_seconds",
		Help:    "Duration of each period in which a Raft group accepted no writes from this process, such as during a failover.",
		Buckets: commitBuckets,
	})
	m.MustRegister(recovered)
	return router.Metrics{
		Retried: retried.Inc, Moved: moved.Inc, Forwarded: forwarded.Inc, Busy: busy.Inc, Expired: expired.Inc,
		Recovered: func(d time.Duration) { recovered.Observe(d.Seconds()) },
	}
}

// Counter registers a counter.
func (m Registry) Counter(name, help string) prometheus.Counter {
	c := prometheus.NewCounter(prometheus.CounterOpts{Name: name, Help: help})
	m.MustRegister(c)
	return c
}

// Gauge registers a gauge whose value fn returns.
func (m Registry) Gauge(name, help string, fn func() float64) {
	m.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: name, Help: help}, fn))
}

// Sampled registers a counter whose value fn returns.
func (m Registry) Sampled(name, help string, fn func() float64) {
	m.MustRegister(prometheus.NewCounterFunc(prometheus.CounterOpts{Name: name, Help: help}, fn))
}

// JobFailures returns the function that counts the failed steps of background jobs. All callers share one counter.
func (m Registry) JobFailures() func(job string) {
	failures := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "chatnode_job_failures_total", Help: "Number of times a background job failed on this node and had to be retried.",
	}, []string{"name"}) // Prometheus itself sets the label "job"
	if shared, ok := errors.AsType[prometheus.AlreadyRegisteredError](m.Register(failures)); ok {
		failures = shared.ExistingCollector.(*prometheus.CounterVec)
	}
	return func(job string) { failures.WithLabelValues(job).Inc() }
}

// LateRequests registers the counter of late requests, and returns a function that increments it.
func (m Registry) LateRequests() func(outcome string) {
	late := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "chatnode_late_requests_total",
		Help: "Number of delayed or repeated requests that this node did not apply as a leader. The outcome is duplicate if another attempt " +
			"had been applied, and rejected if the request could have undone a later change.",
	}, []string{"outcome"})
	m.MustRegister(late)
	late.WithLabelValues("duplicate") // so that the first late request is an increase
	late.WithLabelValues("rejected")
	return func(outcome string) { late.WithLabelValues(outcome).Inc() }
}

// ChannelBusy registers the counter of writes that overloaded channels reject, and returns a function that increments it.
func (m Registry) ChannelBusy() func() {
	busy := prometheus.NewCounter(prometheus.CounterOpts{
		Name: "chatnode_channel_busy_total",
		Help: "Number of writes that this node rejected as a leader because a large channel had too many writes in flight.",
	})
	m.MustRegister(busy)
	return busy.Inc
}

// SSOEvents registers the counter of single sign-on events, and returns a function that increments it.
func (m Registry) SSOEvents() func(provider, event string) {
	all := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "chatnode_company_events_total",
		Help: "Number of single sign-on (SSO) events, such as sign-ins, session checks and logouts, by identity provider and event.",
	}, []string{"provider", "event"})
	m.MustRegister(all)
	return func(provider, event string) { all.WithLabelValues(provider, event).Inc() }
}
