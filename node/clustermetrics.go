package node

import (
	"slices"
	"strconv"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/raftgroup"
)

// reaches reports whether a member answers this process.
func (n *base) reaches(id shard.NodeID) bool { return id == n.self || n.pool.Up(id) }

func (n *base) membersReached(m *shard.Map) (reached int) {
	for i := range m.Nodes {
		if n.reaches(m.Nodes[i].ID) {
			reached++
		}
	}
	return reached
}

// registerMap adds what nodes and front-ends know of the cluster.
func (n *base) registerMap() {
	gauge := func(name, help string, of func(*shard.Map) int) {
		n.metrics.gauge(name, help, func() float64 {
			if m := n.view.Map(); m != nil {
				return float64(of(m))
			}
			return 0
		})
	}
	gauge("chatnode_members", "Nodes of the cluster.", func(m *shard.Map) int { return len(m.Nodes) })
	gauge("chatnode_members_reached", "Those that answer this process; a node counts itself.", n.membersReached)
	gauge("chatnode_groups", "Groups of the cluster, the meta group included.", func(m *shard.Map) int { return len(m.Groups) })
	gauge("chatnode_balancing", "1 while slots move until the groups are even.", func(m *shard.Map) int { return int(oneIf(m.Balance.Wanted)) })
	gauge("chatnode_slot_moves", "Moves of slots that are under way.", func(m *shard.Map) int { return len(m.Moves) })
	gauge("chatnode_slot_moves_paused", "1 while an operator has paused them.", func(m *shard.Map) int { return int(oneIf(m.MovesPaused)) })
	gauge("chatnode_level", "Level of the cluster.", func(m *shard.Map) int { return int(m.Level) })
}

// clusterCollector reports the other members and the groups as a node sees them. A dead node reports nothing, so the
// survivors have to. It asks nobody: a scrape has to work best when the cluster does not.
type clusterCollector struct {
	n                                       *Node
	up, hasLeader, applied, voters, desired *prometheus.Desc
	slots                                   *prometheus.Desc
}

// registerCluster adds the witness, and the settings that alerts compare with.
func (n *Node) registerCluster() {
	m := n.metrics
	ofGroup := func(name, help string) *prometheus.Desc {
		return prometheus.NewDesc(name, help, []string{"group"}, nil)
	}
	m.MustRegister(&clusterCollector{
		n:         n,
		up:        prometheus.NewDesc("chatnode_member_up", "1 while a member answers this node.", []string{"member"}, nil),
		hasLeader: ofGroup("chatnode_group_has_leader", "1 while the replica on this node knows a leader."),
		applied:   ofGroup("chatnode_group_applied_index", "The last entry of the log that the replica on this node has applied."),
		voters:    ofGroup("chatnode_group_voters", "Voting replicas that answer this node, which leads the group."),
		slots:     ofGroup("chatnode_group_slots", "Slots of the group, of 4,096."),
		desired:   ofGroup("chatnode_group_voters_wanted", "How many the group should have with the present nodes."),
	})
	m.gauge("chatnode_replicas_wanted", "The setting cluster.replicas.", func() float64 { return float64(n.cfg.Cluster.Replicas) })
	m.gauge("chatnode_replicas_damaged", "Replicas on this node with a damaged file.", func() float64 { return float64(len(n.stores.State.Damaged())) })
	m.gauge("chatnode_disk_reserve_bytes", "The setting storage.reserve_bytes.", func() float64 { return float64(n.cfg.Storage.ReserveBytes) })
	m.gauge("chatnode_erase_within_seconds", "The setting storage.erase_within.", n.cfg.Storage.EraseWithin.Seconds)
}

// Describe implements [prometheus.Collector].
func (w *clusterCollector) Describe(to chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{w.up, w.hasLeader, w.applied, w.voters, w.desired, w.slots} {
		to <- d
	}
}

// Collect implements [prometheus.Collector].
func (w *clusterCollector) Collect(to chan<- prometheus.Metric) {
	n := w.n
	m := n.view.Map()
	if m == nil {
		return
	}
	put := func(d *prometheus.Desc, label string, v float64) {
		to <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, v, label)
	}
	for i := range m.Nodes {
		put(w.up, string(m.Nodes[i].ID), oneIf(n.reaches(m.Nodes[i].ID)))
	}
	slots := m.SlotCounts()
	for _, g := range m.Groups {
		group := strconv.Itoa(int(g.ID))
		put(w.slots, group, float64(slots[g.ID]))
		s, here := n.host.Status(g.ID)
		if !here {
			if !slices.ContainsFunc(g.Replicas, n.pool.Up) { // else a replica tells, which knows better
				put(w.hasLeader, group, 0)
			}
			continue
		}
		put(w.hasLeader, group, oneIf(s.Leader != ""))
		put(w.applied, group, float64(s.Applied))
		if s.Ready {
			answering := slices.DeleteFunc(s.Peers, func(p raftgroup.Server) bool { return !p.Voter || !n.reaches(p.ID) })
			put(w.voters, group, float64(len(answering)))
			put(w.desired, group, float64(admin.VotersWanted(g.ID, n.cfg.Cluster.Replicas, len(m.Nodes))))
		}
	}
}

func oneIf(yes bool) float64 {
	if yes {
		return 1
	}
	return 0
}
