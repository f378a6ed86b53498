package store

import (
	"context"
	"errors"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"
)

const (
	noLevel = -1
	// probeBytesMax is the size from which a range is compacted completely, because probing it would cost almost as much.
	probeBytesMax = 16 << 20
)

// target is an erased range, with the level to which the purge has compacted it.
type target struct {
	rewrite
	contains func(key, val []byte) bool // see [Batch.EraseWhere]
}

// deepen returns the targets that must be compacted to a deeper level than they have been, with that level.
func (s *State) deepen(ctx context.Context, all []target, l *levels) ([]target, error) {
	deeper := all[:0]
	for _, t := range all {
		level, err := lastLevel, ctx.Err()
		if err == nil && t.level < lastLevel && l.bytesWithin(t.keySpan) < probeBytesMax {
			level, err = s.probe(ctx, t, l)
		}
		if err != nil {
			return nil, err
		}
		if level > t.level {
			t.level = level
			deeper = append(deeper, t)
		}
	}
	return deeper, nil
}

// probe returns the deepest level that has an overwritten version of the target's rows, or noLevel. A deletion marker contains its key,
// and only a compaction into the last level is certain to drop it.
func (s *State) probe(ctx context.Context, t target, l *levels) (level int, _ error) {
	stats, err := s.db.ScanStatistics(ctx, t.first, t.end(), pebble.ScanStatisticsOptions{})
	if err != nil {
		return noLevel, err
	}
	if stats.Accumulated.KindsCount[pebble.InternalKeyKindDelete] > 0 && (s.opaqueKeys == nil || !s.opaqueKeys(t.first, t.last)) {
		return lastLevel, nil
	}
	level = lastLevel
	for level > noLevel && stats.Levels[level].KindsCount == stats.Levels[level].LatestKindsCount {
		level--
	}
	for level > 0 && t.contains != nil && !s.mayContain(ctx, t, level, l) {
		level--
	}
	return level, nil
}

// mayContain reports whether a level has a row that satisfies the target's predicate, or a table that cannot be read. A table may have
// been replaced since `l` was listed, and a compaction reports any other error.
func (s *State) mayContain(ctx context.Context, t target, level int, l *levels) bool {
	for table := range l.overlapping(rewrite{t.keySpan, level}) {
		if table.level == level && s.readTable(ctx, s.tablePath(table.number), t.find) != nil {
			return true
		}
	}
	return false
}

var errFound = errors.New("the table contains erased data")

// find returns errFound if a table has a row that satisfies the target's predicate.
func (t target) find(r *sstable.Reader) error {
	it, err := r.NewIter(sstable.NoTransforms, nil, t.end(), sstable.AssertNoBlobHandles)
	if err != nil {
		return err
	}
	for row := it.SeekGE(t.first, 0); row != nil && err == nil; row = it.Next() {
		var val []byte
		if val, _, err = row.Value(nil); err == nil && row.Kind() != pebble.InternalKeyKindDelete && t.contains(row.K.UserKey, val) {
			err = errFound
		}
	}
	return errors.Join(err, it.Error(), it.Close())
}
