package store

import (
	"math/rand/v2"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/chatnode/chatnode/internal/mono"
)

const (
	cachedReadMax  = time.Millisecond // a faster read may have come from the page cache
	probeReadBytes = 4 << 10
)

// ReadStats describes the reads of table files in one interval.
type ReadStats struct {
	Slowest  time.Duration // includes the reads that are still running
	Uncached int64         // the completed reads that had to wait for the disk
}

// readTimer measures reads without a lock. It counts the running ones in two generations, so a hung read shows as an older generation that
// does not become empty.
type readTimer struct {
	slowest, uncached atomic.Int64
	turn              atomic.Uint32
	running           [2]atomic.Int64
	turnedAt          int64 // as mono.Now; owned by the caller of take
}

func (t *readTimer) take() ReadStats {
	stats := ReadStats{Slowest: time.Duration(t.slowest.Swap(0)), Uncached: t.uncached.Swap(0)}
	if older := t.turn.Load() ^ 1; t.running[older].Load() > 0 {
		stats.Slowest = max(stats.Slowest, mono.Since(t.turnedAt))
	} else {
		t.turn.Store(older)
		t.turnedAt = mono.Now()
	}
	return stats
}

type timedFile struct {
	vfs.File
	timer *readTimer
}

// ReadAt implements [vfs.File].
func (f timedFile) ReadAt(b []byte, offset int64) (int, error) {
	began, running := mono.Now(), &f.timer.running[f.timer.turn.Load()]
	running.Add(1)
	n, err := f.File.ReadAt(b, offset)
	running.Add(-1)
	if took := int64(mono.Since(began)); took >= int64(cachedReadMax) {
		f.timer.uncached.Add(1)
		if took > f.timer.slowest.Load() { // a race can only record another slow read instead
			f.timer.slowest.Store(took)
		}
	}
	return n, err
}

// TakeReadStats returns the statistics of the reads since its previous call. Only one goroutine may call it.
func (s *State) TakeReadStats() ReadStats { return s.engine.reads.take() }

// ProbeReads reads a random block of a random table, which shows in [State.TakeReadStats]. Errors are left to the scrub.
func (s *State) ProbeReads() {
	tables := s.tablesInUse()
	if len(tables) == 0 {
		return
	}
	table := tables[rand.IntN(len(tables))]
	f, err := s.opts.FS.Open(table.file)
	if err != nil {
		return
	}
	defer f.Close()
	_, _ = f.ReadAt(make([]byte, probeReadBytes), rand.Int64N(int64(table.bytes)+1)/probeReadBytes*probeReadBytes)
}
