package store

import (
	"time"

	"github.com/chatnode/chatnode/internal/mono"
)

// Full load makes tables faster than they are merged. What comes in is slowed down
// before they are too many, a little with each table more, so that nobody waits
// for long: a batch that finds memory full waits for the next table.
const (
	// l0Slow is with how many tables over each other flushes begin to wait.
	l0Slow = 32
	// slowStep is how much longer with each table more, up to slowMost.
	slowStep = 32 * time.Millisecond
	slowMost = time.Second
	// l0Stop is with how many nothing more is flushed until some are merged.
	l0Stop = 128
)

// holdBack is how long a flush waits with so many tables over each other.
func holdBack(layers int) time.Duration {
	return min(max(0, time.Duration(layers-l0Slow+1)*slowStep), slowMost)
}

// MergesBehind reports whether so many tables lie over each other that batches should wait for
// merging: who flushes to make room elsewhere would keep memory from getting full.
func (g *GroupState) MergesBehind() bool { return g.s.layers() >= l0Stop }

// waitForMerges gives merging the time that it needs before the next flush. Batches go on
// meanwhile until their memory is used up. It reports false when the state ends.
func (s *State) waitForMerges() bool {
	began := mono.Now()
	for stopped := false; ; {
		m := s.db.Metrics()
		layers := int(m.Levels[0].Sublevels)
		left := holdBack(layers) - mono.Since(began)
		var due <-chan time.Time
		switch {
		case layers >= l0Stop && m.Compact.NumInProgress > 0:
			if !stopped {
				stopped = true
				s.log.Warn("writes to the state store are stalled until the storage engine's compaction catches up", "layers", layers)
			}
		case left <= 0:
			return true
		default:
			due = time.After(left)
		}
		select {
		case <-due:
			return true
		case <-s.compacted: // fewer tables, less to wait
		case <-s.fatal.Failed():
			return false
		case <-s.stop:
			return false
		}
	}
}
