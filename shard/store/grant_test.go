package store

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"github.com/chatnode/chatnode/internal/mono"
)

// fakeDB stands in for the database at moments that the real one reaches by
// chance only.
type fakeDB struct {
	waiting   atomic.Int32 // compactions that wait
	scheduled atomic.Int32 // that were begun
	looking   func()       // called by GetWaitingCompaction
}

func (d *fakeDB) GetAllowedWithoutPermission() int { return 1 }

func (d *fakeDB) GetWaitingCompaction() (bool, pebble.WaitingCompaction) {
	waits := d.waiting.Load() > 0
	if d.looking != nil {
		d.looking()
	}
	return waits, pebble.WaitingCompaction{}
}

func (d *fakeDB) Schedule(pebble.CompactionGrantHandle) bool {
	if d.waiting.Load() == 0 {
		return false
	}
	d.waiting.Add(-1)
	d.scheduled.Add(1)
	return true
}

// TestGrantAsksAgain: who is refused while nothing was found waiting counts on
// being granted later, and no compaction runs whose end would do it.
func TestGrantAsksAgain(t *testing.T) {
	t.Parallel()
	db := &fakeDB{}
	s := newScheduler(1)
	s.Register(1, db)
	asked := false
	db.looking = func() {
		if asked {
			return
		}
		asked = true
		if ok, _ := s.TrySchedule(); ok {
			t.Error("a compaction was let in beside a grant")
		}
		db.waiting.Store(1)
	}
	s.begin()
	if n := db.scheduled.Load(); n != 1 {
		t.Errorf("%d compactions were begun, want the one that was refused", n)
	}
	db.waiting.Store(1)
	s.Done()
	if n := db.scheduled.Load(); n != 2 {
		t.Errorf("%d compactions were begun, want the next one, too", n)
	}
}

// TestNothingBeginsOutsideOfService: not before begin and not after Unregister.
func TestNothingBeginsOutsideOfService(t *testing.T) {
	t.Parallel()
	db := &fakeDB{}
	db.waiting.Store(2)
	s := newScheduler(1)
	s.Register(1, db)
	if ok, _ := s.TrySchedule(); ok {
		t.Error("a compaction was let in before the state was open")
	}
	s.begin()
	s.Unregister()
	s.Done()
	ok, _ := s.TrySchedule()
	if n := db.scheduled.Load(); ok || n != 1 {
		t.Errorf("%d compactions were begun, another let in: %v; want one and none", n, ok)
	}
}

// TestUnregisterWaitsForGrants: the database must not be asked after it.
func TestUnregisterWaitsForGrants(t *testing.T) {
	t.Parallel()
	db := &fakeDB{}
	s := newScheduler(1)
	s.Register(1, db)
	inside, proceed := make(chan struct{}), make(chan struct{})
	db.looking = func() { close(inside); <-proceed }
	begun, ended := make(chan struct{}), make(chan struct{})
	go func() { s.begin(); close(begun) }()
	<-inside
	go func() { s.Unregister(); close(ended) }()
	for s.mu.Lock(); !s.ended; s.mu.Lock() { // until it waits
		s.mu.Unlock()
	}
	s.mu.Unlock()
	select {
	case <-ended:
		t.Error("Unregister has returned while the database is asked")
	default:
	}
	close(proceed)
	<-begun
	<-ended
}

// TestLoadPutsMergingOff: until there is none, or until too much has gathered.
func TestLoadPutsMergingOff(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		db := &fakeDB{}
		s := newScheduler(1)
		s.Register(1, db)
		s.begin()
		for range 5 {
			s.flushing(mergeAfter)
			if ok, _ := s.TrySchedule(); ok {
				t.Fatal("a compaction was let in while tables are flushed")
			}
			db.waiting.Store(1)
			time.Sleep(mergeAfter / 2)
		}
		if n := db.scheduled.Load(); n != 0 {
			t.Errorf("%d compactions were begun while tables are flushed", n)
		}
		time.Sleep(mergeAfter / 2)
		synctest.Wait()
		if n := db.scheduled.Load(); n != 1 {
			t.Errorf("%d compactions were begun after that, want 1", n)
		}
		s.Done()

		s.flushing(0)
		if ok, _ := s.TrySchedule(); !ok {
			t.Error("merging waits though it should not")
		}
		s.Done()

		s.flushing(mergeAfter)
		s.Unregister()
		db.waiting.Store(1)
		time.Sleep(2 * mergeAfter)
		if n := db.scheduled.Load(); n != 1 {
			t.Error("a compaction was begun after the end")
		}
	})
}

// TestWhatDoesNotPayWaits: for a flush that makes more of it, not for a time.
func TestWhatDoesNotPayWaits(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		db := &fakeDB{}
		s := newScheduler(1)
		s.Register(1, db)
		s.begin()
		s.flushing(notYet)
		db.waiting.Store(1)
		began := time.Now()
		later := time.AfterFunc(time.Hour, func() { s.flushing(0) })
		defer later.Stop()
		for db.scheduled.Load() == 0 { // each step is the next timer of the bubble
			<-time.After(time.Minute)
		}
		if after := time.Since(began); after < time.Hour {
			t.Errorf("a compaction that does not pay was begun after %v", after)
		}
		s.Unregister()
	})
}

// TestMergingHasToPay: a merge writes the level below anew, so small tables wait for more.
func TestMergingHasToPay(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		layers     int
		top, below int64 // megabytes
		want       time.Duration
	}{
		{1, 1, 0, mergeAfter},
		{2, 4, 256, notYet},
		{7, 31, 256, notYet},
		{7, 32, 256, mergeAfter},
		{mergeLayers, 16, 256, 0},
	} {
		if got := putOff(tt.layers, tt.top<<20, tt.below<<20); got != tt.want {
			t.Errorf("putOff(%d tables, %d MB, %d MB) = %v, want %v", tt.layers, tt.top, tt.below, got, tt.want)
		}
	}
}

// TestLoadIsPackedLightly: packing tightly would take processors from it.
func TestLoadIsPackedLightly(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := &State{baseTableBytes: baseTableBytes}
		if s.packing() != tightly {
			t.Error("what a start merges is not packed tightly")
		}
		s.loaded.Store(mono.Now() - int64(mergeAfter) + 1)
		if s.packing() != lightly || s.lastPacking() != lightly {
			t.Error("merged tables are packed tightly beside flushes")
		}
		s.loaded.Store(mono.Now() - int64(mergeAfter))
		if s.packing() != tightly || s.lastPacking() != forGood {
			t.Error("merged tables are not packed tightly after the load")
		}
	})
}

func TestCompactionsRunInParallel(t *testing.T) {
	t.Parallel()
	db := &fakeDB{}
	db.waiting.Store(5)
	s := newScheduler(3)
	s.Register(1, db)
	s.begin()
	if ok, _ := s.TrySchedule(); ok || db.scheduled.Load() != 3 {
		t.Errorf("%d compactions began in 3 slots, and another was admitted: %v", db.scheduled.Load(), ok)
	}
	s.Done()
	if n := db.scheduled.Load(); n != 4 {
		t.Errorf("%d compactions began after one had ended, want 4", n)
	}
}
