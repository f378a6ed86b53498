package store

import (
	"bytes"
	"context"
	"encoding/binary"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
)

// rewritesAtOnce is the number of rewrites that descend through the levels together. Ordinary compactions can run between two such batches.
const rewritesAtOnce = 32

// rewrite is a compaction of one Raft group's key range from level 0 down to a level. The deeper levels stay as they are.
type rewrite struct {
	keySpan
	level int
}

// rewrite runs the given rewrites, which are sorted by their first key. The caller holds purgeMu.
func (s *State) rewrite(ctx context.Context, all []rewrite) error {
	defer s.purgeSplits.Store(nil)
	defer s.engine.manualOnly.Store(false)
	defer s.engine.baseBytes.Store(s.engine.baseBytes.Load())
	var took time.Duration
	for batch := range slices.Chunk(all, rewritesAtOnce) {
		if s.layers() >= l0Slow { // writes are being delayed, so ordinary compactions get half of the time
			s.engine.manualOnly.Store(false)
			mono.Sleep(ctx, took)
		}
		if err := ctx.Err(); err != nil {
			return err
		}
		began := mono.Now()
		s.engine.manualOnly.Store(true)
		base, err := s.shieldLastLevel(batch)
		if err != nil {
			return err
		}
		for _, r := range batch {
			if r.level <= base && r.level < lastLevel {
				continue // the new version is in level 0, or there would be no old one
			}
			if err := s.touch(r); err != nil {
				return err
			}
		}
		for level := range lastLevel {
			if err := s.descend(ctx, batch, level, max(level+1, base)); err != nil {
				return err
			}
		}
		took = mono.Since(began)
	}
	return nil
}

// descend compacts the spans from one level into the next. Those that must go deeper get tables of their own there, so that they take no
// other rows with them.
func (s *State) descend(ctx context.Context, batch []rewrite, from, to int) error {
	var splits [][]byte
	for _, r := range batch {
		if r.level > to {
			splits = append(splits, r.first, r.end())
		}
	}
	slices.SortFunc(splits, bytes.Compare)
	s.purgeSplits.Store(&splits)
	var running errgroup.Group
	running.SetLimit(s.engine.merging.slots)
	for _, r := range batch {
		if from == 0 || from < r.level {
			running.Go(func() error { return s.engine.compactLevel(ctx, r.first, r.end(), from) })
		}
	}
	return running.Wait()
}

// touch ingests a table that changes no row, but lies above every table in the span. This forces Pebble to rewrite those tables. It would
// otherwise leave deletion markers in the last level, and compact the highest table with everything under it instead of splitting it first.
//
// A rewrite that ends above the last level copies as few rows as possible, because each copy overwrites a row that may lie deeper.
func (s *State) touch(r rewrite) error {
	s.flushMu.Lock() // the stored rows must not change before their copies are ingested
	defer s.flushMu.Unlock()
	all, err := s.tablesIn(r.first, r.end())
	if err != nil || len(all) == 0 {
		return err
	}
	group := shard.GroupID(binary.BigEndian.Uint32(r.first))
	highest := slices.MinFunc(all, func(a, b tableSpan) int { return a.level - b.level }).level
	keys := [][]byte{r.last}
	if r.level == lastLevel {
		keys = append(keys, r.first)
	}
	for _, t := range all {
		if r.level == lastLevel && bytes.Compare(t.first, r.first) > 0 || t.level == highest && bytes.HasPrefix(t.first, groupKey(group)) {
			keys = append(keys, t.first)
		}
	}
	slices.SortFunc(keys, bytes.Compare)
	t := s.flushTables(group, 0)
	for _, key := range slices.CompactFunc(keys, bytes.Equal) {
		found := false
		err := s.readRow(key, func(val []byte) error {
			found = true
			return t.put(key, val, false)
		})
		if err == nil && !found {
			err = t.put(key, nil, true)
		}
		if err != nil {
			s.LeaveToRepair(err)
			t.remove()
			return err
		}
	}
	return s.guard("flush state", func() error {
		if err := t.close(); err != nil {
			return err
		}
		return s.db.Ingest(context.Background(), t.paths)
	})
}
