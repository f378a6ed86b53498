package seglog

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/internal/tuning/uring"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// Options configure a segment log. The zero value is usable.
type Options struct {
	store.LogOptions
	SegmentBytes int64 // of one segment file; 0 means DefaultSegmentBytes
	CacheBytes   int64 // of recent entries kept in memory; 0 means DefaultCacheBytes
	FilesMax     int   // of segments kept open, the newest; 0 means DefaultFilesMax
	FS           FS    // nil means the real file system
	IOUring      bool  // write through io_uring if the kernel permits it
}

// The defaults of [Options], and the limits that have no option.
const (
	DefaultSegmentBytes = 8 << 20
	DefaultCacheBytes   = 16 << 20
	DefaultFilesMax     = 512
	segmentBytesMin     = 3 * segHeadBytes
	segmentBytesMax     = 1 << 30
	chunkBytes          = 512 << 10
	pendingBytesMax     = 64 << 20 // more than this waiting for the disk makes Append wait
	sparesMax           = 8        // emptied segments kept for re-use
	spareAge            = 4 * time.Second
	groupsMax           = 1 << 16
)

// segLog implements [store.Log].
type segLog struct {
	fs    FS
	dir   string
	opts  Options
	log   *slog.Logger
	fatal *store.Fatal
	quit  chan struct{} // closed first of all: writes wait for space no longer
	open  bool          // set before the goroutines run

	ring        *uring.Ring // used only by the writer; nil during recovery, and without io_uring
	ringFailed  time.Time   // used only by the writer
	writerDone  chan struct{}
	cleanerDone chan struct{}
	clean       wake.Signal // wakes the cleaner
	growing     *spareFile  // the cleaner's own
	lacking     bool        // the cleaner's own: it could prepare no segment
	purging     wake.Mutex  // one Purge at a time

	mu      sync.Mutex // guards the rest, and the fields of groups, segments and chunks
	work    sync.Cond  // the writer waits on it
	synced  sync.Cond  // after each sync, when a reader leaves, and at the end
	idle    bool       // the writer waits
	closing bool
	groups  map[shard.GroupID]*group
	segs    []*segment // in order; appends go to the last one
	next    *segment   // the one after the last, as soon as it has a file or is about to
	naming  *segment   // whose file is being made ready by the cleaner
	spares  []string   // names of files ready to become segments
	spareNo uint64
	begun   [sparesMax]time.Time // when appends to the newest segments began
	purge   *purge               // what the cleaner is asked for, nil for nothing
	purged  uint64               // segments up to this number are not used again

	cur       *chunk // where records go; nil before the first
	block     openBlock
	nextBlock uint64
	durable   uint64 // number of the last durable block
	chore     uint64 // the block that makes work for the cleaner when it is durable, 0 for none
	parts     []part // closed blocks that the writer has not taken
	partsFree []part // memory of the parts that the writer has done
	dirty     []*group
	pending   int64 // bytes of blocks that are not durable

	cache      []*chunk // oldest first
	cacheBytes int64

	stats   store.LogStats
	started time.Time // of the running write, zero when none runs
	calls   []call    // the writer's own
}

// Open opens or makes the log in dir. A torn end, which a crash leaves, is cut;
// any other damage is [store.ErrCorrupt].
func Open(dir string, o Options) (store.Log, error) {
	l := &segLog{
		fs:          o.FS,
		dir:         dir,
		opts:        o,
		log:         o.Logger,
		fatal:       store.NewFatal(o.OnFatal),
		quit:        make(chan struct{}),
		writerDone:  make(chan struct{}),
		cleanerDone: make(chan struct{}),
		clean:       wake.New(),
		groups:      make(map[shard.GroupID]*group),
	}
	l.work.L, l.synced.L = &l.mu, &l.mu
	if l.fs == nil {
		l.fs = On(disk.OS)
	}
	if l.log == nil {
		l.log = slog.New(slog.DiscardHandler)
	}
	l.opts.SegmentBytes = cmp.Or(l.opts.SegmentBytes, DefaultSegmentBytes)
	l.opts.CacheBytes = cmp.Or(l.opts.CacheBytes, DefaultCacheBytes)
	l.opts.FilesMax = cmp.Or(l.opts.FilesMax, DefaultFilesMax)
	l.opts.FilesMax = max(l.opts.FilesMax, filesKept)
	if n := l.opts.SegmentBytes; n < segmentBytesMin || n > segmentBytesMax {
		return nil, fmt.Errorf("the Raft log segment size of %d bytes must be between %d and %d", n, segmentBytesMin, segmentBytesMax)
	}
	if err := l.recover(); err != nil {
		return nil, errors.Join(fmt.Errorf("open the Raft log in %s: %w", dir, err), l.closeFiles())
	}
	l.open = true
	go l.write()
	go l.runCleaner()
	l.wakeCleaner()
	return l, nil
}

// Group implements [store.Log].
func (l *segLog) Group(id shard.GroupID) (store.GroupLog, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if err := l.usable(); err != nil {
		return nil, err
	}
	if len(l.groups) >= groupsMax {
		return nil, fmt.Errorf("the log store can hold at most %d Raft groups", groupsMax)
	}
	return l.group(id), nil
}

func (l *segLog) group(id shard.GroupID) *group {
	g, ok := l.groups[id]
	if !ok {
		g = &group{l: l, id: id}
		l.groups[id] = g
	}
	return g
}

// usable says whether the log takes calls; mu is held.
func (l *segLog) usable() error {
	if err := l.fatal.Err(); err != nil {
		return err
	}
	if l.closing {
		return store.ErrClosed
	}
	return nil
}

// Groups implements [store.Log].
func (l *segLog) Groups() []shard.GroupID {
	l.mu.Lock()
	defer l.mu.Unlock()
	ids := slices.Sorted(maps.Keys(l.groups))
	return slices.DeleteFunc(ids, func(id shard.GroupID) bool { return l.groups[id].empty() })
}

// Drop implements [store.Log].
func (l *segLog) Drop(id shard.GroupID) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if err := l.usable(); err != nil {
		return err
	}
	g, ok := l.groups[id]
	if !ok {
		return nil
	}
	l.put(kindDrop, id, &store.LogEntry{})
	g.cut(0, 0)
	g.stable = nil
	return l.waitBlock(l.block.number)
}

// waitBlock blocks until a block is durable; mu is held.
func (l *segLog) waitBlock(number uint64) error {
	for l.durable < number {
		if err := l.fatal.Err(); err != nil {
			return err
		}
		l.synced.Wait()
	}
	return nil
}

// Stats implements [store.Log].
func (l *segLog) Stats() store.LogStats {
	l.mu.Lock()
	defer l.mu.Unlock()
	s := l.stats
	s.Segments = len(l.segs)
	for _, seg := range l.segs {
		s.Bytes += max(l.opts.SegmentBytes, seg.tail)
	}
	s.Bytes += int64(len(l.spares)) * l.opts.SegmentBytes
	if l.next != nil {
		s.Bytes += l.opts.SegmentBytes
	}
	if !l.started.IsZero() {
		s.SyncRunning = time.Since(l.started)
	}
	return s
}

// Close implements [store.Log].
func (l *segLog) Close() error {
	l.mu.Lock()
	if l.closing {
		l.mu.Unlock()
		<-l.writerDone
		return nil
	}
	l.closing = true
	close(l.quit)
	l.work.Broadcast()
	l.synced.Broadcast()
	l.mu.Unlock()
	<-l.writerDone // it has written what was left
	l.wakeCleaner()
	<-l.cleanerDone
	l.mu.Lock()
	for l.reading() {
		l.synced.Wait()
	}
	l.mu.Unlock()
	err := l.fatal.Err()
	if errors.Is(err, store.ErrClosed) {
		l.log.Warn("the disk is full, so the last Raft log entries were not written; none of them had been acknowledged")
		err = nil
	}
	return errors.Join(err, l.closeFiles())
}

func (l *segLog) reading() bool {
	return slices.ContainsFunc(l.segs, func(s *segment) bool { return s.readers > 0 })
}

func (l *segLog) closeFiles() error {
	var errs []error
	for _, s := range append(l.segs, l.next) {
		if s != nil && s.file != nil {
			errs = append(errs, s.file.Close())
			s.file = nil
		}
	}
	return errors.Join(errs...)
}
