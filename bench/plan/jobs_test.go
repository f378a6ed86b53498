package plan

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"
)

func mustCompute(t *testing.T, l Load, f Figures) Row {
	t.Helper()
	r, err := Compute(l, f)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestFiftyMillionUsersWithFiveYearsFitOneCluster(t *testing.T) {
	l := DefaultLoad()
	l.RetentionDays = 5 * 365
	for _, l.MessageBytes = range []float64{100, l.MessageBytes} {
		if r := mustCompute(t, l, figures(t)); r.Clusters != 1 {
			t.Errorf("messages of %v bytes need %v clusters: %+v", l.MessageBytes, r.Clusters, r)
		}
	}
}

func TestJobsByHand(t *testing.T) {
	f := Figures{
		EntryDiskBytes: 50, TextDiskRatio: 0.5, IndexMicros: 36, RewriteRate: 1e7, ScrubRate: 1e8, BackupRate: 1e8, BackupProcessRate: 25e6,
		MoveRate: 1e6, SnapshotRate: 1e7,
	}
	l := DefaultLoad()
	l.MessagesPerUser, l.MessageBytes, l.RetentionDays, l.DeletedShare, l.ErasedShare = 36, 100, 1000, 0, 0
	got := l.jobs(f, 1e7, 30, 20) // 36 TB, of which a node has 3.6
	for name, pair := range map[string][2]float64{
		"scrub": {got.ScrubHours, 10}, "backup": {got.BackupHours, 12.5}, "snapshot": {got.SnapshotHours, 50}, "replace": {got.ReplaceHours, 100},
		"reindex": {got.ReindexHours, 22.5}, "move": {got.MoveHours, 100}, "memberships": {got.Memberships, 5e6},
		"cores": {got.MaintenanceCores, 30*10/24.0 + 100/24.0 + 0.45},
	} {
		if math.Abs(pair[0]/pair[1]-1) > 1e-9 {
			t.Errorf("%s = %v, want %v", name, pair[0], pair[1])
		}
	}
}

func TestPurgeBytes(t *testing.T) {
	const stored, day = 10e12, 5e9
	if got, want := PurgeBytes(stored, day, 0, 1), float64((64+32+16+8+4+2)<<20); math.Abs(got/want-1) > 0.01 {
		t.Errorf("one old message rewrites %v bytes, want one table of each level, or %v", got, want)
	}
	if got := PurgeBytes(stored, day, 0, 1e9); got < stored || got > 1.2*stored {
		t.Errorf("many old messages rewrite %v bytes, want the whole store", got)
	}
	if recent, old := PurgeBytes(stored, day, 20_000, 0), PurgeBytes(stored, day, 0, 20_000); recent > old/10 {
		t.Errorf("recent messages rewrite %v bytes, and as many old ones %v", recent, old)
	}
}

// Each limit is named as the first one if its setting is tight, and appears among the settings exactly from the reported number of users.
func TestAdvisedPurgeDeadlineSuffices(t *testing.T) {
	l, f := DefaultLoad(), figures(t)
	l.DailyUsers, f.RewriteRate = 5e6, 3e5
	advice := func() (hours int) {
		for _, s := range mustCompute(t, l, f).Settings {
			_, _ = fmt.Sscanf(s, "purging: storage.erase_within of at least %dh", &hours)
		}
		return hours
	}
	if l.EraseWithin = time.Duration(advice()) * time.Hour; l.EraseWithin == 0 {
		t.Fatal("the plan has no advice on purging")
	}
	if again := advice(); again != 0 {
		t.Errorf("with the advised %v, the plan advises %dh", l.EraseWithin, again)
	}
}

func TestFirstLimit(t *testing.T) {
	f := Figures{
		AppendCPUMicros: 1, DeliveryCPUMicros: 1, HeartbeatMicros: 1, GroupAppendsMax: 1e6, EntryDiskBytes: 40, ConnectionBytes: 1, NodeBaseBytes: 1,
	}
	for limit, tighten := range map[string]func(*Load, *Figures){
		"purging":               func(l *Load, f *Figures) { l.ExpiringShare, f.RewriteRate = 1, 1e7 },
		"snapshots":             func(_ *Load, f *Figures) { f.SnapshotRate = 1e7 },
		"scrubbing":             func(l *Load, f *Figures) { l.ScrubEvery, f.ScrubRate = time.Hour, 1e8 },
		"backups":               func(_ *Load, f *Figures) { f.BackupRate, f.BackupProcessRate = 1e7, 1e7 },
		"connected memberships": func(l *Load, _ *Figures) { l.Conversations, l.RetentionDays = 1000, 1 },
	} {
		l, f := DefaultLoad(), f
		tighten(&l, &f)
		r := mustCompute(t, l, f)
		if r.FirstLimit != limit || r.FirstLimitUsers >= r.LastLimitUsers {
			t.Errorf("the first limit is %q at %v users, want %q before the last one at %v", r.FirstLimit, r.FirstLimitUsers, limit, r.LastLimitUsers)
		}
		for factor, want := range map[float64]bool{0.9: false, 1: true} {
			l.DailyUsers = r.FirstLimitUsers * factor
			settings := mustCompute(t, l, f).Settings
			if slices.ContainsFunc(settings, func(s string) bool { return strings.HasPrefix(s, limit) }) != want {
				t.Errorf("%s: %v users need the settings %q", limit, l.DailyUsers, settings)
			}
		}
	}
}
