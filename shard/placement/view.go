package placement

import (
	"slices"
	"time"

	"github.com/chatnode/chatnode/shard"
)

// View is the planner's input: the placement map and the status that the nodes have reported.
type View struct {
	Map   *shard.Map
	Nodes map[shard.NodeID]NodeView   // has no entry for a node that has never reported
	Group map[shard.GroupID]GroupView // has no entry for a group whose leader has not reported
}

// NodeView is the last known status of a node.
type NodeView struct {
	Up       bool
	Ending   bool                     // the node is running, but is handing over the groups that it leads
	Unsteady bool                     // it has failed recently; only the [Loop] knows this
	DownFor  time.Duration            // time since the node last responded
	Runs     map[shard.GroupID]uint64 // the applied index of each replica on the node
	Fetches  []shard.GroupID          // groups whose replica on this node is, or may be, missing attachments

	Receives  []shard.GroupID // groups whose replica on this node is receiving a snapshot, or waiting for its turn
	CopiesMax int             // see [shard.NodeStatus]

	FreeBytes int64 // free disk space; 0 if not reported
	Full      bool  // free disk space is below the reserve

	Health  shard.Health
	Stalled []shard.GroupID // groups whose replica on this node has lost its leader, or lacks an entry that is due

	Load shard.Load
}

// GroupView is the status of a Raft group, as reported by its leader.
type GroupView struct {
	Leader    shard.NodeID
	Level     uint32 // the group's feature level
	Commit    uint64
	Voters    []shard.NodeID
	Nonvoters []shard.NodeID
	Bytes     int64 // size of the group's state and attachments
}

// NewView builds a View from the status responses of the nodes. A node without a response is considered down, with a
// DownFor of zero.
func NewView(m *shard.Map, answers map[shard.NodeID]shard.NodeStatus) *View {
	v := &View{Map: m, Nodes: map[shard.NodeID]NodeView{}, Group: map[shard.GroupID]GroupView{}}
	terms, due := map[shard.GroupID]uint64{}, map[shard.GroupID]uint64{}
	for _, s := range answers {
		for _, g := range s.Groups {
			due[g.Group] = max(due[g.Group], g.Due)
		}
	}
	for i := range m.Nodes {
		id := m.Nodes[i].ID
		s, up := answers[id]
		n := NodeView{
			Up: up, Ending: s.Stopping || s.Clock.Outvoted || s.Health.Unfit(), Health: s.Health,
			Runs: map[shard.GroupID]uint64{}, FreeBytes: s.FreeBytes, Full: s.DiskFull, Load: s.Load, CopiesMax: s.CopiesMax,
		}
		for j := range s.Groups {
			g := &s.Groups[j]
			if g.Damaged == "" { // a corrupt replica must not become a voter or the leader
				n.Runs[g.Group] = g.Applied
			}
			if g.State == "candidate" || g.State == "stopped" || max(g.Last, g.Applied) < due[g.Group] {
				n.Stalled = append(n.Stalled, g.Group)
			}
			if g.FilesMissing > 0 || g.FilesUnknown {
				n.Fetches = append(n.Fetches, g.Group)
			}
			if g.Copy.Bytes > 0 {
				n.Receives = append(n.Receives, g.Group)
			}
			if g.Leads && g.Term >= terms[g.Group] {
				terms[g.Group] = g.Term
				v.Group[g.Group] = GroupView{
					Leader: id, Level: g.Level, Commit: g.Commit,
					Voters: slices.Clone(g.Voters), Nonvoters: slices.Clone(g.Nonvoters), Bytes: g.Bytes + g.FileBytes,
				}
			}
		}
		v.Nodes[id] = n
	}
	return v
}

// Dependable returns those voters of a Raft group that could form a quorum now. They run, keep up, are not slow, and reach each other
// without a relay.
func (v *View) Dependable(g shard.GroupID, voters []shard.NodeID) (dependable []shard.NodeID) {
	for _, id := range voters {
		n := v.Nodes[id]
		apart := func(other shard.NodeID) bool {
			return slices.Contains(n.Health.Unreachable, other) || slices.Contains(v.Nodes[other].Health.Unreachable, id)
		}
		if _, runs := n.Runs[g]; runs && !n.Health.Unfit() && !slices.Contains(n.Stalled, g) && !slices.ContainsFunc(dependable, apart) {
			dependable = append(dependable, id)
		}
	}
	return dependable
}
