package store

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// How long merging waits after a merge that found no space, and after one that found damage.
const (
	mergeRetry  = 30 * time.Second
	repairRetry = 3 * time.Second
)

// EngineOptions configure an [Engine].
type EngineOptions struct {
	Name    string // of what it keeps, in errors
	FS      vfs.FS
	Logger  *slog.Logger
	Fatal   *Fatal
	Reserve *Reserve        // may be nil
	Quit    <-chan struct{} // closed when the owner closes the database: no write waits any more

	// FileBytes is what a file of Pebble's own log takes, or the flush that it comes to; 0
	// where there are neither.
	FileBytes uint64

	// OnDamage is as in [StateOptions].
	OnDamage func()

	Compactions     int  // that may run at once; at least 1
	FullDepthPurges bool // see [StateOptions]
}

// Engine is a Pebble that fails as a store has to. Pebble tries a merge again that found no
// space, at once and for ever. When a write to its log or its own records fails, it expects
// the process to end at once, and would do damage if it went on. So with an Engine
//
//   - merges, which nothing hangs on, leave a part of the reserve, and pause without,
//   - all else waits for space,
//   - any other failed write is told to the owner, who ends the process, and never comes back
//     to Pebble. Its locks may stay taken: calls go through [Fatal.Outlast].
type Engine struct {
	EngineOptions
	db        *pebble.DB
	closeDB   func() error // runs once: Pebble panics otherwise, and an owner that finds the disk full calls Close again
	merging   *scheduler
	damages   damages
	badBlocks badBlocks
	reads     readTimer
	ending    sync.Once
	stuck     chan struct{} // closed when a call of Pebble's will never return
	open      atomic.Bool   // until then nothing waits: a start that finds no space fails
	merge     atomic.Int64  // bytes that the merges under way have still to write, at most
	inputs    map[int]int64 // the size of each running compaction's input, by job; guarded by Pebble's mutex

	manual  sync.WaitGroup  // calls that wait for a manual compaction
	closing context.Context // ends those calls, once no compaction can start
	overrides
}

// NewEngine gives one that is not open yet.
func NewEngine(o EngineOptions) *Engine {
	e := &Engine{EngineOptions: o, merging: newScheduler(o.Compactions), damages: damages{tell: o.OnDamage}, stuck: make(chan struct{}), inputs: map[int]int64{}}
	closing, cancel := context.WithCancel(context.Background())
	e.closing, e.closeDB = closing, sync.OnceValue(func() error {
		e.merging.Unregister()
		cancel()
		e.manual.Wait()
		return e.db.Close()
	})
	return e
}

// Configure sets all options that have to do with failures and with merging.
func (e *Engine) Configure(o *pebble.Options) {
	o.FS = engineFS{e.FS, e}
	o.Logger = engineLogger{e}
	o.Experimental.CompactionScheduler = e.merging
	o.CompactionConcurrencyRange = func() (lower, upper int) { return 1, e.merging.slots }
	o.EventListener = &pebble.EventListener{
		BackgroundError: e.backgroundError,
		DataCorruption:  func(i pebble.DataCorruptionInfo) { e.found(i.Path, i.Details) },
		CompactionBegin: e.mergeBegins,
		CompactionEnd:   e.mergeEnds,
	}
}

// Open opens the database in dir. Merging begins with [Engine.Begin].
func (e *Engine) Open(dir string, o *pebble.Options) (*pebble.DB, error) {
	err := e.Fatal.Outlast(func() (err error) {
		e.db, err = pebble.Open(dir, o)
		return err
	})
	if disagree(err) {
		return nil, Corrupt(dir, err)
	}
	if err != nil {
		return nil, err
	}
	e.open.Store(true)
	return e.db, nil
}

// Begin lets merges run.
func (e *Engine) Begin() { e.merging.begin() }

// Compact merges all tables with keys from lower to upper, whatever the load: older rows that
// newer ones hide go.
func (e *Engine) Compact(ctx context.Context, lower, upper []byte) error {
	return e.compactManually(ctx, func(ctx context.Context) error { return e.db.Compact(ctx, lower, upper, false) })
}

// compactManually waits for a compaction until ctx ends. The compaction then stays in the queue, because Pebble 2.1.7 panics when it
// starts one that was canceled after it had been picked.
func (e *Engine) compactManually(ctx context.Context, compact func(context.Context) error) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	defer e.merging.hurry()()
	done := make(chan error, 1)
	e.manual.Go(func() { done <- e.Fatal.Outlast(func() error { return compact(e.closing) }) })
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Close closes the database, unless a write has failed: it may hold its own locks then,
// and the process is to end. Writes that were given up for lack of space are no failure.
func (e *Engine) Close() error {
	if err := e.Fatal.Err(); err != nil && !errors.Is(err, ErrClosed) {
		return err
	}
	closed := make(chan error, 1)
	go func() { closed <- e.closeDB() }()
	select {
	case err := <-closed:
		return err
	case <-e.stuck:
		return e.Fatal.Err()
	}
}

// backgroundError is told of failed flushes and merges, which Pebble will try again, and is
// called under its locks.
func (e *Engine) backgroundError(err error) {
	if e.leaveToRepair(err) {
		e.merging.pause(repairRetry)
		pauseTableStats()
		return
	}
	if !IsNoSpace(err) || !e.open.Load() {
		_ = e.Fatal.Fail("write "+e.Name, err)
		return
	}
	e.merging.pause(mergeRetry)
	e.Logger.Warn("not enough disk space for compaction; it will be retried", "of", e.Name, "retry_ms",
		mergeRetry.Milliseconds(), "err", err.Error()) // without its trace
}

func (e *Engine) mergeBegins(i pebble.CompactionInfo) {
	bytes := int64(0)
	for _, level := range i.Input {
		for _, t := range level.Tables {
			bytes += int64(t.Size)
		}
	}
	e.inputs[i.JobID] = bytes
	e.merge.Add(bytes)
}

// mergeEnds assumes that the remaining compactions have written nothing yet, because writes are not counted by compaction.
func (e *Engine) mergeEnds(i pebble.CompactionInfo) {
	delete(e.inputs, i.JobID)
	var bytes int64
	for _, n := range e.inputs {
		bytes += n
	}
	e.merge.Store(bytes)
}

// room refuses a merge that would leave too little, before it writes its first byte, and
// where others need the space meanwhile. It looks once for each megabyte.
func (e *Engine) room(bytes int) error {
	const look = 1 << 20
	left := e.merge.Add(-int64(bytes))
	if bytes > 0 && (left+int64(bytes))/look == left/look {
		return nil
	}
	return e.Reserve.Room(uint64(max(left, 0)), ShareOfMerges)
}

// await does a write that waits for space, and gives any other error.
func (e *Engine) await(write func() error) error {
	err := write()
	if !IsNoSpace(err) || !e.open.Load() {
		return err
	}
	if err = e.Reserve.Await(e.Quit, e.Name, write); errors.Is(err, ErrClosed) {
		err = e.Fatal.Fail("write "+e.Name, err)
	}
	return err
}

// must does a write without which Pebble would end the process, by a panic with its locks in
// disorder. It waits for space; with any other error it never returns.
func (e *Engine) must(write func() error) error {
	err := e.await(write)
	if err != nil && e.open.Load() {
		e.end(err)
	}
	return err
}

// end records the failure and never returns: the owner ends the process. See [Fatal.Outlast].
func (e *Engine) end(err error) {
	_ = e.Fatal.Fail("write "+e.Name, err)
	e.ending.Do(func() { close(e.stuck) })
	select {}
}

// engineLogger passes on what Pebble says.
type engineLogger struct{ e *Engine }

var errEngine = errors.New("storage engine failure")

// Infof implements [pebble.Logger].
func (l engineLogger) Infof(string, ...any) {}

// Errorf implements [pebble.Logger].
func (l engineLogger) Errorf(format string, args ...any) {
	l.e.Logger.Warn("storage engine reported an error", "of", l.e.Name, "err", fmt.Sprintf(format, args...))
}

// Fatalf implements [pebble.Logger]. It never returns: Pebble calls it where it cannot go on,
// such as after a failed fsync of its manifest, and would delete tables that the manifest
// names.
func (l engineLogger) Fatalf(format string, args ...any) {
	l.e.end(fmt.Errorf("%w: %s", errEngine, fmt.Sprintf(format, args...)))
}
