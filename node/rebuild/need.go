package rebuild

import (
	"fmt"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/placement"
)

// This file computes the disk space that a plan needs on a node, from the dry run until the abandoned data is deleted. The dry run reports
// that figure, and the command refuses to begin without it.

const (
	// roomLeast is the disk space that a new data directory needs in addition to the space for its rows. It covers the Raft
	// log segments and the free space that a node requires to start.
	roomLeast = 64 << 20

	// fileSlackBytes is the most that a file system adds to a file by rounding it up to whole blocks.
	fileSlackBytes = 4 << 10

	// indexPercent is the size of a search index during its own compactions, relative to the tables. A finished one measured 35 to 47%. The
	// index of unusual text may be larger, but it then stops growing short of the reserve.
	indexPercent = 60

	// compactionBytesMax is about the most that running compactions write before they delete their input: twice the base level of the store.
	compactionBytesMax = 512 << 20
)

// Need lists what a node needs free disk space for, in bytes.
type Need struct {
	Tables      uint64 `json:"tables"`      // that are written, and not linked
	Attachments uint64 `json:"attachments"` // that stay on the node
	Temporary   uint64 `json:"temporary"`   // stores, as far as the headroom does not cover them
	Logs        uint64 `json:"logs"`
	Reserve     uint64 `json:"reserve"`

	// The headroom is for what the new cluster writes by itself once it serves. The old search index has been subtracted.
	SearchIndex     uint64 `json:"search_index"`
	Compactions     uint64 `json:"compactions"`
	MissingReplicas uint64 `json:"missing_replicas"` // their tables
	Ballast         uint64 `json:"ballast"`
}

func (n *Need) headroom() uint64 {
	return n.SearchIndex + n.Compactions + n.MissingReplicas + n.Ballast
}

// Total returns the sum of the parts.
func (n *Need) Total() uint64 {
	return n.Tables + n.Attachments + n.Temporary + n.Logs + n.Reserve + n.headroom()
}

// String lists the parts that are not zero.
func (n *Need) String() string {
	var parts []string
	for _, part := range []struct {
		name  string
		bytes uint64
	}{
		{"tables", n.Tables},
		{"attachments", n.Attachments},
		{"temporary copies", n.Temporary},
		{"search index", n.SearchIndex},
		{"compactions", n.Compactions},
		{"missing replicas", n.MissingReplicas},
		{"ballast", n.Ballast},
		{"Raft logs", n.Logs},
		{"reserve", n.Reserve},
	} {
		if part.bytes > 0 {
			parts = append(parts, part.name+" "+humanize.Bytes(int64(part.bytes)))
		}
	}
	return strings.Join(parts, ", ")
}

// withMargin allows for the tables that are rewritten while a Raft group is built.
func withMargin(bytes uint64) uint64 { return bytes + bytes/10 }

// nodeFileBytes returns the size of the attachments that each replica of each Raft group stores.
func (p *Plan) nodeFileBytes() (all []uint64) {
	sizes, expected := p.From.fileSizes(len(p.Replicas)), p.expectedInBucket()
	for i, size := range sizes {
		switch o := p.fileOptions(i); {
		case o.FillBucket || !o.changesRows():
			size.Large = 0
		case o.LeaveInBucket && expected > 0: // the bucket is assumed to have lost the same share of each group
			size.Large = uint64(float64(size.Large) * float64(p.Bucket.Lacks) / float64(expected))
		case o.LeaveInBucket:
			size.Large = 0
		}
		all = append(all, size.Small+size.Large)
	}
	return all
}

// holding is what a node gets.
type holding struct {
	built   []uint64 // the sizes of the Raft groups whose first replica it has
	tables  uint64   // of all its replicas, including the missing ones
	linked  uint64   // the part of `tables` that it shares with the abandoned data
	largest uint64   // the tables of its largest Raft group
	spare   uint64   // what it must have free beyond the size of a missing replica before it accepts that
}

// need returns the space that a node needs.
func (p *Plan) need(node int, m *Machine) Need {
	n, h := Need{Logs: roomLeast, Reserve: m.ReserveBytes}, holding{}
	files, refills := p.nodeFileBytes(), p.refills(m.Headroom)
	for i, size := range p.From.sizes(len(p.Replicas)) {
		at := slices.IndexFunc(p.Replicas[i], func(r Replica) bool { return r.Node == node })
		if at < 0 {
			if slices.Contains(refills[i], p.Nodes[node].ID) {
				n.MissingReplicas += withMargin(size)
				n.Attachments += files[i]
				h.tables, h.largest, h.spare = h.tables+size, max(h.largest, size), max(h.spare, size+files[i])
			}
			continue
		}
		r := p.Replicas[i][at]
		if links := r.Old != nil && (at == 0 || !p.fileOptions(i).changesRows()); links {
			n.Tables += r.Old.Unlinked + size/10
			h.linked += size - min(size, r.Old.Unlinked)
		} else {
			n.Tables += withMargin(size)
		}
		if measured := p.From.Files != nil; r.Old == nil || measured {
			n.Attachments += files[i] - min(files[i], r.HasFileBytes)
		}
		h.tables, h.largest = h.tables+size, max(h.largest, size)
		if at == 0 {
			h.built = append(h.built, size)
		}
	}
	if m.Headroom != nil {
		n.addHeadroom(m, &h)
	}
	// The temporary stores are deleted before the cluster starts, and the old index before they are written.
	temporary := p.temporaryBytes(h.built, m.AtOnce)
	n.Temporary = temporary - min(temporary, n.headroom())
	freed := m.OldIndexBytes
	for _, part := range []*uint64{&n.SearchIndex, &n.Compactions, &n.Temporary, &n.Tables} {
		less := min(*part, freed)
		*part, freed = *part-less, freed-less
	}
	return n
}

func (n *Need) addHeadroom(m *Machine, h *holding) {
	if m.Headroom.SearchIndex {
		n.SearchIndex = max(h.tables*indexPercent/100, m.OldIndexBytes+m.OldIndexBytes/4)
	}
	// A compaction or purge of a linked table frees nothing, and a single one can rewrite a whole Raft group. No smaller bound holds.
	n.Compactions = max(h.linked, min(h.largest, compactionBytesMax))
	n.MissingReplicas += h.spare
	n.Ballast = m.Headroom.BallastBytes
}

// refills returns, for each Raft group, the nodes to which the new cluster will copy its missing replicas. They count only as headroom.
func (p *Plan) refills(h *Headroom) [][]shard.NodeID {
	if h == nil {
		return make([][]shard.NodeID, len(p.Replicas))
	}
	return placement.Refills(p.view(), placement.Rules{Replicas: h.Replicas, MetaVoters: 1})
}

// temporaryBytes is the size of the temporary stores on a node that builds Raft groups of the given sizes.
func (p *Plan) temporaryBytes(built []uint64, atOnce int) (bytes uint64) {
	if len(built) == 0 {
		return 0
	}
	largest := slices.Max(built)
	if p.regroups() {
		bytes = slices.Max(p.From.sizes(p.From.Groups))
	} else if p.From.Groups > 1 || len(p.From.Damaged) > 0 { // a group is assembled from a temporary copy if it is damaged, or a slot was moving
		bytes = largest
	}
	if p.Later != nil {
		bytes += max(bytes, largest) * uint64(min(atOnce, len(built)))
	}
	return bytes
}

// shortage describes a file system that lacks space.
type shortage struct {
	where string
	free  uint64
	need  Need
}

// shortageOf returns nil if a node has room.
func (p *Plan) shortageOf(node int, m *Machine) *shortage {
	all := []shortage{{m.DataDir, m.FreeBytes, p.need(node, m)}}
	if m.SeparateFiles {
		all = append(all, shortage{"files.dir", m.FilesFree, Need{Attachments: all[0].need.Attachments}})
		all[0].need.Attachments = 0
	}
	for _, s := range all {
		if s.free < s.need.Total() {
			return &s
		}
	}
	return nil
}

func (p *Plan) checkRoom(node int, m *Machine) error {
	s := p.shortageOf(node, m)
	if s == nil {
		return nil
	}
	text := fmt.Sprintf("node %s has only %s free in %s, but needs %s (%s): free some space, use larger disks or add nodes",
		m.ID, humanize.Bytes(int64(s.free)), s.where, humanize.Bytes(int64(s.need.Total())), &s.need)
	if len(p.Nodes) == 1 {
		text = fmt.Sprintf("only %d bytes are free in %s, but %d are needed (%s): free some space or use a directory on a larger disk",
			s.free, s.where, s.need.Total(), &s.need)
	}
	return chat.Plain(op, chat.DiskFull, text+p.adviceForLess(node, *m), nil)
}

// adviceForLess names the options with which the node would have room.
func (p *Plan) adviceForLess(node int, m Machine) (advice string) {
	if m.Headroom == nil {
		return ""
	}
	m.Headroom = new(*m.Headroom)
	m.Headroom.SearchIndex = false
	if p.shortageOf(node, &m) == nil {
		advice = "; there is room with search.index: false"
	}
	m.Headroom = nil
	if offline := p.Fingerprint == ""; offline { // --no-headroom then leaves out the reserve too
		m.ReserveBytes = 0
	}
	if p.shortageOf(node, &m) != nil {
		return advice
	}
	advice += "; --no-headroom lets the command finish, but the new cluster may reject writes until it gets more space"
	if p.isRecovery() {
		advice += ", for example when you delete the old data by restarting each node without cluster.abandon"
	}
	return advice
}
