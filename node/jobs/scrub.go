package jobs

import (
	"context"
	"log/slog"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/shard/store"
)

const (
	scrubFirst     = time.Minute // maximum delay before the first pass after a start
	scrubSaveEvery = 5 * time.Minute
)

// Scrub verifies the checksums of the state store's tables once per period. It saves its position during a long pass, so that a node
// that restarts often still verifies all tables.
type Scrub struct {
	Every  time.Duration
	State  *store.State
	Dir    *store.Dir
	Logger *slog.Logger

	due atomic.Int64 // when the next pass should start, from mono.Now; 0 before the first pass
}

// Run scrubs until ctx is canceled.
func (s *Scrub) Run(ctx context.Context) {
	text, _ := s.Dir.ReadFile(datadir.ScrubFile) // without a valid position, the pass starts at the first table
	position, _ := strconv.ParseUint(string(text), 10, 64)
	complete := true // the last pass could read every table
	for wait := min(scrubFirst, s.Every); mono.Sleep(ctx, wait); {
		began := mono.Now()
		saved := began
		if complete {
			s.due.Store(began + int64(s.Every))
		}
		done := s.State.Scrub(ctx, store.ScrubOptions{Within: s.Every - s.Every/4, After: position, Verified: func(table uint64) {
			if mono.Since(saved) < scrubSaveEvery {
				return
			}
			saved = mono.Now()
			if err := s.Dir.ReplaceFile(datadir.ScrubFile, strconv.AppendUint(nil, table, 10)); err != nil {
				s.Logger.Warn("failed to save the position of the scan for corruption, so a restart will repeat part of it", "err", err)
			}
		}})
		if complete = done.Unread == 0; complete {
			s.due.Store(began + int64(s.Every))
		}
		s.Logger.Debug("scanned the stored data for corruption", "bytes", done.Bytes, "took_ms", mono.Since(began).Milliseconds(), "direct_io", done.Direct)
		wait = s.Every - mono.Since(began)
	}
}

// Overdue returns how far the current pass has exceeded its period. After a read error, a pass counts as unfinished until a later one
// has read every table.
func (s *Scrub) Overdue() time.Duration {
	due := s.due.Load()
	if due == 0 {
		return 0
	}
	return max(mono.Since(due), 0)
}
