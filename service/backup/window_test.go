package backup

import (
	"testing"
	"time"
)

func TestPruneWithAWrongClock(t *testing.T) {
	const day, keep, jump = 24 * time.Hour, 7 * 24 * time.Hour, 730 * 24 * time.Hour
	s := newScene(t, 1, t.TempDir(), Options{})
	days := func(n int) {
		for range n {
			s.full()
			s.talk("hello")
			s.increment()
			s.pass(day)
		}
	}
	wantAfterPruning := func(when string, want int) {
		t.Helper()
		must(s.Prune(t.Context(), keep))
		if c := must(s.List(t.Context())); len(c.Fulls) != want || len(c.Increments) != want {
			t.Errorf("%s, %d full and %d incremental backups remain, want %d of each", when, len(c.Fulls), len(c.Increments), want)
		}
		s.wantRestored(newest, s.content(s.State))
	}
	days(4)
	s.pass(jump)
	wantAfterPruning("after the jump", 4)
	days(1)
	wantAfterPruning("after a backup with the wrong time", 5)
	s.pass(-2 * jump)
	wantAfterPruning("with a clock that is behind", 5)
	s.pass(jump)
	days(9)
	wantAfterPruning("long after the correction", 7)
}

func TestRareBackupsExpireOnTime(t *testing.T) {
	const week = 7 * 24 * time.Hour
	s := newScene(t, 1, t.TempDir(), Options{})
	for range 5 {
		s.full()
		s.pass(week)
	}
	if got := must(s.Prune(t.Context(), 2*week)); got.Backups != 3 {
		t.Errorf("%d backups were removed, want 3", got.Backups)
	}
}
