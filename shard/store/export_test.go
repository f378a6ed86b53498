package store

import (
	"context"
	"errors"
	"runtime"
	"runtime/pprof"
	"slices"
	"strings"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"github.com/chatnode/chatnode/fsm"
)

// AwaitFull returns when batches have used up the budget. The test's own time
// limit ends it otherwise.
func AwaitFull(s *State) {
	for s.mem.used.Load() <= s.mem.most {
		runtime.Gosched()
	}
}

// ViewAround takes a view and calls fn between its two looks, at memory and at
// the tables. It gives nil when the view has to be taken again.
func ViewAround(g *GroupState, fn func()) (*View, error) {
	mem := g.memory()
	fn()
	return g.viewOver(mem)
}

// Merge compacts everything at once, and MergeCategory is the name under which that writes.
func Merge(s *State) error {
	s.engine.merging.flushing(0)
	return s.db.Compact(context.Background(), []byte{0}, []byte{0xff}, false)
}

const MergeCategory = mergeCategory

// BlocksRead counts the blocks of tables that were used, from memory or from disk.
func BlocksRead(s *State) int64 {
	m := s.db.Metrics()
	return m.BlockCache.Hits + m.BlockCache.Misses
}

// Miscount lowers the running count of a group's bytes.
func Miscount(g *GroupState, bytes uint64) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.pos.bytes -= bytes
	g.dirty = true
}

// MergeLayers is how many tables over each other are merged, whatever the load.
const MergeLayers = mergeLayers

// AwaitLayers returns when fewer than n tables lie over each other, or the time is
// over, which it reports by false.
func AwaitLayers(s *State, n int, limit time.Duration) bool {
	end := time.NewTimer(limit)
	defer end.Stop()
	for s.layers() >= n {
		select {
		case <-s.compacted:
		case <-end.C:
			return false
		}
	}
	return true
}

// With L0Slow tables over each other batches get slower, with L0Stop they wait.
const (
	L0Slow = l0Slow
	L0Stop = l0Stop
)

// ResumeMerging ends the pause after a merge that found no space.
func ResumeMerging(s *State) { s.engine.merging.pause(0) }

// ErasedMax bounds the ranges that a group keeps of what was erased; ErasedRanges is how many there are.
const ErasedMax = erasedMax

func ErasedRanges(g *GroupState) int {
	g.mu.Lock()
	defer g.mu.Unlock()
	return len(g.erased)
}

// ErasedRow makes the row of n erasures, and ReadErasedRow reads one; what it takes has to be
// the same when it is written again.
func ErasedRow(n int) []byte {
	all := make([]erased, n)
	for i := range all {
		all[i] = erased{count: 1, sinceMS: 1 << 40, index: uint64(i), first: []byte{2, 3}, last: []byte{2, 4}}
	}
	return appendErased(nil, all)
}

func ReadErasedRow(b []byte) error {
	all, err := readErased(b)
	if err != nil {
		return err
	}
	again, err := readErased(appendErased(nil, all))
	if err == nil && len(again) != len(all) {
		return errors.New("another row comes of it")
	}
	return err
}

// TableBytes returns how many bytes of tables have been written, and how many are in use.
func TableBytes(s *State) (written, stored int64) {
	for _, l := range s.db.Metrics().Levels {
		written += int64(l.TableBytesIngested + l.TableBytesCompacted)
		stored += l.TablesSize
	}
	return written, stored
}

// Deepen makes a small store use several levels, as a large one does. The store must be idle.
func Deepen(s *State) { s.engine.baseBytes.Store(4 << 10) }

// HoldMerges keeps ordinary compactions from starting until the end of the next purge.
// With FullDepthPurges, it does so until the next flush.
func HoldMerges(s *State) {
	s.engine.manualOnly.Store(true)
	if s.engine.FullDepthPurges {
		s.engine.merging.flushing(notYet)
	}
}

// AwaitMerges waits for the compactions that were running when [HoldMerges] was called.
func AwaitMerges(s *State) {
	for s.db.Metrics().Compact.NumInProgress > 0 {
		runtime.Gosched()
	}
}

// Overridden reports whether Pebble sees other options than it was opened with. The store must be idle.
func Overridden(s *State) bool {
	o := s.engine.liveOptions()
	_, most := o.CompactionConcurrencyRange()
	return o.DisableAutomaticCompactions || o.LBaseMaxBytes != s.levelBytes || most != s.engine.merging.slots
}

// StartMerges starts the compactions that have been put off.
func StartMerges(s *State) {
	s.engine.manualOnly.Store(false)
	s.engine.merging.flushing(0)
}

// ClaimFilterStep begins a step of [View.BuildUserFilter] that never ends, and reports whether it could.
func (v *View) ClaimFilterStep() bool {
	_, from := v.filterStep()
	return from != nil
}

// LastLevel returns the file numbers of the last level's tables of conversation rows in group 1, in key order.
func LastLevel(s *State) (numbers []uint64) {
	all, _ := s.tablesIn(fsm.AppendPrefix(nil, 1, fsm.AreaConv), fsm.AppendPrefix(nil, 1, fsm.AreaConv+1))
	for _, t := range byLevel(all)[lastLevel] {
		numbers = append(numbers, t.number)
	}
	return numbers
}

// UseOldLayout makes compactions write tables as release 0.5.0 did. The store must be idle.
func UseOldLayout(s *State) {
	s.engine.liveOptions().Experimental.SpanPolicyFunc = func([]byte) (pebble.SpanPolicy, []byte, error) { return pebble.SpanPolicy{}, nil, nil }
}

// Compression describes the compression of the tables that have rows of an area in group 1.
func Compression(s *State, area byte) (all string) {
	levels, _ := s.db.SSTables(pebble.WithKeyRangeFilter(fsm.AppendPrefix(nil, 1, area), fsm.AppendPrefix(nil, 1, area+1)), pebble.WithProperties())
	for _, t := range slices.Concat(levels...) {
		all += t.Properties.CompressionStats + " "
	}
	return all
}

// ForgetErasures empties the pending list without purging, as release 0.6.0 did after a read error.
func ForgetErasures(g *GroupState) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.erased, g.dirty = nil, true
}

// CloseAfterFailure also closes the database of a store that has failed, as the end of the process would. It waits for the calls that
// [Fatal.Outlast] has left behind in any store, so the test must not be parallel.
func CloseAfterFailure(s *State) error {
	await := func() {
		for s.fatal.Err() != nil {
			var stacks strings.Builder
			pprof.Lookup("goroutine").WriteTo(&stacks, 1)
			if !strings.Contains(stacks.String(), ".Outlast") {
				return
			}
			runtime.Gosched()
		}
	}
	await()
	_ = s.Close() // repeats the failure
	await()
	return s.engine.closeDB()
}

// AwaitTableStats returns when Pebble no longer reads tables in the background.
func AwaitTableStats(s *State) {
	for m := s.db.Metrics(); !m.Table.InitialStatsCollectionComplete || m.Table.PendingStatsCollectionCount > 0; m = s.db.Metrics() {
		runtime.Gosched()
	}
}

// TableLevels returns how many levels have tables.
func TableLevels(s *State) (n int) {
	for _, l := range s.db.Metrics().Levels {
		n += int(min(l.TablesCount, 1))
	}
	return n
}

// VirtualTables counts the tables that use only a part of their file.
func VirtualTables(s *State) (n uint64) {
	for _, l := range s.db.Metrics().Levels {
		n += l.VirtualTablesCount
	}
	return n
}

// MergeTogether compacts the tables of all groups in one compaction.
func MergeTogether(s *State) error {
	for range 2 {
		out := s.flushTables(0, 0)
		err := errors.Join(out.put(groupKey(0), nil, true), out.put(groupKey(9), nil, true), out.close())
		if err := errors.Join(err, s.db.Ingest(context.Background(), out.paths), Merge(s)); err != nil {
			return err
		}
	}
	return nil
}

// SkipForgotten marks the purge of an earlier release's tables as finished.
func SkipForgotten(s *State) error { return s.writeCursor([]byte(cursorEnd)) }

// AwaitPurgeWaiting returns when a purge waits for views.
func AwaitPurgeWaiting(s *State) {
	for !s.urgency.awaitsReaders.Load() {
		runtime.Gosched()
	}
}

// LockPurges makes purges wait until unlock is called.
func LockPurges(s *State) (unlock func()) {
	s.purgeMu.Lock()
	return s.purgeMu.Unlock
}
