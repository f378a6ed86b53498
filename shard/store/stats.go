package store

import "time"

// StateStats are figures of a state at one moment.
type StateStats struct {
	BufferedBytes int64         // of rows that are in no table yet
	Layers        int           // tables that lie over each other, where they are most
	Held          time.Duration // that batches of all groups have waited for memory
}

// Stats gives the present figures.
func (s *State) Stats() StateStats {
	return StateStats{BufferedBytes: s.mem.used.Load(), Layers: s.layers(), Held: time.Duration(s.mem.held.Load())}
}

// RowsRead returns how many rows the closed views have looked up or scanned. A lookup of a missing row counts as well.
func (s *State) RowsRead() uint64 { return s.rowsRead.Load() }
