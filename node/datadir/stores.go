package datadir

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/internal/tuning/cpubudget"
	"github.com/chatnode/chatnode/internal/tuning/memlimit"
	"github.com/chatnode/chatnode/node/fdbudget"
	"github.com/chatnode/chatnode/shard/store"
	"github.com/chatnode/chatnode/shard/store/boltlog"
	"github.com/chatnode/chatnode/shard/store/pebblelog"
	"github.com/chatnode/chatnode/shard/store/seglog"
)

// Options configure how the stores of a data directory are opened.
type Options struct {
	store.LogOptions
	Kind            string // Raft log storage engine; one of [LogKinds]
	CacheBytes      int64  // size of the state's block cache; 0 selects the default
	CacheBytesMax   int64  // see [store.StateOptions]
	FullDepthPurges bool   // see [store.StateOptions]
	CopyRows        bool   // see [store.StateOptions]
	IOUring         bool   // see [seglog.Options]
	Files           fdbudget.Shares
	CPU             *cpubudget.Budget
	OnDamage        func() // see [store.StateOptions]
}

// Stores are the Raft log and the state store, which all of a node's Raft groups share.
type Stores struct {
	Logs  store.Log
	State *store.State
}

// OpenStores opens the stores of a data directory, and creates any that are missing. It creates the Raft log first, so
// that a directory that has lost its identity file is not mistaken for an empty one. New subdirectories get mode 0700.
// With Pebble's default mode, all users who can read the data directory could also read the messages. Existing
// subdirectories keep their mode.
func OpenStores(dir *store.Dir, o Options) (Stores, error) {
	if err := removeDiscarded(dir); err != nil { // left over from an interrupted repair
		return Stores{}, err
	}
	for _, name := range []string{logDir(o.Kind), stateDir} {
		if err := dir.Disk().MkdirAll(dir.Join(name), 0o700); err != nil {
			return Stores{}, err
		}
		if err := removeOptions(dir.Disk(), dir.Join(name)); err != nil {
			return Stores{}, err
		}
	}
	if err := disk.SyncDir(dir.Disk(), dir.Path()); err != nil {
		return Stores{}, err
	}
	return openAt(dir.Disk(), dir.Join, o)
}

// removeOptions deletes the OPTIONS files that Pebble writes at each start. These files have no checksum and nothing
// depends on them, but Pebble fails to open if it cannot parse one of them.
func removeOptions(fsys disk.FS, dir string) error {
	files, err := disk.ReadDir(fsys, dir)
	for _, f := range files {
		if strings.HasPrefix(f.Name(), "OPTIONS-") {
			err = errors.Join(err, fsys.Remove(filepath.Join(dir, f.Name())))
		}
	}
	return err
}

// openAt opens the stores. The function `path` maps the name of a subdirectory to its location.
func openAt(on store.Disk, path func(name string) string, o Options) (s Stores, err error) {
	at := path(logDir(o.Kind))
	switch o.Kind {
	case "pebble":
		s.Logs, err = pebblelog.Open(at, pebblelog.Options{
			LogOptions: o.LogOptions, TablesMax: o.Files.Segments, FS: on.Pebble,
			CacheBytes: memlimit.Scale[int64](pebblelog.DefaultCacheBytes), MemtableBytes: memlimit.Scale[uint64](pebblelog.DefaultMemtableBytes),
		})
	case "bolt": // needs mmap, and therefore always uses the real file system
		s.Logs, err = boltlog.Open(at, o.LogOptions)
	default:
		s.Logs, err = seglog.Open(at, seglog.Options{
			LogOptions: o.LogOptions, FilesMax: o.Files.Segments, CacheBytes: cmp.Or(on.Sizes.Cache, memlimit.Scale[int64](seglog.DefaultCacheBytes)),
			FS: seglog.On(on.FS), IOUring: o.IOUring && on.FS == disk.OS, SegmentBytes: on.Sizes.Segment,
		})
	}
	if err != nil {
		return s, fmt.Errorf("open the Raft log: %w", err)
	}
	s.State, err = store.OpenState(path(stateDir), store.StateOptions{
		Logger: o.Logger, OnFatal: o.OnFatal, OnDamage: o.OnDamage, Reserve: o.Reserve, FS: on.Pebble,
		CacheBytes: cmp.Or(on.Sizes.Cache, o.CacheBytes), BufferBytes: cmp.Or(on.Sizes.Buffer, memlimit.Scale[int64](store.DefaultBufferBytes)),
		LevelBytes: on.Sizes.Level, TableBytes: on.Sizes.Table, TablesMax: o.Files.Tables, Number: rows.EntryNumber,
		CacheBytesMax: o.CacheBytesMax, OpaqueKeys: rows.OpaqueKeys, FullDepthPurges: o.FullDepthPurges, CopyRows: o.CopyRows, CPU: o.CPU,
	})
	if err != nil {
		return s, errors.Join(fmt.Errorf("open the state store: %w", err), s.Logs.Close())
	}
	return s, nil
}

// Close flushes and closes the stores.
func (s *Stores) Close() error { return errors.Join(s.State.Close(), s.Logs.Close()) }
