package rebuild

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/placement"
	"github.com/chatnode/chatnode/shard/store"
)

// Plan has the decisions that are made before anything is written. A resumed command follows the same plan. It contains no secrets.
// Each node saves it as JSON, which later releases must be able to read.
type Plan struct {
	Cluster       string // ID of the new cluster
	From          Origin
	Later         map[shard.GroupID]shard.SlotSet // see [backup.Deletions.Groups]
	LeaveInBucket bool
	Nodes         []shard.Node // the first one creates the cluster
	Replicas      [][]Replica  // of each Raft group, starting with group 1; the first replica is the one that is built

	// These fields are for a [Participant].
	Fingerprint string `json:"Order"` // see [Spec.Fingerprint]
	StartOver   bool   // the plan replaces any other
	Backup      string // name of the full backup
	Points      string // see [OpenReply.Points]
	Extent      *backup.Extent
	Findings    []Finding // nil unless this is a recovery

	Bucket *BucketPlan `json:",omitempty"` // nil unless all nodes can use the same bucket for attachments
}

// Replica places a Raft group on a node.
type Replica struct {
	Node int         // index into [Plan.Nodes]
	Old  *OldReplica // nil unless the node has a replica of the old cluster to start from

	HasFileBytes uint64 `json:",omitempty"` // the attachments of that replica
}

// setGroups sets the number of Raft groups; 0 keeps the old cluster's.
func (p *Plan) setGroups(groups int) error {
	from := &p.From
	if groups = cmp.Or(groups, from.Groups); groups < 1 || groups > shard.GroupsMax {
		return chat.Plain(op, chat.Invalid, fmt.Sprintf("a cluster cannot have %d Raft groups: set --groups between 1 and %d", groups, shard.GroupsMax), nil)
	}
	if groups > max(from.Groups, shard.GroupsBeforeLevel6) && from.Level < fsm.Level6 {
		return chat.Plain(op, chat.Invalid, fmt.Sprintf("a cluster of more than 256 Raft groups requires feature level 6, but the data has level %d: "+
			"set --groups to at most 256, and afterwards run chatnode upgrade --finalize and chatnode groups add", from.Level), nil)
	}
	if from.Level > fsm.LevelMax {
		return store.TooNew(from.Level)
	}
	p.Replicas = make([][]Replica, groups)
	return nil
}

func (p *Plan) isRecovery() bool { return p.Findings != nil }

// regroups reports whether the number of Raft groups changes.
func (p *Plan) regroups() bool { return len(p.Replicas) != p.From.Groups }

// keepsReplica reports whether the Raft group at an index is recovered in place.
func (p *Plan) keepsReplica(i int) bool { return len(p.Replicas[i]) > 0 && p.Replicas[i][0].Old != nil }

// fileShare is the expected size of one Raft group's attachments.
func (p *Plan) fileShare() uint64 {
	return p.From.FileBytes / uint64(len(p.Replicas))
}

// keepOldReplicas keeps each usable replica of a recovery on its node, up to the given number for each Raft group. The new cluster adds the
// missing replicas while it serves.
func (p *Plan) keepOldReplicas(old *OldCluster, replicas int) {
	for i, usable := range old.usable[1:] { // without the meta group
		for _, r := range usable[:min(len(usable), replicas)] {
			best := usable[0]
			shared, _ := r.Shared(&best.OfflineState)
			if r == best {
				shared = best.Index
			}
			p.Replicas[i] = append(p.Replicas[i], Replica{
				Node: r.dir.index, HasFileBytes: r.size.Attachments.Small,
				Old: &OldReplica{Chosen: best.dir.index, Shared: shared, Last: best.Index, Unlinked: r.size.Unlinked},
			})
		}
	}
}

// place assigns the Raft groups that have no replicas yet to the machines, and checks that each machine has room for its share.
func (p *Plan) place(machines []Machine, replicas int) error {
	index, largest := map[shard.NodeID]int{}, slices.Max(p.From.sizes(len(p.Replicas)))
	for i := range machines {
		p.Nodes, index[machines[i].ID] = append(p.Nodes, machines[i].Node), i
	}
	view := p.view()
	for i := range machines {
		m := &machines[i]
		free := int64(m.FreeBytes+m.FilesFree) - int64(m.ReserveBytes+roomLeast+largest)
		view.Nodes[m.ID] = placement.NodeView{Up: true, FreeBytes: max(free, 1)}
	}
	var sizes []int64
	files := p.nodeFileBytes()
	for i, size := range p.From.sizes(len(p.Replicas)) {
		bytes := withMargin(size) + files[i]
		if h := machines[0].Headroom; h != nil && h.SearchIndex {
			bytes += size * indexPercent / 100
		}
		sizes = append(sizes, int64(bytes))
	}
	for i, nodes := range placement.Restored(view, placement.Rules{Replicas: replicas, MetaVoters: 1}, sizes) {
		for _, id := range nodes[len(p.Replicas[i]):] {
			p.Replicas[i] = append(p.Replicas[i], Replica{Node: index[id]})
		}
	}
	p.spreadWork()
	var errs []error
	for i := range machines {
		errs = append(errs, p.checkRoom(i, &machines[i]))
	}
	return errors.Join(errs...)
}

// view describes the plan to the placement planner. All nodes are up, and their free space is unknown.
func (p *Plan) view() *placement.View {
	v := &placement.View{Map: &shard.Map{Nodes: p.sortedNodes(), Groups: make([]shard.Group, 1)}, Nodes: map[shard.NodeID]placement.NodeView{}}
	for _, n := range p.Nodes {
		v.Nodes[n.ID] = placement.NodeView{Up: true}
	}
	for i := range p.Replicas {
		v.Map.Groups = append(v.Map.Groups, shard.Group{ID: groupAt(i), Replicas: p.voters(i)})
	}
	return v
}

// spreadWork makes each node build about equally many Raft groups.
func (p *Plan) spreadWork() {
	builds := make([]int, len(p.Nodes))
	for _, replicas := range p.Replicas {
		if replicas[0].Old == nil {
			slices.SortStableFunc(replicas, func(a, b Replica) int { return builds[a.Node] - builds[b.Node] })
			builds[replicas[0].Node]++
		}
	}
}

func (p *Plan) sortedNodes() []shard.Node {
	return slices.SortedFunc(slices.Values(p.Nodes), func(a, b shard.Node) int { return cmp.Compare(a.ID, b.ID) })
}

// voters returns the nodes of the Raft group at an index of [Plan.Replicas].
func (p *Plan) voters(i int) (ids []shard.NodeID) {
	for _, r := range p.Replicas[i] {
		ids = append(ids, p.Nodes[r.Node].ID)
	}
	return ids
}
