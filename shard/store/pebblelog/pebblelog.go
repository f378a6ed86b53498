// Package pebblelog implements [store.Log] by storing the Raft logs of all groups of a node in one Pebble database.
package pebblelog

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// Options configure the log. The zero value is usable.
type Options struct {
	store.LogOptions
	CacheBytes    int64  // of blocks in memory; 0 means DefaultCacheBytes
	TablesMax     int    // that are kept open; 0 means store.DefaultTablesMax
	MemtableBytes uint64 // 0 means DefaultMemtableBytes
	FS            vfs.FS // nil means the real file system
}

// The defaults of [Options]. Entries that are cut while they are in the
// memtable never reach a table.
const (
	DefaultCacheBytes    = 16 << 20
	DefaultMemtableBytes = 64 << 20
)

// formatMajor is Pebble's own ratchet.
const formatMajor = pebble.FormatTableFormatV6

// pebbleLog has one goroutine that syncs Pebble's log whenever something was
// appended: entries are applied without sync and so can be read at once.
type pebbleLog struct {
	db     *pebble.DB
	engine *store.Engine
	log    *slog.Logger
	fatal  *store.Fatal
	quit   chan struct{} // closed first of all: writes wait for space no longer
	ending sync.Once
	stop   chan struct{}
	done   chan struct{}
	wake   wake.Signal

	fs      freshFS
	purging sync.Mutex // one Purge at a time

	turn sync.Mutex // one batch at a time; taken before mu, and held while a batch waits for the disk

	mu      sync.Mutex // guards the rest, and the groups' fields; never held during I/O
	synced  sync.Cond  // after each sync, and at the end
	groups  map[shard.GroupID]*group
	dirty   []*group // with something that no sync covers yet
	writes  uint64   // batches applied
	durable uint64   // batches covered by a sync
	pending int64
	closed  bool
	stats   store.LogStats
	started time.Time // of the running sync, zero when none runs
	began   time.Time // of the running apply, the same
}

// Open opens or makes the log in dir.
func Open(dir string, o Options) (store.Log, error) {
	l := &pebbleLog{
		log:    o.Logger,
		fatal:  store.NewFatal(o.OnFatal),
		quit:   make(chan struct{}),
		stop:   make(chan struct{}),
		done:   make(chan struct{}),
		wake:   wake.New(),
		groups: make(map[shard.GroupID]*group),
	}
	l.synced.L = &l.mu
	if l.log == nil {
		l.log = slog.New(slog.DiscardHandler)
	}
	if o.FS == nil {
		o.FS = store.LocalDisk().Pebble
	}
	o.MemtableBytes = cmp.Or(o.MemtableBytes, DefaultMemtableBytes)
	l.fs = freshFS{o.FS, new(atomic.Bool)}
	l.engine = store.NewEngine(store.EngineOptions{
		Name: "log", FS: l.fs, Logger: l.log, Fatal: l.fatal, Reserve: o.Reserve, Quit: l.quit, FileBytes: o.MemtableBytes,
	})
	opts := l.options(o)
	defer opts.Cache.Unref() // the database holds its own reference
	defer opts.FileCache.Unref()
	db, err := l.engine.Open(dir, opts)
	if err != nil {
		if pebble.IsCorruptionError(err) {
			return nil, store.Corrupt("open log", err)
		}
		return nil, fmt.Errorf("open the Raft log: %w", err)
	}
	l.db = db
	if err := l.load(); err != nil {
		return nil, errors.Join(err, db.Close())
	}
	l.engine.Begin()
	go l.run()
	return l, nil
}

func (l *pebbleLog) options(o Options) *pebble.Options {
	o.CacheBytes = cmp.Or(o.CacheBytes, DefaultCacheBytes)
	opts := &pebble.Options{
		FormatMajorVersion:          formatMajor,
		Cache:                       pebble.NewCache(o.CacheBytes),
		FileCache:                   store.OpenTables(o.TablesMax),
		MemTableSize:                o.MemtableBytes,
		MemTableStopWritesThreshold: stopWrites,
		BytesPerSync:                1 << 20,
		CompactionConcurrencyRange:  func() (int, int) { return 1, 1 },
	}
	l.engine.Configure(opts)
	return opts
}

// Group implements [store.Log].
func (l *pebbleLog) Group(g shard.GroupID) (store.GroupLog, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return nil, store.ErrClosed
	}
	return l.group(g), nil
}

// group gives the group of id; mu is held, or nobody else knows the log yet.
func (l *pebbleLog) group(id shard.GroupID) *group {
	g, ok := l.groups[id]
	if !ok {
		g = newGroup(l, id)
		l.groups[id] = g
	}
	return g
}

// Groups implements [store.Log].
func (l *pebbleLog) Groups() []shard.GroupID {
	l.mu.Lock()
	defer l.mu.Unlock()
	ids := slices.Sorted(maps.Keys(l.groups))
	return slices.DeleteFunc(ids, func(id shard.GroupID) bool {
		g := l.groups[id]
		return g.last == 0 && !g.stable
	})
}

// Stats implements [store.Log].
func (l *pebbleLog) Stats() store.LogStats {
	m := l.db.Metrics()
	l.mu.Lock()
	defer l.mu.Unlock()
	s := l.stats
	s.Bytes = int64(m.DiskSpaceUsage())
	s.Segments = int(m.WAL.Files)
	for _, at := range []time.Time{l.started, l.began} {
		if !at.IsZero() {
			s.SyncRunning = max(s.SyncRunning, time.Since(at))
		}
	}
	return s
}

// Close implements [store.Log].
func (l *pebbleLog) Close() error {
	l.ending.Do(func() { close(l.quit) })
	err := l.fatal.Outlast(l.close)
	if errors.Is(err, store.ErrClosed) {
		l.log.Warn("the disk is full, so the last Raft log entries were not written; none of them had been acknowledged")
		return nil
	}
	return err
}

func (l *pebbleLog) close() error {
	l.turn.Lock() // nothing is applied any more, nor later
	defer l.turn.Unlock()
	l.mu.Lock()
	if l.closed {
		l.mu.Unlock()
		return nil
	}
	l.closed = true
	l.mu.Unlock()
	close(l.stop)
	<-l.done
	return l.engine.Close()
}
