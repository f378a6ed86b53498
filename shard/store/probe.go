package store

import (
	"bytes"
	"context"
	"errors"
	"slices"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"
)

const (
	noLevel = -1
	// probeBytesMax is the size from which a range is compacted completely, because probing it would cost almost as much.
	probeBytesMax = 16 << 20
	// probeTargetsMax is the number of neighboring ranges for which a table is opened once.
	probeTargetsMax = 64
	// probeKeysMax limits the memory of a probe. Beyond it, every row counts as overwritten.
	probeKeysMax = 1 << 18
)

// target is an erased range, with the level to which the purge has compacted it.
type target struct {
	rewrite
	contains func(key, val []byte) bool // see [Batch.EraseWhere]
}

// deepen returns the targets that must be compacted to a deeper level than they have been, with that level.
func (s *State) deepen(ctx context.Context, all []target) (deeper []target, _ error) {
	slices.SortFunc(all, func(a, b target) int { return bytes.Compare(a.first, b.first) })
	for some := range slices.Chunk(all, probeTargetsMax) {
		depths, err := s.probe(ctx, some)
		for errors.Is(err, errReplaced) {
			depths, err = s.probe(ctx, some)
		}
		if err != nil {
			return nil, err
		}
		for i, t := range some {
			if depths[i] > t.level {
				t.level = depths[i]
				deeper = append(deeper, t)
			}
		}
	}
	return deeper, nil
}

// probe returns, for each of the sorted targets, the deepest level that has an overwritten version of its rows, or noLevel.
//
// It reads the table files itself, because Pebble's ScanStatistics and ScanInternal stop at a read error and report success.
func (s *State) probe(ctx context.Context, targets []target) (depths []int, _ error) {
	last := slices.MaxFunc(targets, func(a, b target) int { return bytes.Compare(a.last, b.last) })
	all, err := s.tablesIn(targets[0].first, last.end())
	if err != nil {
		return nil, err
	}
	l, overlaps := byLevel(all), map[*tableSpan][]int{}
	depths = slices.Repeat([]int{lastLevel}, len(targets))
	for i, t := range targets {
		if t.level < lastLevel && l.bytesWithin(t.keySpan) < probeBytesMax {
			depths[i] = noLevel
			for table := range l.overlapping(rewrite{t.keySpan, lastLevel}) {
				overlaps[table] = append(overlaps[table], i)
			}
		}
	}
	seen := seenKeys{}
	for table := range l.overlapping(rewrite{keySpan{targets[0].first, last.last}, lastLevel}) {
		open := slices.DeleteFunc(overlaps[table], func(i int) bool { return depths[i] == lastLevel })
		if len(open) == 0 {
			continue
		}
		err := s.readTable(ctx, table.number, func(it sstable.Iterator) error {
			for _, i := range open {
				depth, err := s.probeTable(it, table, targets[i], seen)
				if err != nil {
					return err
				}
				depths[i] = max(depths[i], depth)
			}
			return ctx.Err()
		})
		if err != nil {
			return nil, s.tableError(table.number, err)
		}
	}
	return depths, ctx.Err()
}

// probeTable returns the level to which the rows of one table require a target to be compacted. The higher levels must have been probed.
func (s *State) probeTable(it sstable.Iterator, table *tableSpan, t target, seen seenKeys) (depth int, _ error) {
	depth = noLevel
	for row := it.SeekGE(t.first, 0); row != nil && bytes.Compare(row.K.UserKey, t.last) <= 0; row = it.Next() {
		marker := row.Kind() == pebble.InternalKeyKindDelete
		if marker && (s.opaqueKeys == nil || !s.opaqueKeys(t.first, t.last)) {
			return lastLevel, nil // the marker contains its key, and only a compaction into the last level is certain to drop it
		}
		if !seen.overwritten(row.K.UserKey, table) || depth == table.level {
			continue
		}
		val, _, err := row.Value(nil)
		if err != nil {
			return noLevel, err
		}
		depth = 0 // the predicate never spares level 0, whose tables are not probed in order of age
		if t.contains == nil || !marker && t.contains(row.K.UserKey, val) {
			depth = table.level
		}
	}
	return depth, it.Error()
}

// seenKeys maps each key to the first table in which a probe has found it.
type seenKeys map[string]*tableSpan

// overwritten records a row, and reports whether a table that was probed earlier may have the same key.
func (k seenKeys) overwritten(key []byte, table *tableSpan) bool {
	if first, ok := k[string(key)]; ok || len(k) >= probeKeysMax {
		return first != table
	}
	if table.level < lastLevel {
		k[string(key)] = table
	}
	return false
}
