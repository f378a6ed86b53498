package store

// This file has all code that relies on Pebble's internals. docs/internals/raft.md lists each part, with its fallback and its test.

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"io/fs"
	"math"
	"reflect"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"
	"sync/atomic"
	"time"
	_ "unsafe" // for go:linkname

	"github.com/cockroachdb/pebble/v2"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
)

// manualCompact is the step that [pebble.DB.Compact] repeats for every level. Pebble has no exported way to stop above the last level, and
// a purge that cannot do so rewrites old history for every recent message.
//
// The linker checks the name but not the signature, so TestLinkedPebbleSignature compares it with Pebble's source.
//
//go:linkname manualCompact github.com/cockroachdb/pebble/v2.(*DB).manualCompact
func manualCompact(db *pebble.DB, ctx context.Context, start, end []byte, level int, parallelize bool) error //nolint:revive // db is the receiver

// compactLevel compacts the tables of one level that have keys from lower to upper into the next level, whatever the load. With
// FullDepthPurges, it compacts all levels.
func (e *Engine) compactLevel(ctx context.Context, lower, upper []byte, level int) error {
	if e.FullDepthPurges {
		return e.Compact(ctx, lower, upper)
	}
	return e.compactManually(ctx, func(ctx context.Context) error {
		for ctx.Err() == nil {
			if err := manualCompact(e.db, ctx, lower, upper, level, false); !errors.Is(err, pebble.ErrCancelledCompaction) {
				return err
			}
		}
		return ctx.Err()
	})
}

// overrides are the options that a purge changes in the open database. With FullDepthPurges, they never reach Pebble.
type overrides struct {
	baseBytes  atomic.Int64 // replaces the option LBaseMaxBytes
	manualOnly atomic.Bool  // only manual compactions start; a change takes effect at the next ingestion or compaction
}

func (e *Engine) enableOverrides(o *pebble.Options) {
	if !e.FullDepthPurges {
		e.baseBytes.Store(o.LBaseMaxBytes)
		o.MaxConcurrentDownloads, o.CompactionConcurrencyRange = e.beforePick, e.concurrency
	}
}

// beforePick applies manualOnly and baseBytes. Pebble starts a manual compaction only when no automatic one is possible, so a purge would first
// pay for all the compactions that the scheduler has put off, and under load it would never start.
//
// Pebble has no method to change these options, so they are set in Pebble's private copy. The callback MaxConcurrentDownloads is a safe place,
// because Pebble calls it under its mutex before it picks a compaction. TestPurgeCost fails if a new version of Pebble breaks this.
func (e *Engine) beforePick() (downloads int) {
	if e.open.Load() {
		opts := e.liveOptions()
		if want := e.manualOnly.Load(); opts.DisableAutomaticCompactions != want {
			opts.DisableAutomaticCompactions = want
		}
		opts.LBaseMaxBytes = e.baseBytes.Load()
	}
	return 1
}

// concurrency keeps Pebble from adding neighboring tables to a purge's compactions: it divides the disk space that they may take by the
// upper value. The scheduler limits the number of compactions regardless.
func (e *Engine) concurrency() (lower, upper int) {
	if e.manualOnly.Load() {
		return 1, math.MaxInt32
	}
	return 1, e.merging.slots
}

func (e *Engine) liveOptions() *pebble.Options {
	return (*pebble.Options)(reflect.ValueOf(e.db).Elem().FieldByName("opts").UnsafePointer())
}

// shieldLastLevel returns the level into which level 0 is compacted. In a store of up to about lBaseMax, that would be the last level, and
// purging recent rows would rewrite all history. Pebble is then made to start the level above, by lowering the size limit.
func (s *State) shieldLastLevel(batch []rewrite) (base int, _ error) {
	levels := s.db.Metrics().Levels
	base = 1
	for base < lastLevel && levels[base].TablesCount == 0 {
		base++
	}
	recent := slices.ContainsFunc(batch, func(r rewrite) bool { return r.level == 0 })
	if s.engine.FullDepthPurges || base < lastLevel || !recent || levels[lastLevel].TablesSize < 2*s.baseTableBytes {
		return base, nil
	}
	s.engine.baseBytes.Store(s.tableBytes() / 2)
	key := appliedKey(shard.GroupID(binary.BigEndian.Uint32(batch[0].first)))
	for range 2 { // one ingestion applies the option, and the next one derives the levels from it
		if err := s.touch(rewrite{keySpan{key, key}, 0}); err != nil {
			return 0, err
		}
	}
	return base - 1, nil
}

// The rest only recognizes names and texts that Pebble does not promise. It needs no switch, because it does nothing if they change.

// The categories with which Pebble creates the files of compactions, of its write-ahead log and of flushes. Its metadata files have
// other categories.
const (
	mergeCategory = "pebble-compaction"
	logCategory   = "pebble-wal"
	flushCategory = "pebble-memtable-flush"
)

// mismatch extracts the block offset from the text of Pebble's error, which does not expose it as a field.
var mismatch = regexp.MustCompile(`block (\d+)/\d+: \w+ checksum mismatch`)

// disagree reports whether Pebble failed to open because its manifest does not match its tables, which it does not report as corruption.
// This happens if a record near the end of the manifest is damaged, because Pebble then ignores the rest of the file.
func disagree(err error) bool {
	return err != nil && (errors.Is(err, fs.ErrNotExist) || strings.Contains(err.Error(), "object size mismatch"))
}

// pauseTableStats sleeps if the caller is the goroutine in which Pebble collects table statistics. That goroutine retries a corrupt table
// without a delay, and would occupy a core until the repair. Unlike a compaction, it reports errors without holding a lock.
// TestDamagedFileIsRepaired hangs if a new version of Pebble breaks this.
func pauseTableStats() {
	if bytes.Contains(debug.Stack(), []byte(".collectTableStats(")) {
		mono.Sleep(context.Background(), 100*time.Millisecond) // closing the database waits for this
	}
}
