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

func TestRestoreAfterAClockCorrection(t *testing.T) {
	const jump = 730 * 24 * time.Hour
	s := newScene(t, 1, t.TempDir(), Options{})
	write := func(text string) (at time.Time, content string) {
		s.talk(text)
		at, content = s.Now(), s.content(s.State)
		s.pass(time.Minute)
		s.increment()
		s.pass(time.Minute)
		return at, content
	}
	s.full()
	_, before := write("before the jump")
	s.pass(jump)
	write("with the wrong time")
	s.pass(-jump)
	at, _ := write("after the correction")
	s.wantRestored(at, before)
	if pt := must(s.Point(t.Context(), at)); !pt.Until.Before(at) {
		t.Errorf("a restore that stops at the jump claims all writes before %v", pt.Until)
	}
	s.full()
	at, content := write("after the next full backup")
	_, latest := write("too late")
	s.wantRestored(at, content)
	s.wantRestored(newest, latest)
	if pt := must(s.Point(t.Context(), newest)); pt.Until.After(s.Now()) { // recover would prefer the backup to a newer replica
		t.Errorf("the latest backup claims all writes before %v", pt.Until)
	}
}
