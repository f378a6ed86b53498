package store

import "fmt"

// CheckAppend refuses entries that are too large, or do not follow a log that ends at last (S1).
func CheckAppend(last uint64, entries []LogEntry) error {
	for i := range entries {
		e := &entries[i]
		if e.Index == 0 || last != 0 && e.Index != last+1 {
			return fmt.Errorf("cannot append index %d after index %d: %w", e.Index, last, ErrOrder)
		}
		if n := len(e.Data) + len(e.Extensions); n > EntryBytesMax {
			return fmt.Errorf("entry of %d bytes exceeds the limit of %d: %w", n, EntryBytesMax, ErrOrder)
		}
		last = e.Index
	}
	return nil
}

// BoundsAfter gives the bounds of a log after the deletion of low..high, 0 and 0 for an empty one.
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

// CheckStable refuses a stable value that is too large.
func CheckStable(key, val []byte) error {
	if len(key) > StableKeyBytesMax || len(val) > StableValueBytesMax {
		return fmt.Errorf("a Raft metadata value of %d bytes with a key of %d bytes exceeds the size limits: %w", len(val), len(key), ErrOrder)
	}
	return nil
}
