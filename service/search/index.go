package search

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/internal/lru"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/tuning/cpubudget"
	"github.com/chatnode/chatnode/internal/tuning/memlimit"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// Config configures full-text search.
type Config struct {
	Index bool `json:"index" help:"maintain a full-text search index; without the index, searches scan the messages"`
}

// DefaultConfig returns the default settings. Every value of [Config] is valid.
func DefaultConfig() Config { return Config{Index: true} }

// Deps holds the dependencies of an [Index].
type Deps struct {
	Disk    store.Disk // the zero value means the local disk
	Dir     string
	Groups  func() (local, others []shard.GroupID) // the Raft groups with and without a replica on this node
	View    func(g shard.GroupID) (View, error)
	Reserve *store.Reserve // the disk's free-space reserve
	Within  time.Duration  // deadline for purging deleted text from the index files
	Tables  int            // table files to keep open
	Workers int            // conversations that may be indexed at the same time; 0 means 1
	Logger  *slog.Logger

	CPU   *cpubudget.Budget  // nil means full speed
	Clock *clustertime.Clock // nil means the system clock

	FullDepthPurges bool // see [store.StateOptions]
}

// View is a read-only snapshot of a Raft group's state.
type View interface {
	reads.FeedView
	ActiveSince(after uint64) (places [][16]byte, ok bool) // see [store.View.ActiveSince]
	WrittenSince(after uint64) (places [][16]byte, ok bool)
	Close() error
}

// Index is a node's search index. A nil Index behaves like an empty one.
type Index struct {
	Deps
	groups  progresses
	workers []*worker
	writing wake.Mutex    // held while a worker commits
	slice   time.Duration // see backlogSlice

	damaged atomic.Bool // the index must be rebuilt
	anew    bool        // a rebuild is in progress, so a corruption error may come from a message, not from the index

	waiting bool // see [Index.waitsForRoom]

	keepingUp atomic.Bool // the workers are indexing new entries, and not a backlog

	current  atomic.Int64 // everything written before this time is indexed; from mono.Now
	followed atomic.Int64 // like current, but older history may still be missing
	entries  atomic.Int64 // entries indexed since startup

	summaries *lru.Cache[reads.Place, summary] // nil if the index is disabled
	late      *lru.Cache[reads.Place, lateRange]

	mu    sync.RWMutex // read-locked while `state` is in use, write-locked while `state` is replaced
	state *store.State // nil if the index could not be opened
}

// New opens the index if it is enabled. Otherwise New deletes any existing index, which would retain deleted messages, and returns one
// that stays empty.
func New(cfg Config, d Deps) *Index {
	if cfg.Index {
		return Open(d)
	}
	if err := d.Disk.OrLocal().RemoveAll(d.Dir); err != nil {
		d.Logger.Warn("failed to delete the disabled search index, which may still contain deleted messages; delete the directory manually",
			"dir", d.Dir, "err", err)
	}
	return &Index{late: lru.New[reads.Place, lateRange](lateBytesMax)}
}

// Enabled reports whether the index is maintained.
func (x *Index) Enabled() bool { return x != nil && x.summaries != nil }

// Open opens the index. If it is missing or unreadable, Open starts a new one.
func Open(d Deps) *Index {
	d.Disk = d.Disk.OrLocal()
	x := &Index{Deps: d, summaries: lru.New[reads.Place, summary](memlimit.Scale(summariesBytesMax)), late: lru.New[reads.Place, lateRange](lateBytesMax)}
	x.slice, x.workers = backlogSlice, make([]*worker, max(d.Workers, 1))
	for i := range x.workers {
		x.workers[i] = &worker{Index: x, task: d.CPU.Task(cpubudget.Index, x.minimum)}
	}
	x.current.Store(mono.Now())
	x.followed.Store(mono.Now())
	x.open()
	return x
}

// Storage settings. The index is much smaller than the message history, and is read far less often.
const (
	cacheBytes  = 48 << 20
	bufferBytes = 8 << 20
	tablesMin   = 64
	blockBytes  = 8 << 10 // a search reads a few rows in many places, and they hardly compress
)

func (x *Index) open() {
	try := func() (err error) {
		if err = x.Disk.MkdirAll(x.Dir, 0o700); err != nil {
			return err
		}
		x.state, err = store.OpenState(x.Dir, store.StateOptions{
			Logger: x.Logger, CacheBytes: memlimit.Scale[int64](cacheBytes), BufferBytes: memlimit.Scale[int64](bufferBytes),
			BlockBytes: blockBytes,
			FS:         x.Disk.Pebble, Reserve: x.Reserve, TablesMax: max(x.Tables, tablesMin), CPU: x.CPU, FullDepthPurges: x.FullDepthPurges,
			OpaqueKeys: func(_, _ []byte) bool { return true }, // words are only in the values
			OnDamage:   func() {},                              // keep writing despite a corrupt table; the next pass detects it
		})
		return err
	}
	err := try()
	if err != nil {
		x.Logger.Warn("cannot open the search index; rebuilding it", "dir", x.Dir, "err", err)
		if err = x.Disk.RemoveAll(x.Dir); err == nil {
			err = try()
		}
	}
	if err != nil {
		x.state = nil
		x.Logger.Error("cannot create the search index; searches will scan messages instead, which is slower", "dir", x.Dir, "err", err)
	}
}

// Close closes the index, which is kept on disk for the next start.
func (x *Index) Close() error {
	if x == nil {
		return nil
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.state == nil {
		return nil
	}
	s := x.state
	x.state = nil
	return s.Close()
}

// The delay between indexing passes on an idle node, and its limit on a busy one. Each pass rewrites the unfinished block of every changed
// conversation, so fewer passes cost much less. Searches read the messages of this period from the history.
const (
	lookEvery    = 2 * time.Second
	lookEveryMax = 14 * time.Second
	busyCores    = 0.05 // several times as much as an idle node uses
)

// Run keeps the index up to date with the replicas until ctx is canceled.
func (x *Index) Run(ctx context.Context) {
	if !x.Enabled() {
		return
	}
	for more, ok := false, true; ok && ctx.Err() == nil && (more || x.rest(ctx)); {
		more, ok = x.pass(ctx)
	}
}

// rest waits for the next pass, and reports whether ctx is still active. It leaves most of the deadline for deleted text to the passes.
func (x *Index) rest(ctx context.Context) bool {
	for rested := lookEvery; mono.Sleep(ctx, lookEvery); rested += lookEvery {
		if rested+lookEvery > min(lookEveryMax, x.Within/16) || x.CPU.Foreground() < busyCores {
			return true
		}
		local, _ := x.Groups()
		x.collectAll(local)
	}
	return false
}

// pass runs one indexing pass over all Raft groups. The result `more` reports whether another pass should follow immediately. The result ok
// is false if the index can no longer be written.
func (x *Index) pass(ctx context.Context) (more, ok bool) {
	if x.damaged.Swap(false) && !x.anew || x.state != nil && len(x.state.Damaged()) > 0 {
		x.renew()
		x.anew = true
	}
	if x.state == nil {
		return false, false
	}
	if err := x.state.Err(); err != nil { // the existing index remains readable
		x.Logger.Error("cannot write to the search index; indexing is stopped until the node restarts", "dir", x.Dir, "err", err)
		return false, false
	}
	local, others := x.Groups()
	if x.Within > 0 {
		x.slice = min(backlogSlice, x.Within/16/time.Duration(max(len(local), 1)))
	}
	defer x.keepCollecting(ctx, local)()
	begun, all := mono.Now(), len(local)+len(others) > 0
	for _, g := range others {
		all = x.note(g, x.drop(g)) && all
	}
	for _, g := range local {
		left, err := x.Follow(ctx, g)
		p := x.groups.of(g)
		all = x.note(g, err) && p.knowsDeletions() && all
		more = more || left
		all = x.note(g, x.purge(ctx, g)) && all
	}
	all = x.purgeForgotten(ctx) && all
	if all {
		x.followed.Store(begun)
	}
	if all && !more {
		x.current.Store(begun)
	}
	waits := x.waitsForRoom(more)
	if all && (!more || waits) { // a pause can last indefinitely, and must not hide new damage
		x.anew = false
	}
	return more && !waits, true
}

// Behind returns the index's lag: the time since it was last fully up to date with the replicas. It is 0 if the index is disabled.
func (x *Index) Behind() time.Duration {
	if !x.Enabled() {
		return 0
	}
	return mono.Since(x.current.Load())
}

// PurgeAtRisk reports whether the index lags so much that deleted text may stay in its files beyond the deadline. A purge follows half a
// period after the indexer has seen the deletion, so this is the same margin of an eighth that the state store has.
func (x *Index) PurgeAtRisk() bool {
	return x.Enabled() && mono.Since(x.followed.Load()) > max(3*x.Within/8, time.Minute)
}

// minimum returns the fraction of a core that a worker needs. Searches return the same results with a late index, so only deletions are urgent.
func (x *Index) minimum() float64 {
	if x.Within > 0 && mono.Since(x.followed.Load()) > x.Within/4 {
		return cpubudget.Late
	}
	if x.keepingUp.Load() && x.Behind() > lookEveryMax+lookEvery && !x.CPU.Saturated() {
		return 0.7 // this work grows with the load, so with less the index would fall further and further behind
	}
	return 0.01
}

// Entries returns the number of entries indexed since startup.
func (x *Index) Entries() int64 { return x.entries.Load() }

// purge removes the postings of deleted messages from the index files. It handles all pending deletions in one batch.
func (x *Index) purge(ctx context.Context, g shard.GroupID) error {
	s, err := x.state.Group(g)
	if err != nil {
		return err
	}
	e := s.Erasures()
	overdue := x.Clock.Since(e.Oldest).Abs() - x.Within/2
	if e.Waiting == 0 || overdue < 0 {
		return nil
	}
	return s.PurgePaced(ctx, e.Index, x.Within/64-overdue)
}

// purgeForgotten spends a few seconds on the postings that an earlier release may have failed to purge. It returns false after an error.
func (x *Index) purgeForgotten(ctx context.Context) bool {
	for began := mono.Now(); ; {
		more, err := x.state.PurgeForgotten(ctx)
		if err != nil && ctx.Err() == nil {
			x.Logger.Info("cannot purge the search index of an earlier release; will retry", "err", err)
		}
		if err != nil || !more || mono.Since(began) >= lookEvery {
			return err == nil
		}
	}
}

// renew replaces a corrupt index with an empty one.
func (x *Index) renew() {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.state == nil {
		return
	}
	x.Logger.Warn("the search index is corrupt; rebuilding it", "dir", x.Dir)
	if err := x.state.Close(); err != nil {
		x.Logger.Warn("cannot close the corrupt search index", "err", err)
	}
	if err := x.Disk.RemoveAll(x.Dir); err != nil {
		x.Logger.Warn("cannot remove the corrupt search index", "err", err)
	}
	x.groups.Clear()
	x.open()
}

// note reports whether an indexing step for a Raft group succeeded, and logs the error if it did not.
func (x *Index) note(g shard.GroupID, err error) bool {
	if err == nil || errors.Is(err, context.Canceled) {
		return err == nil
	}
	x.judge(err)
	x.Logger.Info("cannot update the search index for a Raft group; will retry", "group", uint32(g), "err", err)
	return false
}

// judge schedules a rebuild if err indicates corruption rather than a temporary failure.
func (x *Index) judge(err error) {
	if chat.CodeOf(err) == chat.Corrupt {
		x.damaged.Store(true)
	}
}

// drop deletes the index of a Raft group that no longer has a replica on this node.
func (x *Index) drop(g shard.GroupID) error {
	s, err := x.state.Group(g)
	if err != nil {
		return err
	}
	if index, term := s.Applied(); index == 0 && term == 0 {
		return nil
	}
	x.groups.Delete(g)
	return s.Drop()
}
