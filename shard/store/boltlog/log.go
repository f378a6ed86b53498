//go:build !(riscv64 || loong64 || mips || mipsle || mips64 || mips64le)

package boltlog

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// Log is a directory with a Bolt file for each group.
type Log struct {
	dir string
	o   store.LogOptions

	mu     sync.Mutex // guards the fields below
	groups map[shard.GroupID]*group
	closed bool

	statsMu sync.Mutex // guards stats
	stats   store.LogStats
}

var _ store.Log = (*Log)(nil)

// Open returns the log in dir. The directory is created by the first write.
func Open(dir string, o store.LogOptions) (*Log, error) {
	return &Log{dir: dir, o: o, groups: make(map[shard.GroupID]*group)}, nil
}

func (l *Log) path(g shard.GroupID) string {
	return filepath.Join(l.dir, fmt.Sprintf("group-%d.bolt", g))
}

// Group implements [store.Log].
func (l *Log) Group(id shard.GroupID) (store.GroupLog, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return nil, store.ErrClosed
	}
	if g := l.groups[id]; g != nil {
		return g, nil
	}
	g := &group{log: l, path: l.path(id)}
	switch _, err := os.Stat(g.path); {
	case err == nil:
		if err := g.open(); err != nil {
			return nil, err
		}
	case !errors.Is(err, fs.ErrNotExist):
		return nil, err
	}
	l.groups[id] = g
	return g, nil
}

// Groups implements [store.Log].
func (l *Log) Groups() (out []shard.GroupID) {
	for g := range shard.GroupID(shard.GroupsMax + 1) {
		if _, err := os.Stat(l.path(g)); err == nil {
			out = append(out, g)
		}
	}
	return out
}

// Drop implements [store.Log].
func (l *Log) Drop(id shard.GroupID) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return store.ErrClosed
	}
	if g := l.groups[id]; g != nil {
		if err := g.forget(); err != nil {
			return err
		}
	}
	if err := os.Remove(l.path(id) + purgeSuffix); err != nil && !errors.Is(err, fs.ErrNotExist) { // a crash during a purge may have left this file
		return err
	}
	switch err := os.Remove(l.path(id)); {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return err
	}
	return disk.SyncDir(disk.OS, l.dir)
}

// Stats implements [store.Log]. Bytes is the size of the open files.
func (l *Log) Stats() store.LogStats {
	l.statsMu.Lock()
	s := l.stats
	l.statsMu.Unlock()
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, g := range l.groups {
		if info, err := os.Stat(g.path); err == nil {
			s.Bytes += info.Size()
			s.Segments++
		}
	}
	return s
}

func (l *Log) synced(took time.Duration) {
	l.statsMu.Lock()
	defer l.statsMu.Unlock()
	l.stats.Syncs++
	l.stats.SyncTime += took
}

// Close implements [store.Log].
func (l *Log) Close() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return nil
	}
	l.closed = true
	var errs []error
	for _, g := range l.groups {
		errs = append(errs, g.close())
	}
	return errors.Join(errs...)
}
