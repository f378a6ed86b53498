package rebuild

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// This file measures the disks of each node. need.go compares them with what a plan needs there.

// Machine describes a node that takes part.
type Machine struct {
	shard.Node
	DataDir       string
	FreeBytes     uint64
	ReserveBytes  uint64 // must stay free for the node to accept writes
	FilesFree     uint64 // free space for attachments, if they have a file system of their own
	SeparateFiles bool
	AtOnce        int // the number of Raft groups that it builds concurrently

	Headroom      *Headroom   `json:",omitempty"` // nil with --no-headroom, and from release 0.8.0
	OldIndexBytes uint64      `json:",omitempty"` // of the search index in its abandoned data
	Bucket        *BucketInfo `json:",omitempty"` // nil without files.s3
}

// Headroom has the settings that determine what a node writes by itself once the new cluster serves.
type Headroom struct {
	SearchIndex  bool
	BallastBytes uint64 // in a [Machine], without the ballast file that exists
	Replicas     int
}

func (b *builder) describe(n shard.Node) (Machine, error) {
	o := &b.o
	m := Machine{Node: n, DataDir: o.DataDir, AtOnce: groupsAtOnce(), ReserveBytes: o.ReserveBytes}
	if o.Serial {
		m.AtOnce = 1
	}
	if err := b.measure(&m); err != nil {
		return m, fmt.Errorf("check free disk space: %w", err)
	}
	return m, nil
}

func (b *builder) measure(m *Machine) (err error) {
	o := &b.o
	if o.Headroom != nil {
		m.Headroom = new(*o.Headroom)
		m.Headroom.BallastBytes -= min(m.Headroom.BallastBytes, datadir.BallastBytes(b.dir))
	}
	if m.OldIndexBytes, err = disk.TreeBytes(o.Disk, b.oldIndexDir()); err != nil {
		return err
	}
	if m.FreeBytes, err = o.Free(o.DataDir); err != nil || o.FilesDir == "" {
		return err
	}
	if m.SeparateFiles, err = o.filesApart(); err != nil || !m.SeparateFiles {
		return err
	}
	m.FilesFree, err = o.Free(o.FilesDir)
	return err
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

func (b *builder) oldIndexDir() string {
	return filepath.Join(b.dir.Join(datadir.AbandonedDir), datadir.SearchDir)
}

// discardOldIndex deletes the search index of the abandoned data, which the old cluster rebuilds if it returns. It moves the index away first,
// so that a crash cannot leave a part of it.
func (b *builder) discardOldIndex() error {
	on, discarded := b.o.Disk, filepath.Join(b.work, "old-index")
	if err := on.RemoveAll(discarded); err != nil {
		return err
	}
	if _, err := on.Stat(b.oldIndexDir()); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err := on.Rename(b.oldIndexDir(), discarded); err != nil {
		return err
	}
	if err := disk.SyncDir(on, filepath.Dir(b.oldIndexDir())); err != nil {
		return err
	}
	return on.RemoveAll(discarded)
}

func explainSpace(err error, path string) error {
	if store.IsNoSpace(err) {
		return chat.Plain(op, chat.DiskFull, fmt.Sprintf("no disk space is left in %s: free some space or use a directory on a larger disk", path), err)
	}
	return err
}
