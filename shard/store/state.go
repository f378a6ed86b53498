package store

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/chatnode/chatnode/internal/tuning/cpubudget"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/shard"
)

// installPrefix begins the names of the tables that an install writes. They are
// orphans when the process starts: a finished install has moved them.
const installPrefix = "install-"

// GroupsMax bounds the groups of one node's state.
const GroupsMax = 1 << 16

// State is the replicated state of all groups of a node. Its methods may be
// called from any goroutine.
type State struct {
	db       *pebble.DB
	opts     *pebble.Options
	dir      string
	fs       vfs.FS
	log      *slog.Logger
	fatal    *Fatal
	numbers  numbers
	cache    *blockCache
	reserve  *Reserve
	engine   *Engine
	cpu      *cpubudget.Budget
	urgency  compactionUrgency
	mem      budget
	merges   sync.Pool     // of *merge
	overlays sync.Pool     // of *overlay
	tables   atomic.Uint64 // names of tables
	rowsRead atomic.Uint64 // by views that are closed
	loaded   atomic.Int64  // when a large table was last flushed, as mono.Now; 0 before the first

	levelBytes, baseTableBytes int64 // see [Sizes]
	blockBytes                 int

	readers      readers
	changeBudget changeBudget
	opaqueKeys   func(first, last []byte) bool // see [StateOptions]
	copyRows     bool                          // see [StateOptions]
	sums         tableSums

	stop      chan struct{} // closed by Close
	compacted wake.Signal   // holds one; sent to after a compaction
	wg        sync.WaitGroup

	mu     wake.Mutex // guards groups and changes of closed; held while a group is read from its tables
	groups map[shard.GroupID]*GroupState
	closed atomic.Bool // every view reads it, so that needs no lock

	flushMu wake.Mutex // one layer is written at a time, and none while a range is replaced

	purgeMu     wake.Mutex               // one purge runs at a time; taken before flushMu
	purgeSplits atomic.Pointer[[][]byte] // the sorted keys at which its compactions start a new table, nil if there is none

	forgottenPurged atomic.Bool // [State.PurgeForgotten] has nothing left to do
}

// OpenState opens or makes the state in dir.
func OpenState(dir string, o StateOptions) (*State, error) {
	s := &State{
		dir:        dir,
		fs:         o.FS,
		numbers:    numbers{o.Number},
		opaqueKeys: o.OpaqueKeys,
		copyRows:   o.CopyRows,
		reserve:    o.Reserve,
		cpu:        o.CPU,
		log:        o.Logger,
		fatal:      NewFatal(o.OnFatal),
		merges:     sync.Pool{New: func() any { return new(merge) }},
		overlays:   sync.Pool{New: func() any { return new(overlay) }},
		stop:       make(chan struct{}),
		compacted:  wake.New(),
		groups:     make(map[shard.GroupID]*GroupState),
	}
	o.BufferBytes = cmp.Or(o.BufferBytes, DefaultBufferBytes)
	if o.BufferBytes < 0 || o.BufferBytes > bufferBytesMax {
		return nil, fmt.Errorf("open state: buffer size of %d bytes must be between 0 and %d", o.BufferBytes, int64(bufferBytesMax))
	}
	s.mem.init(o.BufferBytes)
	s.levelBytes, s.baseTableBytes = cmp.Or(o.LevelBytes, lBaseMax), cmp.Or(o.TableBytes, baseTableBytes)
	s.blockBytes = cmp.Or(o.BlockBytes, blockBytes)
	if s.fs == nil {
		s.fs = LocalDisk().Pebble
	}
	if s.log == nil {
		s.log = slog.New(slog.DiscardHandler)
	}
	s.engine = NewEngine(EngineOptions{
		Name: "state", FS: s.fs, Logger: s.log, Fatal: s.fatal, Reserve: s.reserve, Quit: s.stop, OnDamage: o.OnDamage,
		Compactions: cmp.Or(o.Compactions, runtime.GOMAXPROCS(0)/coresPerCompaction), FullDepthPurges: o.FullDepthPurges,
	})
	opts := s.pebbleOptions()
	s.cache = newBlockCache(max(cmp.Or(o.CacheBytes, DefaultCacheBytes), 0), o.CacheBytesMax)
	opts.Cache = s.cache.Cache
	opts.FileCache = OpenTables(o.TablesMax)
	opts.EnsureDefaults()
	defer s.cache.Unref() // the database holds its own reference
	defer opts.FileCache.Unref()
	db, err := s.engine.Open(dir, opts)
	if err != nil {
		return nil, readError(dir, err)
	}
	s.db, s.opts = db, opts
	if err := s.removeOrphans(); err != nil {
		return nil, errors.Join(fmt.Errorf("open state: %w", err), db.Close())
	}
	if err := s.completeInstalls(); err != nil {
		return nil, errors.Join(fmt.Errorf("open state: %w", err), s.engine.Close())
	}
	if s.tableBytes() == 0 { // after a failure, PurgeForgotten writes the file or reports the error
		s.forgottenPurged.Store(s.writeCursor([]byte(cursorEnd)) == nil)
	}
	s.cache.fit(s.tableBytes())
	s.engine.Begin()
	s.wg.Go(s.flusher)
	return s, nil
}

// removeOrphans deletes what interrupted installs, flushes and snapshots left behind.
func (s *State) removeOrphans() error {
	names, err := s.fs.List(s.dir)
	if err != nil {
		return err
	}
	for _, name := range names {
		temporary := strings.HasPrefix(name, installPrefix) || strings.HasPrefix(name, flushPrefix) || strings.HasPrefix(name, pinnedPrefix)
		if !temporary || name == cursorFile || name == sumsFile {
			continue
		}
		if err := s.fs.RemoveAll(s.fs.PathJoin(s.dir, name)); err != nil {
			return err
		}
		s.log.Info("removed an incomplete table file that an earlier run left in the state store", "file", name)
	}
	return nil
}

// Group gives the state of g, an empty one when g is new.
func (s *State) Group(g shard.GroupID) (*GroupState, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed.Load() {
		return nil, ErrClosed
	}
	if gs, ok := s.groups[g]; ok {
		return gs, nil
	}
	if len(s.groups) >= GroupsMax {
		return nil, fmt.Errorf("a node can hold at most %d Raft groups", GroupsMax)
	}
	gs, err := openGroup(s, g)
	if err != nil {
		return nil, err
	}
	s.groups[g] = gs
	return gs, nil
}

// Err returns the error after which the store accepts no more writes, or nil.
func (s *State) Err() error { return s.fatal.Err() }

// Close makes the state durable and frees the files. It waits briefly for views and
// snapshots, but installs must have been closed. After a failed write it frees nothing: the
// process is to end. What finds no space stays in the log, from which it comes back.
func (s *State) Close() error {
	s.mu.Lock()
	if s.closed.Load() {
		s.mu.Unlock()
		return nil
	}
	s.closed.Store(true)
	s.mu.Unlock()
	close(s.stop)
	s.awaitReaders()
	err := s.fatal.Outlast(s.finish)
	if errors.Is(err, ErrClosed) {
		s.log.Warn("the disk is full, so recent state changes were not written to disk; they will be recovered from the Raft log at the next start")
		s.wg.Wait()
		if err = s.engine.Close(); errors.Is(err, ErrClosed) {
			return nil
		}
	}
	return err
}

func (s *State) finish() error {
	s.wg.Wait()
	for _, g := range s.groups { // no more are added
		if err := g.barrier(); err != nil {
			return err // the engine is left as it is: it may hold its own locks
		}
	}
	return s.engine.Close()
}
