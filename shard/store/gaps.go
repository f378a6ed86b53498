package store

import (
	"errors"
	"slices"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"

	"github.com/chatnode/chatnode/fsm"
)

// Omit removes tables from a listing. The rows in their key ranges are then incomplete or outdated; see [Listing.Gaps].
func (l *Listing) Omit(omit func(Table) bool) {
	l.Tables = slices.DeleteFunc(l.Tables, omit)
	l.Size = 0
	for _, t := range l.Tables {
		l.Size += t.Size
	}
}

// Gaps returns key ranges that contain all rows of the missing tables. A listing does not record the keys of its tables, but each layer below
// Pebble's level 0 is sorted and free of overlaps. A gap thus lies between the tables before and after it, whose content `read` supplies.
func (l *Listing) Gaps(missing func(Table) bool, read func(Table) ([]byte, error)) (gaps []fsm.Range, _ error) {
	for first := 0; first < len(l.Tables); first++ {
		if !missing(l.Tables[first]) {
			continue
		}
		layer, last := l.Tables[first].Layer, first
		isNeighbor := func(i int) bool { return int(layer) < lastLevel && l.isInLayer(i, layer) }
		for isNeighbor(last+1) && missing(l.Tables[last+1]) {
			last++
		}
		var gap fsm.Range
		gap.Lower, gap.Upper = groupSpan(l.Group)
		if isNeighbor(first - 1) {
			before, err := spanOfTable(read(l.Tables[first-1]))
			if err != nil {
				return nil, err
			}
			gap.Lower = before.end()
		}
		if isNeighbor(last + 1) {
			after, err := spanOfTable(read(l.Tables[last+1]))
			if err != nil {
				return nil, err
			}
			gap.Upper = after.first
		}
		gaps, first = append(gaps, gap), last
	}
	return gaps, nil
}

func (l *Listing) isInLayer(i int, layer uint32) bool {
	return i >= 0 && i < len(l.Tables) && l.Tables[i].Layer == layer
}

// spanOfTable returns the first and the last key of a table file. It passes on the error of reading the file.
func spanOfTable(content []byte, err error) (span keySpan, _ error) {
	if err != nil {
		return span, err
	}
	err = withTableIter(content, func(it sstable.Iterator) {
		if row := it.First(); row != nil {
			span.first = slices.Clone(row.K.UserKey)
		}
		if row := it.Last(); row != nil {
			span.last = slices.Clone(row.K.UserKey)
		}
	})
	if err == nil && (span.first == nil || span.last == nil) {
		err = Corrupt("table", errors.New("it has no rows"))
	}
	return span, err
}

// EachReadableRow visits the rows of a damaged table file from both ends, up to the first blocks that fail their checksums. It visits none
// if the table's index is damaged. Other tables may have replaced or deleted the rows, and a row may be visited twice.
func EachReadableRow(content []byte, visit func(key, value []byte)) {
	for _, forward := range []bool{true, false} {
		err := withTableIter(content, func(it sstable.Iterator) {
			start, next := it.First, it.Next
			if !forward {
				start, next = it.Last, it.Prev
			}
			for row := start(); row != nil; row = next() {
				isSet := row.Kind() == pebble.InternalKeyKindSet || row.Kind() == pebble.InternalKeyKindSetWithDelete
				if value, _, err := row.Value(nil); isSet && err == nil {
					visit(row.K.UserKey, value)
				}
			}
		})
		if err == nil {
			return
		}
	}
}

// withTableIter calls `use` with an iterator over a table file, and returns the iterator's error.
func withTableIter(content []byte, use func(sstable.Iterator)) error {
	options := new(pebble.Options)
	options.EnsureDefaults()
	table, err := sstable.NewMemReader(content, options.MakeReaderOptions())
	if err != nil {
		return err
	}
	it, err := table.NewIter(sstable.NoTransforms, nil, nil, sstable.AssertNoBlobHandles)
	if err != nil {
		return errors.Join(err, table.Close())
	}
	use(it)
	return errors.Join(it.Close(), table.Close())
}
