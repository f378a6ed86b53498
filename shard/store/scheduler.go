package store

import (
	"math"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2"
)

// scheduler limits how many compactions run at once, so that most cores remain for requests
// and the log. None runs before [scheduler.begin], since Pebble's Open
// waits for all that have begun, and with paced merging a node would not be there
// for that long. (Raising the format of the tables inside Open may wait for a
// compaction, too; that of formats before pebble.FormatPrePebblev1MarkedCompacted,
// which no directory of ours ever had.)
//
// Load comes first: while tables are flushed one after the other, none are merged
// until mergeLayers lie over each other. Nor are few small ones then: each merge writes
// all of the level below anew.
//
// Pebble's own scheduler looks ten times a second whether more compactions may
// run, which would be most of what this database costs an idle node. Here the
// number never changes, so the end of a compaction is all there is to notice.
type scheduler struct {
	db    pebble.DBForCompaction // set by Register, before everything else
	slots int                    // the number of compactions that may run at once

	mu       sync.Mutex // never held while db is called; db calls with its own locks held
	granted  sync.Cond  // granting has ended
	begun    bool
	ended    bool
	running  int // compactions; includes the one that is being granted
	granting bool
	refused  bool        // somebody asked meanwhile, and counts on being granted later
	hurried  int         // how many want merges now, whatever the load
	calm     time.Time   // when merging may begin
	calmed   *time.Timer // grants then
	lacking  time.Time   // until when merging waits for space
	resumed  *time.Timer // grants then
}

const (
	mergeLayers = 8               // are merged, whatever the load
	mergeAfter  = 4 * time.Second // without a flush fewer are, too
	mergeShare  = 8               // if they have this part of the level below
	notYet      = time.Duration(math.MaxInt64)
)

// putOff is how long merging waits after a flush that leaves so many tables over each
// other, with top bytes, above a level with below bytes.
func putOff(layers int, top, below int64) time.Duration {
	switch {
	case layers >= mergeLayers:
		return 0
	case mergeShare*top < below:
		return notYet
	default:
		return mergeAfter
	}
}

var _ pebble.CompactionScheduler = (*scheduler)(nil)

func newScheduler(slots int) *scheduler {
	s := &scheduler{slots: max(slots, 1)}
	s.granted.L = &s.mu
	return s
}

// begin lets compactions run, beginning with what has waited.
func (s *scheduler) begin() {
	s.mu.Lock()
	s.begun = true
	s.mu.Unlock()
	s.grant()
}

// flushing is told before each flush how long merging waits from now on, if there is no
// other one.
func (s *scheduler) flushing(wait time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.calm = time.Now().Add(wait)
	switch {
	case s.ended:
	case s.calmed == nil:
		s.calmed = time.AfterFunc(wait, s.grant)
	default:
		s.calmed.Reset(wait)
	}
}

// hurry lets compactions run whatever the load, until done is called.
func (s *scheduler) hurry() (done func()) {
	s.mu.Lock()
	s.hurried++
	s.mu.Unlock()
	s.grant()
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.hurried--
	}
}

// pause keeps compactions from beginning for a time, whatever there is to merge.
func (s *scheduler) pause(wait time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ended {
		return
	}
	if s.resumed != nil {
		s.resumed.Stop()
	}
	s.lacking, s.resumed = time.Now().Add(wait), time.AfterFunc(wait, s.grant)
}

// free reports whether a compaction may begin; mu is held.
func (s *scheduler) free() bool {
	now := time.Now()
	return s.begun && !s.ended && s.running < s.slots && (s.hurried > 0 || !now.Before(s.calm)) && !now.Before(s.lacking)
}

// grant starts the waiting compactions for which there is a slot.
func (s *scheduler) grant() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for s.granting { // by one at a time, so that Unregister knows when nobody does
		s.granted.Wait()
	}
	for s.free() {
		s.running, s.granting, s.refused = s.running+1, true, false
		s.mu.Unlock()
		waiting, _ := s.db.GetWaitingCompaction()
		taken := waiting && s.db.Schedule(s)
		s.mu.Lock()
		s.granting = false
		s.granted.Broadcast()
		if taken {
			continue
		}
		s.running--
		if !s.refused {
			return
		}
	}
}

// Register implements [pebble.CompactionScheduler].
func (s *scheduler) Register(_ int, db pebble.DBForCompaction) { s.db = db }

// Unregister implements [pebble.CompactionScheduler].
func (s *scheduler) Unregister() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ended = true
	for _, t := range []*time.Timer{s.calmed, s.resumed} {
		if t != nil {
			t.Stop()
		}
	}
	for s.granting {
		s.granted.Wait()
	}
}

// TrySchedule implements [pebble.CompactionScheduler].
func (s *scheduler) TrySchedule() (bool, pebble.CompactionGrantHandle) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.free() {
		s.refused = true
		return false, nil
	}
	s.running++
	return true, s
}

// UpdateGetAllowedWithoutPermission implements [pebble.CompactionScheduler].
func (s *scheduler) UpdateGetAllowedWithoutPermission() {}

// Done implements [pebble.CompactionGrantHandle].
func (s *scheduler) Done() {
	s.mu.Lock()
	s.running--
	s.mu.Unlock()
	s.grant()
}

// Started, MeasureCPU and CumulativeStats implement [pebble.CompactionGrantHandle].
func (s *scheduler) Started() {}

func (s *scheduler) MeasureCPU(pebble.CompactionGoroutineKind) {}

func (s *scheduler) CumulativeStats(pebble.CompactionGrantHandleStats) {}
