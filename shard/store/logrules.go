package store

import "fmt"

// CheckAppend returns an error if an entry is too large, or if the entries' indexes do not continue without a gap from
// `last`, the last index of the log. This enforces invariant S1: log entries have consecutive indexes.
func CheckAppend(last uint64, entries []LogEntry) error {
	for i := range entries {
		e := &entries[i]
		if e.Index == 0 || last != 0 && e.Index != last+1 {
			return fmt.Errorf("cannot append Raft log entry %d after entry %d: %w", e.Index, last, ErrOrder)
		}
		if n := len(e.Data) + len(e.Extensions); n > EntryBytesMax {
			return fmt.Errorf("a Raft log entry of %d bytes exceeds the limit of %d bytes: %w", n, EntryBytesMax, ErrOrder)
		}
		last = e.Index
	}
	return nil
}

// BoundsAfter returns the first and last index of a log after the entries low..high have been deleted. Both indexes are
// 0 if the log is then empty.
func BoundsAfter(first, last, low, high uint64) (uint64, uint64, error) {
	switch {
	case high < first || low > last || low > high:
		return first, last, nil
	case low <= first && high >= last:
		return 0, 0, nil
	case low <= first:
		return high + 1, last, nil
	case high >= last:
		return first, low - 1, nil
	}
	return 0, 0, fmt.Errorf("cannot delete entries %d..%d from the middle of the log %d..%d: %w", low, high, first, last, ErrOrder)
}

// CheckStable returns an error if the key or the value of a Raft metadata item (a stable value) is too large.
func CheckStable(key, val []byte) error {
	if len(key) > StableKeyBytesMax || len(val) > StableValueBytesMax {
		return fmt.Errorf("a Raft metadata value of %d bytes with a key of %d bytes exceeds the size limits: %w", len(val), len(key), ErrOrder)
	}
	return nil
}
