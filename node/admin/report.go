package admin

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/chatnode/chatnode/node/frontends"
	"github.com/chatnode/chatnode/service/webhooks"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/placement"
)

// Health is the state of a cluster in one word.
type Health string

// The states.
const (
	Healthy  Health = "healthy"  // every group has a leader and all its replicas
	Degraded Health = "degraded" // there are leaders, with fewer replicas than wanted or a full disk
	Down     Health = "down"     // at least one group has no leader
)

// unreachable is the role of a replica whose node did not answer.
const unreachable = "unreachable"

// diverged is the role of a replica that has stopped because it differs from the others.
const diverged = "diverged"

// ReplicaReport is one group's replica on one node.
type ReplicaReport struct {
	Node    shard.NodeID `json:"node"`
	Role    string       `json:"role"`  // leader, follower, candidate; unreachable, diverged, or absent while it is being set up
	Voter   bool         `json:"voter"` // as the group's leader says; false while there is none
	Term    uint64       `json:"term"`
	First   uint64       `json:"first"`
	Last    uint64       `json:"last"`
	Commit  uint64       `json:"commit"`
	Applied uint64       `json:"applied"`
	Lag     uint64       `json:"lag"` // entries committed and not applied here
	Bytes   int64        `json:"bytes"`
	Stalled bool         `json:"stalled,omitempty"` // it votes and runs, but does not keep up with the leader

	incoming shard.CopyStatus
}

// NodeReport is one member of the cluster.
type NodeReport struct {
	Node          shard.NodeID `json:"node"`
	Client        string       `json:"client"`
	Peer          string       `json:"peer"`
	Zone          string       `json:"zone"`
	State         string       `json:"state"`              // active or leaving
	Draining      bool         `json:"draining,omitempty"` // it sends its clients and leaderships to others
	Reachable     bool         `json:"reachable"`
	Outdated      bool         `json:"outdated,omitempty"` // it is unreachable, and was last started from an outdated copy
	Version       string       `json:"version"`
	Level         uint32       `json:"level"` // the newest that its version reads
	UptimeMS      int64        `json:"uptime_ms"`
	Replicas      int          `json:"replicas"`
	Leads         int          `json:"leads"`
	FreeBytes     int64        `json:"free_bytes"`
	DiskFull      bool         `json:"disk_full"` // free space is below the reserve: appends are refused
	SlowDisk      bool         `json:"slow_disk,omitempty"`
	Slow          string       `json:"slow,omitempty"` // the resource that makes it much slower than its peers
	LogBytes      int64        `json:"log_bytes"`
	Erasures      uint64       `json:"erasures"`                  // deleted messages whose texts may still be in files
	ErasureMS     int64        `json:"erasure_ms"`                // how long ago the first of them was deleted
	FilesMissing  int          `json:"files_missing,omitempty"`   // files and previews that it has yet to fetch
	FilesLost     int          `json:"files_lost,omitempty"`      // others that it lacks, and that no replica has
	KeyIDs        []string     `json:"key_ids,omitempty"`         // of the auth secret that signs, then of the accepted ones
	BeforeSend    string       `json:"before_send,omitempty"`     // fingerprint of the before-send webhook's settings; "" if there is none
	ClockOffsetMS int64        `json:"clock_offset_ms,omitempty"` // as in [shard.ClockStatus]
	Error         string       `json:"error,omitempty"`

	Email shard.EmailStatus `json:"email,omitzero"`
	Copy  *CopyReport       `json:"copy,omitempty"` // nil unless it lacks the data of a Raft group
}

// GroupReport is one group over all its replicas.
type GroupReport struct {
	Group     shard.GroupID   `json:"group"`
	Slots     int             `json:"slots"`
	Leader    shard.NodeID    `json:"leader"` // "" while nobody leads
	Term      uint64          `json:"term"`
	Last      uint64          `json:"last"`
	Applied   uint64          `json:"applied"`
	Bytes     int64           `json:"bytes"`           // of the largest replica
	Files     int64           `json:"files,omitempty"` // uploaded ones that its messages name
	FileBytes int64           `json:"file_bytes,omitempty"`
	Level     uint32          `json:"level"` // of commands that it takes
	Replicas  []ReplicaReport `json:"replicas"`

	Rate        float64     `json:"rate"`                   // commands a second
	StoredBytes int64       `json:"stored_bytes"`           // of its histories in a disk's tables
	ReservedFor *shard.Slot `json:"reserved_for,omitempty"` // it takes no other slot

	// CatchingUp lists the nodes whose replicas are expected to become voters and have not been promoted yet.
	CatchingUp []shard.NodeID `json:"catching_up,omitempty"`
}

// ClusterReport is the whole cluster as one node gathered it.
type ClusterReport struct {
	Cluster string        `json:"cluster"`
	Epoch   uint64        `json:"epoch"`
	Level   uint32        `json:"level"` // of commands that may be used
	From    shard.NodeID  `json:"from"`  // who gathered it
	Health  Health        `json:"health"`
	Reasons []string      `json:"reasons"` // for the health
	Hints   []string      `json:"hints"`   // that it does not depend on
	Upgrade Upgrade       `json:"upgrade"`
	Nodes   []NodeReport  `json:"nodes"`
	Groups  []GroupReport `json:"groups"`
	Slots   SlotsReport   `json:"slots"`

	BrokenLinks []BrokenLink `json:"broken_links,omitempty"`
	Survives    *Survives    `json:"survives,omitempty"` // nil while the cluster is down

	Zones         []ZoneReport `json:"zones,omitempty"`
	PreferredZone string       `json:"preferred_zone,omitempty"`

	// SpentAbandon is the value of cluster.abandon that the node in From ignores, because its restore or recovery was canceled.
	SpentAbandon string `json:"spent_abandon,omitempty"`

	Frontends []frontends.Frontend `json:"frontends"`
	Webhooks  []webhooks.Status    `json:"webhooks,omitempty"`

	SecretsPending bool `json:"secrets_pending,omitempty"` // a leader has yet to check that its stored secrets are sealed with the signing secret
}

// answer is what one node said of itself, or why it said nothing.
type answer struct {
	status shard.NodeStatus
	err    error
}

// merge puts the map and the answers of the nodes together. wanted is the
// number of replicas that a group has once there are nodes enough.
func merge(m *shard.Map, from shard.NodeID, wanted int, answers map[shard.NodeID]answer, fronts []frontends.Frontend) ClusterReport {
	out := ClusterReport{
		Cluster: m.Cluster, Epoch: m.Epoch, Level: m.Level, From: from, Health: Healthy, Reasons: []string{},
		Upgrade: upgradeOf(m, answers, fronts), Frontends: append([]frontends.Frontend{}, fronts...),
	}
	slots, leads := m.SlotCounts(), make(map[shard.NodeID]int)
	for i := range m.Groups {
		out.Groups = append(out.Groups, groupReport(&m.Groups[i], slots[i], answers))
		leads[out.Groups[i].Leader]++
	}
	for i := range m.Nodes {
		n := nodeReport(&m.Nodes[i], answers[m.Nodes[i].ID])
		n.Leads = leads[n.Node]
		if !n.Reachable {
			out.worsen(Degraded, "node %s does not answer", n.Node)
		}
		if n.FilesLost > 0 {
			out.worsen(Degraded,
				"node %s is missing %d attachments or previews that no other replica has: restore them from a backup, or delete their messages", n.Node, n.FilesLost)
		}
		if n.DiskFull {
			out.worsen(Degraded,
				"node %s has less free disk space than storage.reserve_bytes, so the Raft groups that it leads reject new messages (disk_full): free some space", n.Node)
		}
		for _, g := range answers[n.Node].status.Groups {
			if g.Damaged != "" {
				out.worsen(Degraded, "the replica of Raft group %d on node %s is corrupt (%s): it is rebuilt automatically when a majority of intact replicas is running",
					g.Group, n.Node, g.Damaged)
			}
		}
		out.addDiverged(n.Node, answers[n.Node].status.Diverged)
		out.Nodes = append(out.Nodes, n)
	}
	out.addServedLevel(m)
	out.addCopies()
	out.addPartialFailures(answers)
	out.addStalled(viewOf(m, answers))
	for i := range out.Groups {
		out.judge(m, &out.Groups[i], wanted)
	}
	out.addRejections(answers) // before the advice, which depends on the outdated nodes
	out.Hints = append(out.advice(), slices.Concat(out.copiesHint(wanted), out.hints(), out.Hints)...)
	for _, n := range out.Nodes {
		out.addBucketStatus(n.Node, answers[n.Node].status.Bucket)
		out.addPurgeDeadline(n.Node, n.ErasureMS, answers[n.Node].status.EraseWithinMS)
		if answers[n.Node].status.IndexAtRisk {
			out.worsen(Degraded, "the search index of node %s is too far behind to purge deleted messages in time: check the node's log and load", n.Node)
		}
	}
	out.addLateJobs(answers)
	out.addBackupFindings(answers)
	out.addClocks(answers)
	out.compareSecrets()
	out.compareBeforeSend()
	out.addEmail()
	return out
}

// addPurgeDeadline reports a node whose oldest pending deletion has used seven eighths of storage.erase_within, as the alert
// ChatnodeErasureAtRisk does. Up to three quarters is normal while a replica or a backup lags.
func (r *ClusterReport) addPurgeDeadline(node shard.NodeID, oldestMS, withinMS int64) {
	if withinMS == 0 || oldestMS <= withinMS-withinMS/8 {
		return
	}
	verb := "is about to miss"
	if oldestMS > withinMS {
		verb = "has missed"
	}
	r.worsen(Degraded, "node %s %s the deadline of %v for purging deleted messages (storage.erase_within): check its log and its free disk space",
		node, verb, time.Duration(withinMS)*time.Millisecond)
}

// addBucketStatus reports the failures of a node's requests to the S3 bucket for attachments.
func (r *ClusterReport) addBucketStatus(node shard.NodeID, b shard.BucketStatus) {
	switch {
	case b.ReadOnly:
		r.Hints = append(r.Hints, fmt.Sprintf("node %s only reads from the S3 bucket for attachments: %s", node, b.Fault))
	case b.FailedFiles > 0:
		r.worsen(Degraded, "node %s cannot move %d attachments to the S3 bucket, so they stay on the nodes: %s", node, b.FailedFiles, b.Fault)
	case b.Fault != "":
		r.worsen(Degraded, "node %s cannot use the S3 bucket for attachments (files.s3): %s", node, b.Fault)
	}
}

// aim is how many copies the placement gives a group, and how many of them vote.
// Two voters are worse than one, so that it goes from odd to odd; the copy that
// does not vote for that reason is no fault.
func aim(m *shard.Map, g shard.GroupID, wanted int) (copies, voters int) {
	copies = min(wanted, len(m.Nodes))
	if g == shard.Meta {
		copies = placement.MetaCopies(m)
	}
	return copies, (copies - 1) | 1
}

// VotersWanted is how many voters a group of a healthy cluster has.
func VotersWanted(m *shard.Map, g shard.GroupID, replicas int) int {
	_, voters := aim(m, g, replicas)
	return voters
}

func (r *ClusterReport) judge(m *shard.Map, g *GroupReport, wanted int) {
	copies, voters := aim(m, g.Group, wanted)
	reached := 0
	var waiting []ReplicaReport
	for _, p := range g.Replicas {
		switch {
		case !p.Voter:
			waiting = append(waiting, p)
		case p.Role != unreachable && p.Role != absent && p.Role != diverged:
			reached++
		}
	}
	switch {
	case g.Leader == "" && g.Slots == 0 && g.Group != shard.Meta:
		r.worsen(Degraded, "Raft group %d has no leader, but it owns no slots, so clients are not affected", g.Group)
	case g.Leader == "":
		r.worsen(Down, "Raft group %d has no leader", g.Group)
	case reached < voters:
		r.worsen(Degraded, "Raft group %d has only %d of %d voting replicas available", g.Group, reached, voters)
	case len(waiting) > copies-voters:
		for _, p := range waiting {
			g.CatchingUp = append(g.CatchingUp, p.Node)
			r.worsen(Degraded, "the replica of Raft group %d on node %s is still catching up and cannot vote yet", g.Group, p.Node)
		}
	}
}

func (r *ClusterReport) worsen(to Health, format string, args ...any) {
	if r.Health == Healthy || to == Down {
		r.Health = to
	}
	r.Reasons = append(r.Reasons, fmt.Sprintf(format, args...))
}

// absent is the role of a replica that its node has not set up yet.
const absent = "absent"

func nodeReport(n *shard.Node, a answer) NodeReport {
	out := NodeReport{Node: n.ID, Client: n.Client, Peer: n.Peer, Zone: n.Zone, State: "active"}
	if n.State == shard.Leaving {
		out.State = "leaving"
	}
	if a.err != nil {
		out.Error = a.err.Error()
		return out
	}
	s := a.status
	out.Reachable, out.SlowDisk, out.Slow = s.Node == n.ID, s.Health.SlowDisk, string(s.Health.Slow)
	out.Level, out.KeyIDs, out.BeforeSend, out.ClockOffsetMS, out.Email = s.Level, s.KeyIDs, s.BeforeSend, s.Clock.OffsetMS, s.Email
	out.Version, out.UptimeMS, out.FreeBytes, out.DiskFull, out.LogBytes = s.Version, s.UptimeMS, s.FreeBytes, s.DiskFull, s.LogBytes
	out.Replicas, out.Draining, out.Erasures, out.ErasureMS = len(s.Groups), s.Stopping, s.Erasures, s.ErasureMS
	for _, g := range s.Groups {
		out.FilesMissing += g.FilesMissing
		out.FilesLost += g.FilesLost
	}
	return out
}

func groupReport(g *shard.Group, slots int, answers map[shard.NodeID]answer) GroupReport {
	out := GroupReport{Group: g.ID, Slots: slots, Replicas: []ReplicaReport{}}
	var commit uint64
	var voters []shard.NodeID
	for _, id := range g.Replicas {
		a := answers[id]
		r := ReplicaReport{Node: id, Role: unreachable}
		if a.err == nil && a.status.Node == id {
			r.Role = absent
		}
		if slices.ContainsFunc(a.status.Diverged, func(d shard.Divergence) bool { return d.Group == g.ID }) {
			r.Role = diverged
		}
		for i := range a.status.Groups {
			s := &a.status.Groups[i]
			if s.Group != g.ID {
				continue
			}
			r = ReplicaReport{Node: id, Role: s.State, Term: s.Term, First: s.First, Last: s.Last, Commit: s.Commit, Applied: s.Applied, Bytes: s.Bytes}
			r.incoming = s.Copy
			out.Files, out.FileBytes = max(out.Files, s.Files), max(out.FileBytes, s.FileBytes)
			// Of two that say they lead, the one of the later term does. It goes on
			// serving while its members change.
			if (s.Leads || s.Changing) && s.Term >= out.Term {
				out.Leader, out.Term, out.Last, out.Applied, out.Level, voters = id, s.Term, s.Last, s.Applied, s.Level, s.Voters
			}
		}
		commit, out.Bytes = max(commit, r.Commit), max(out.Bytes, r.Bytes)
		out.Replicas = append(out.Replicas, r)
	}
	for i := range out.Replicas {
		r := &out.Replicas[i]
		r.Voter = slices.Contains(voters, r.Node)
		if r.Role != unreachable && r.Role != diverged && commit > r.Applied {
			r.Lag = commit - r.Applied
		}
	}
	slices.SortFunc(out.Replicas, func(a, b ReplicaReport) int { return cmp.Compare(a.Node, b.Node) })
	return out
}
