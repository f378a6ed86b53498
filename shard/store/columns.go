package store

import (
	"bytes"
	"encoding/binary"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
)

// Pebble compacts a level 0 table together with every table that overlaps it, directly or through others. If flushed tables spanned
// their group, purging one row would rewrite all of them and the level below. Successive flushes are therefore split at the same keys,
// so that their tables form columns that can be compacted separately.
const (
	columnsMax     = 14      // per group; each costs an fsync per flush and an open file per layer
	columnBytesMin = 1 << 20 // small groups are not split
)

// tableSpan is the position of a table in the LSM tree.
type tableSpan struct {
	keySpan
	level  int
	bytes  uint64
	number uint64 // of its file
}

// keySpan is a range of full keys that includes both ends.
type keySpan struct{ first, last []byte }

// end returns the first key after the span.
func (k keySpan) end() []byte { return append(slices.Clip(k.last), 0) }

// tablesIn returns the tables that overlap the keys from lower up to, but not including, upper. They are sorted by their first key.
func (s *State) tablesIn(lower, upper []byte) (all []tableSpan, _ error) {
	levels, err := s.db.SSTables(pebble.WithKeyRangeFilter(lower, upper))
	for level, list := range levels {
		for i := range list {
			t := &list[i]
			all = append(all, tableSpan{keySpan{t.Smallest.UserKey, t.Largest.UserKey}, level, t.Size, uint64(t.BackingSSTNum)})
		}
	}
	slices.SortFunc(all, func(a, b tableSpan) int { return bytes.Compare(a.first, b.first) })
	return all, err
}

// columnSplits returns the sorted keys at which the next flush of a group with the given tables starts a new table. Level 0 shows where
// rows are being written and the other levels show where they are stored, so the two have equal weight.
func columnSplits(g shard.GroupID, all []tableSpan, flushBytes uint64) (splits [][]byte) {
	var total [2]uint64 // bytes in level 0, and below it
	for _, t := range all {
		total[min(t.level, 1)] += t.bytes
	}
	if total[0]+total[1]+flushBytes < 4*columnBytesMin {
		return nil
	}
	share := float64(min(total[0], 1)+min(total[1], 1)) / columnsMax
	var size uint64
	var weight float64
	var covered []byte // the last key of the level 0 tables so far
	for _, t := range all {
		if weight >= share && size >= columnBytesMin && bytes.Compare(t.first, covered) > 0 {
			splits, size, weight = append(splits, t.first), 0, 0
		}
		size += t.bytes
		weight += float64(t.bytes) / float64(total[min(t.level, 1)])
		if t.level == 0 && bytes.Compare(t.last, covered) > 0 {
			covered = t.last
		}
	}
	splits = append(splits, fixedSplits(g)...)
	slices.SortFunc(splits, bytes.Compare)
	return splits
}

// fixedSplits returns keys that no compacted table spans. Current rows have their own compression. Summaries are small and are purged
// with many messages, so they have tables of their own. Tables also end with their group, so that an install or a drop deletes whole files.
func fixedSplits(g shard.GroupID) [][]byte {
	lower, upper := currentRows(g)
	return [][]byte{lower, fsm.AppendPrefix(nil, uint32(g), fsm.AreaSummary), upper, groupKey(g + 1)}
}

// splitsAfter returns the part of a sorted list that is greater than key.
func splitsAfter(splits [][]byte, key []byte) [][]byte {
	for len(splits) > 0 && bytes.Compare(splits[0], key) <= 0 {
		splits = splits[1:]
	}
	return splits
}

// spanPolicy tells a compaction where the table that begins with `start` must end at the latest, and how to compress it.
func (s *State) spanPolicy(start []byte) (pebble.SpanPolicy, []byte, error) {
	end := splitsAfter(fixedSplits(shard.GroupID(binary.BigEndian.Uint32(start))), start)[0]
	if splits := s.purgeSplits.Load(); splits != nil {
		if next := splitsAfter(*splits, start); len(next) > 0 && bytes.Compare(next[0], end) < 0 {
			end = next[0]
		}
	}
	return pebble.SpanPolicy{PreferFastCompression: isCurrentRow(start)}, end, nil
}
