package rebuild

import (
	"fmt"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/disk"
	"github.com/chatnode/chatnode/internal/humanize"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// This file measures the free disk space of each node, and compares it with what a plan needs there.

// roomLeast is the disk space that a new data directory needs in addition to the space for its rows. It covers the Raft
// log segments and the free space that a node requires to start.
const roomLeast = 64 << 20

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
	data, err := o.Disk.Stat(o.DataDir)
	if err != nil {
		return false, err
	}
	files, err := o.Disk.Stat(o.FilesDir)
	if err != nil {
		return false, err
	}
	return !disk.SameDevice(data, files), nil
}

// countReusable adds the space of an unfinished restore to the free space. Its stores are deleted, and its attachments are used again.
func (s *session) countReusable(m *Machine) error {
	rows, err := datadir.StateBytes(s.dir)
	if err != nil {
		return err
	}
	var files uint64
	if !datadir.HasAbandoned(s.dir) {
		if files, err = disk.TreeBytes(s.o.Disk, s.o.filesRoot()); err != nil {
			return err
		}
	}
	m.FreeBytes += rows
	if m.SeparateFiles {
		m.FilesFree += files
	} else {
		m.FreeBytes += files
	}
	return nil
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
	if p.LeaveInBucket && !p.isRecovery() { // it is unknown how many attachments are in the bucket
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

func explainSpace(err error, path string) error {
	if store.IsNoSpace(err) {
		return chat.Plain(op, chat.DiskFull, fmt.Sprintf("no disk space is left in %s: free some space or use a directory on a larger disk", path), err)
	}
	return err
}
