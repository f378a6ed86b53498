package admin

import (
	"fmt"
	"testing"
	"time"

	"github.com/chatnode/chatnode/service/backup/tail"
)

func TestWhatANodeRemembersOfBackups(t *testing.T) {
	now := time.Now()
	b := Backups{}.with(tail.Progress{Archive: "a", Indexes: []uint64{7}}, now, now)
	if !b.Saved.IsZero() || b.Following["a"].Indexes[0] != 7 {
		t.Errorf("a backup that has only begun leaves %+v", b)
	}
	b = b.with(tail.Progress{Saved: true, AgeMS: 1000}, now, now).with(tail.Progress{Saved: true, Full: true, AgeMS: 60_000}, now, now)
	if !b.Saved.Equal(now.Add(-time.Second)) || !b.Full.Equal(now.Add(-time.Minute)) {
		t.Errorf("an increment, and then a full backup that began before it, leave %+v", b)
	}
	if earlier := now.Add(-time.Hour); !b.with(tail.Progress{Saved: true}, earlier, now).Saved.Equal(earlier) {
		t.Error("a time in the future stays after the clock was put right")
	}
	for i := range archivesMax {
		b = b.with(tail.Progress{Archive: fmt.Sprint(i)}, now.Add(time.Second), now)
	}
	if _, ok := b.Following["a"]; ok || len(b.Following) != archivesMax {
		t.Errorf("it follows %v", b.Following)
	}
}

func TestContinuousBackupIsForgottenWhenItStops(t *testing.T) {
	var a Archives
	a.heardFrom(tail.Progress{Archive: "follow", Overdue: &tail.Overdue{IncrementMS: 7}})
	a.heardFrom(tail.Progress{Archive: "cron", Saved: true})
	a.heardFrom(tail.Progress{Saved: true, Full: true})
	if got := a.Continuous(); got == nil || got.OverdueMS != 7 {
		t.Errorf("after other backups, the status is %+v", got)
	}
	a.heardFrom(tail.Progress{Archive: "follow", Saved: true})
	if got := a.Continuous(); got != nil {
		t.Errorf("after the final report, the status is %+v", got)
	}
}
