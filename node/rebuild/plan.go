package rebuild

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/disk"
	"github.com/chatnode/chatnode/internal/humanize"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/placement"
	"github.com/chatnode/chatnode/shard/store"
)

// roomLeast is the disk space that a new data directory needs in addition to the space for its rows. It covers the Raft
// log segments and the free space that a node requires to start.
const roomLeast = 64 << 20

// Plan has the decisions that are made before anything is written. A resumed command follows the same plan. It contains no secrets.
type Plan struct {
	Cluster       string // ID of the new cluster
	From          Origin
	Later         map[shard.GroupID]shard.SlotSet // see [backup.Deletions.Groups]
	LeaveInBucket bool
	Nodes         []shard.Node // the first one creates the cluster
	Replicas      [][]Replica  // of each Raft group, starting with group 1; the first replica is the one that is built

	// These fields are for a [Participant].
	Order     string // see [Order.Fingerprint]
	StartOver bool   // the plan replaces any other
	Backup    string // name of the full backup
	Points    string // see [Opened.Points]
	Extent    *backup.Extent
	Findings  []Finding
}

// Replica places a Raft group on a node.
type Replica struct {
	Node int         // index into [Plan.Nodes]
	Old  *OldReplica // nil unless the node has a replica of the old cluster to start from
}

// Machine describes a node that takes part.
type Machine struct {
	shard.Node
	DataDir       string
	FreeBytes     uint64
	ReserveBytes  uint64 // must stay free for the node to accept writes
	FilesFree     uint64 // free space for attachments, if they have a file system of their own
	SeparateFiles bool
	AtOnce        int // the number of Raft groups that it builds concurrently
}

func (o *Options) describe(n shard.Node) (m Machine, err error) {
	m = Machine{Node: n, DataDir: o.DataDir, AtOnce: groupsAtOnce()}
	if o.Serial {
		m.AtOnce = 1
	}
	if m.FreeBytes, err = o.Free(o.DataDir); err == nil && o.FilesDir != "" {
		m.SeparateFiles, err = o.filesApart()
	}
	if err == nil && m.SeparateFiles {
		m.FilesFree, err = o.Free(o.FilesDir)
	}
	if err != nil {
		return m, fmt.Errorf("check free disk space: %w", err)
	}
	return m, nil
}

func (o *Options) filesApart() (bool, error) {
	if err := o.Disk.MkdirAll(o.FilesDir, 0o700); err != nil {
		return false, err
	}
	data, errData := o.Disk.Stat(o.DataDir)
	files, errFiles := o.Disk.Stat(o.FilesDir)
	err := errors.Join(errData, errFiles)
	return err == nil && !disk.SameDevice(data, files), err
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

func (p *Plan) setLater(later *backup.Deletions) (err error) {
	if later != nil {
		p.Later, err = later.Groups()
	}
	return err
}

func (p *Plan) regroups() bool { return len(p.Replicas) != p.From.Groups }

// fileShare is the expected size of one Raft group's attachments.
func (p *Plan) fileShare() uint64 {
	return p.From.FileBytes / uint64(len(p.Replicas))
}

// place assigns the Raft groups that have no replicas yet to the machines, and checks that each machine has room for its share.
func (p *Plan) place(machines []Machine, replicas int) error {
	view := &placement.View{Map: &shard.Map{Groups: make([]shard.Group, 1+len(p.Replicas))}, Nodes: map[shard.NodeID]placement.NodeView{}}
	index, largest := map[shard.NodeID]int{}, slices.Max(p.From.sizes(len(p.Replicas)))
	for i := range machines {
		m := &machines[i]
		p.Nodes, index[m.ID] = append(p.Nodes, m.Node), i
		free := int64(m.FreeBytes+m.FilesFree) - int64(m.ReserveBytes+roomLeast+largest)
		view.Nodes[m.ID] = placement.NodeView{Up: true, FreeBytes: max(free, 1)}
	}
	view.Map.Nodes = p.sortedNodes()
	var sizes []int64
	for i, size := range p.From.sizes(len(p.Replicas)) {
		view.Map.Groups[i+1] = shard.Group{ID: shard.GroupID(i + 1), Replicas: p.voters(i)}
		sizes = append(sizes, int64(withMargin(size)+p.fileShare()))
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

// withMargin allows for the tables that are rewritten while a Raft group is built.
func withMargin(bytes uint64) uint64 { return bytes + bytes/10 }

// need returns the space that a node needs for rows and for attachments.
func (p *Plan) need(node, atOnce int) (rows, files uint64) {
	var built []uint64
	for i, size := range p.From.sizes(len(p.Replicas)) {
		for at, r := range p.Replicas[i] {
			switch {
			case r.Node != node:
				continue
			case r.Old != nil:
				rows += r.Old.Unlinked + size/10
			default:
				rows, files = rows+withMargin(size), files+p.fileShare()
			}
			if at == 0 {
				built = append(built, size)
			}
		}
	}
	if len(built) == 0 {
		return rows, files
	}
	slices.Sort(built)
	var temporary uint64
	if p.regroups() {
		temporary = slices.Max(p.From.sizes(p.From.Groups))
	} else if p.From.Groups > 1 { // a group is assembled from a temporary copy if one of its slots was moving
		temporary = built[len(built)-1]
	}
	if p.Later != nil {
		temporary += max(temporary, built[len(built)-1]) * uint64(min(atOnce, len(built)))
	}
	return rows + temporary, files
}

func (p *Plan) checkRoom(node int, m *Machine) error {
	rows, files := p.need(node, m.AtOnce)
	need, free, where := rows+roomLeast+m.ReserveBytes, m.FreeBytes, m.DataDir
	if p.LeaveInBucket && p.Findings == nil { // it is unknown how many attachments are in the bucket
		files = 0
	}
	if !m.SeparateFiles {
		need += files
	} else if free >= need {
		need, free, where = files, m.FilesFree, "files.dir"
	}
	switch {
	case free >= need:
		return nil
	case len(p.Nodes) == 1:
		return chat.Plain(op, chat.DiskFull, fmt.Sprintf("only %d bytes are free in %s, but %d are needed: free some space or use a directory on a larger disk",
			free, where, need), nil)
	}
	return chat.Plain(op, chat.DiskFull, fmt.Sprintf("node %s has only %s free in %s, but needs %s: free some space, use larger disks or add nodes",
		m.ID, humanize.Bytes(int64(free)), where, humanize.Bytes(int64(need))), nil)
}
