package metrics

import (
	"slices"
	"strconv"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/chatnode/chatnode/internal/net/rtt"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/placement"
	"github.com/chatnode/chatnode/shard/raftgroup"
)

// Cluster is a process's view of the cluster.
type Cluster struct {
	Self  shard.NodeID
	Map   func() *shard.Map             // returns the latest placement map, or nil
	Reach func(shard.NodeID) peer.Reach // of another node
}

// reaches reports whether this process can reach the given node, or has had no reason to try.
func (n Cluster) reaches(id shard.NodeID) bool { return id == n.Self || n.reachesOther(id) }

func (n Cluster) reachesOther(id shard.NodeID) bool { return n.Reach(id) != peer.Down }

func (n Cluster) membersReached(m *shard.Map) (reached int) {
	for i := range m.Nodes {
		if n.reaches(m.Nodes[i].ID) {
			reached++
		}
	}
	return reached
}

// registerMap registers the cluster metrics that both nodes and front-ends export.
func (m Registry) registerMap(n Cluster) {
	gauge := func(name, help string, of func(*shard.Map) int) {
		m.Gauge(name, help, func() float64 {
			if m := n.Map(); m != nil {
				return float64(of(m))
			}
			return 0
		})
	}
	gauge("chatnode_members", "Number of store nodes in the cluster.", func(m *shard.Map) int { return len(m.Nodes) })
	gauge("chatnode_members_reached",
		"Number of store nodes, except those that this process fails to reach. A store node counts itself.", n.membersReached)
	gauge("chatnode_groups", "Number of Raft groups in the cluster, including the meta group.", func(m *shard.Map) int { return len(m.Groups) })
	gauge("chatnode_balancing",
		"1 while the cluster is rebalancing slots between Raft groups, otherwise 0.", func(m *shard.Map) int { return int(oneIf(m.Balance.Wanted)) })
	gauge("chatnode_slot_moves", "Number of slot moves in progress.", func(m *shard.Map) int { return len(m.Moves) })
	gauge("chatnode_slot_moves_paused", "1 while an operator has paused slot moves, otherwise 0.", func(m *shard.Map) int { return int(oneIf(m.MovesPaused)) })
	gauge("chatnode_level", "Feature level that the cluster has enabled.", func(m *shard.Map) int { return int(m.Level) })
}

// RegisterRoundTrip registers the metric of the distance to the nodes.
func (m Registry) RegisterRoundTrip(trip *rtt.Estimate) {
	m.Gauge("chatnode_peer_round_trip_seconds", "Round-trip time from this process to the farthest store node that responds.",
		func() float64 { return trip.Get().Seconds() })
}

// RegisterPeerRequests registers the number of requests that the peer port has received, with one counter for each kind.
func (m Registry) RegisterPeerRequests(counts map[string]func() uint64) {
	for kind, count := range counts {
		m.MustRegister(prometheus.NewCounterFunc(prometheus.CounterOpts{
			Name: "chatnode_peer_requests_total", ConstLabels: prometheus.Labels{"kind": kind},
			Help: "Number of requests that this node received from other nodes and front-ends, without Raft messages and attachments. " +
				"The kind is propose, read, subscribe, follow, presence, ping, control or copy.",
		}, func() float64 { return float64(count()) }))
	}
}

// clusterCollector exports this node's view of the other nodes and the Raft groups, because a dead node cannot report
// its own failure. The collector uses only local state, so that metrics can still be scraped when the cluster is
// unavailable.
type clusterCollector struct {
	n                                       Store
	up, hasLeader, applied, voters, desired *prometheus.Desc
	slots, zoneCritical, misplaced          *prometheus.Desc
}

// registerCluster registers the [clusterCollector], and metrics for the settings that alert rules use as thresholds.
func (m Registry) registerCluster(n Store) {
	ofGroup := func(name, help string) *prometheus.Desc {
		return prometheus.NewDesc(name, help, []string{"group"}, nil)
	}
	m.MustRegister(&clusterCollector{
		n: n,
		up: prometheus.NewDesc("chatnode_member_up",
			"1 if this node can reach the node in the label 'member', otherwise 0. Absent if it needs no connection to that node.", []string{"member"}, nil),
		hasLeader: ofGroup("chatnode_group_has_leader",
			"1 if this node's replica of the Raft group knows a leader, otherwise 0. Also 0 if this node has no replica and cannot reach one."),
		applied: ofGroup("chatnode_group_applied_index", "Index of the last Raft log entry that this node's replica of the Raft group has applied."),
		voters: ofGroup("chatnode_group_voters",
			"Number of voting replicas that the Raft group's leader can reach, including itself. Only the leader reports this metric."),
		slots: ofGroup("chatnode_group_slots", "Number of hash slots, out of 4,096, that the Raft group owns."),
		desired: ofGroup("chatnode_group_voters_wanted",
			"Number of voting replicas that the Raft group should have at the current cluster size. Only the leader reports this metric."),
		zoneCritical: ofGroup("chatnode_group_depends_on_zone",
			"1 if one zone holds at least half of the Raft group's voters, so that its loss stops the group, otherwise 0. Only the leader reports this metric."),
		misplaced: ofGroup("chatnode_group_misplaced",
			"1 if the Raft group depends on one zone although the reachable nodes allow a safe placement, otherwise 0. Only the leader reports this metric."),
	})
	m.Gauge("chatnode_replicas_wanted",
		"Configured number of replicas per Raft group (cluster.replicas).", func() float64 { return float64(n.Replicas) })
	m.Gauge("chatnode_replicas_damaged",
		"Number of replicas on this node that have a corrupt file.", func() float64 { return float64(len(n.Stores.State.Damaged())) })
	m.Gauge("chatnode_replicas_diverged",
		"Number of replicas on this node that have stopped because they differ from the other replicas of their Raft group.",
		func() float64 { return float64(len(n.Host.Diverged())) })
	m.Gauge("chatnode_disk_reserve_bytes",
		"Configured free disk space below which new messages are rejected (storage.reserve_bytes).", func() float64 { return float64(n.ReserveBytes) })
	m.Gauge("chatnode_erase_within_seconds",
		"Configured deadline for purging deleted messages from disk (storage.erase_within).", n.EraseWithin.Seconds)
}

// Describe implements [prometheus.Collector].
func (w *clusterCollector) Describe(to chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{w.up, w.hasLeader, w.applied, w.voters, w.desired, w.slots, w.zoneCritical, w.misplaced} {
		to <- d
	}
}

// Collect implements [prometheus.Collector].
func (w *clusterCollector) Collect(to chan<- prometheus.Metric) {
	n := w.n
	m := n.Map()
	if m == nil {
		return
	}
	put := func(d *prometheus.Desc, label string, v float64) {
		to <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, v, label)
	}
	view := &placement.View{Map: m, Nodes: map[shard.NodeID]placement.NodeView{}}
	for i := range m.Nodes {
		id := m.Nodes[i].ID
		view.Nodes[id] = placement.NodeView{Up: n.reaches(id)}
		if n.Reach(id) != peer.Untried { // the replicas of the meta group report on every node
			put(w.up, string(id), oneIf(view.Nodes[id].Up))
		}
	}
	led := map[shard.GroupID][]shard.NodeID{} // the voters of the groups that this node leads
	slots := m.SlotCounts()
	for _, g := range m.Groups {
		group := strconv.Itoa(int(g.ID))
		put(w.slots, group, float64(slots[g.ID]))
		s, here := n.Host.Status(g.ID)
		if !here {
			if !slices.ContainsFunc(g.Replicas, n.reachesOther) { // a reachable replica would report this more accurately
				put(w.hasLeader, group, 0)
			}
			continue
		}
		put(w.hasLeader, group, oneIf(s.Leader != ""))
		put(w.applied, group, float64(s.Applied))
		if s.Ready {
			for _, p := range s.Peers {
				if p.Voter {
					led[g.ID] = append(led[g.ID], p.ID)
				}
			}
			answering := slices.DeleteFunc(s.Peers, func(p raftgroup.Server) bool { return !p.Voter || !n.reaches(p.ID) })
			put(w.voters, group, float64(len(answering)))
			put(w.desired, group, float64(admin.VotersWanted(m, g.ID, n.Replicas)))
		}
	}
	rules := placement.DefaultRules()
	rules.Replicas = n.Replicas
	exposures := placement.Exposures(view, rules, led)
	for g := range led {
		put(w.zoneCritical, strconv.Itoa(int(g)), oneIf(exposures[g].Zone != ""))
		put(w.misplaced, strconv.Itoa(int(g)), oneIf(exposures[g].Avoidable))
	}
}

func oneIf(yes bool) float64 {
	if yes {
		return 1
	}
	return 0
}
