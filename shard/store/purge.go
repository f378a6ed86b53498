package store

import (
	"bytes"
	"context"
	"slices"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
)

// purgeSpanBytes is the size at which a span is no longer joined with the next one. A compaction needs free disk space for all its input.
const purgeSpanBytes = 256 << 20

// Purge is [GroupState.PurgePaced] at full speed.
func (g *GroupState) Purge(ctx context.Context, index uint64) error {
	return g.PurgePaced(ctx, index, 0)
}

// PurgePaced compacts the tables that contain data erased up to the given log index, and then removes those ranges from the
// pending list. The caller must first truncate the Raft log past that index and purge the log. It waits until
// earlier views and snapshots are closed, because they keep the old tables on disk.
//
// The rate limit of compactions applies only for the duration `paced`. It is then lifted, also for a compaction that the purge waits for.
func (g *GroupState) PurgePaced(ctx context.Context, index uint64, paced time.Duration) error {
	g.s.purgeMu.Lock()
	defer g.s.purgeMu.Unlock()
	defer g.s.pacer.liftAfter(paced)()
	if err := g.Barrier(); err != nil { // flush first, or the rows that replace the data would still be only in memory
		return err
	}
	if err := g.compactErased(ctx, index); err != nil {
		return readError("purge", err)
	}
	if err := g.readers.wait(ctx); err != nil {
		return err
	}
	g.mu.Lock()
	g.erased = slices.DeleteFunc(slices.Clone(g.erased), func(e erased) bool { return e.index <= index })
	g.dirty = true
	g.mu.Unlock()
	return g.Barrier()
}

func (g *GroupState) compactErased(ctx context.Context, index uint64) error {
	var spans []keySpan
	g.mu.Lock()
	for _, e := range g.erased {
		if e.index <= index {
			spans = append(spans, keySpan{append(groupKey(g.id), e.first...), append(groupKey(g.id), e.last...)})
		}
	}
	g.mu.Unlock()
	all, err := g.s.tablesIn(groupSpan(g.id))
	if err != nil {
		return err
	}
	if overlapsMost(spans, all) { // a mass deletion also leaves deleted rows outside its spans, such as those of indexes
		for _, t := range all {
			if bytes.HasPrefix(t.first, groupKey(g.id)) {
				spans = append(spans, keySpan{t.first, t.first})
			}
		}
	}
	spans = joinSpans(spans, all)
	var splits [][]byte
	for _, span := range spans {
		splits = append(splits, span.first, span.end())
	}
	g.s.purgeSplits.Store(&splits)
	defer g.s.purgeSplits.Store(nil)
	defer g.s.engine.manualOnly.Store(false)
	var took time.Duration
	for _, span := range spans {
		if g.s.layers() >= l0Slow { // writes are being delayed, so ordinary compactions get half of the time
			g.s.engine.manualOnly.Store(false)
			mono.Sleep(ctx, took)
		}
		began := mono.Now()
		g.s.engine.manualOnly.Store(true)
		if err := g.touch(span); err != nil {
			return err
		}
		if err := g.s.engine.Compact(ctx, span.first, span.end()); err != nil {
			return err
		}
		took = mono.Since(began)
	}
	return nil
}

// overlapsMost reports whether the tables that overlap the spans have more than half of all bytes.
func overlapsMost(spans []keySpan, all []tableSpan) bool {
	var hit, total uint64
	for _, t := range all {
		total += t.bytes
		if slices.ContainsFunc(spans, func(k keySpan) bool {
			return bytes.Compare(k.first, t.last) <= 0 && bytes.Compare(t.first, k.last) <= 0
		}) {
			hit += t.bytes
		}
	}
	return 2*hit > total
}

// joinSpans returns sorted, disjoint spans that cover the given ones. It joins neighbors that are cheaper to compact together.
func joinSpans(spans []keySpan, all []tableSpan) (joined []keySpan) {
	slices.SortFunc(spans, func(a, b keySpan) int { return bytes.Compare(a.first, b.first) })
	for _, next := range spans {
		n := len(joined) - 1
		if n < 0 || bytes.Compare(next.first, joined[n].last) > 0 && !cheaperTogether(joined[n], next, all) {
			joined = append(joined, next)
		} else if bytes.Compare(next.last, joined[n].last) > 0 {
			joined[n].last = next.last
		}
	}
	return joined
}

// cheaperTogether compares the tables between two spans, which joining would rewrite needlessly, with the table of the last level that
// they share, which would otherwise be rewritten twice.
func cheaperTogether(a, b keySpan, all []tableSpan) bool {
	var within, between, shared uint64
	for _, t := range all {
		afterA, beforeB := bytes.Compare(t.first, a.last) > 0, bytes.Compare(t.last, b.first) < 0
		switch {
		case afterA && beforeB:
			between += t.bytes
		case beforeB && bytes.Compare(t.last, a.first) >= 0:
			within += t.bytes
		case !afterA && !beforeB && t.level == lastLevel:
			shared += t.bytes
		}
	}
	return between <= shared && within < purgeSpanBytes
}

// touch ingests a table that changes no row, but lies above every table in the span. This forces Pebble to rewrite those tables. It would
// otherwise leave deletion markers in the last level, and compact the highest table with everything under it instead of splitting it first.
func (g *GroupState) touch(span keySpan) error {
	g.s.flushMu.Lock() // the stored rows must not change before their copies are ingested
	defer g.s.flushMu.Unlock()
	all, err := g.s.tablesIn(span.first, span.end())
	if err != nil || len(all) == 0 {
		return err
	}
	highest := slices.MinFunc(all, func(a, b tableSpan) int { return a.level - b.level }).level
	keys := [][]byte{span.first, span.last}
	for _, t := range all {
		if bytes.Compare(t.first, span.first) > 0 || t.level == highest && bytes.HasPrefix(t.first, groupKey(g.id)) {
			keys = append(keys, t.first)
		}
	}
	slices.SortFunc(keys, bytes.Compare)
	t := g.flushTables(0)
	for _, key := range slices.CompactFunc(keys, bytes.Equal) {
		found := false
		err := g.s.readRow(key, func(val []byte) error {
			found = true
			return t.put(key, val, false)
		})
		if err == nil && !found {
			err = t.put(key, nil, true)
		}
		if err != nil {
			g.s.LeaveToRepair(err)
			t.remove()
			return err
		}
	}
	return g.s.guard("flush state", func() error {
		if err := t.close(); err != nil {
			return err
		}
		return g.s.db.Ingest(context.Background(), t.paths)
	})
}
