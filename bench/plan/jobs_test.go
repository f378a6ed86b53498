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
		r := mustCompute(t, l, figures(t))
		if r.Clusters != 1 {
			t.Errorf("messages of %v bytes need %v clusters: %+v", l.MessageBytes, r.Clusters, r)
		}
		if r.FirstLimitUsers <= l.DailyUsers || r.ReplaceHours > 24 || r.RestoreHours > 24 {
			t.Errorf("messages of %v bytes: the first limit is %s at %v users, replacing a node takes %v h, and a restore %v h",
				l.MessageBytes, r.FirstLimit, r.FirstLimitUsers, r.ReplaceHours, r.RestoreHours)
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
	l.NetworkBytesPerSec = 1e10
	got := l.jobs(f, 1e7, 30, 20) // 36 TB, of which a node has 3.6
	// Its two lowest levels take 11 times a day's 3.6 GB, and the four above them are replaced completely.
	const changed = (2*39.6e9 + 36e9 + 3.6e9 + 360e6 + 36e6) / 3.6e12
	for name, pair := range map[string][2]float64{
		"scrub": {got.ScrubHours, 10}, "snapshot": {got.SnapshotHours, 50}, "replace": {got.ReplaceHours, 50}, // both of its groups at once
		"first backup": {got.FirstBackupHours, 12.5}, "backup": {got.BackupHours, 12.5 * changed}, "kept": {got.BackupsBytes, 36e12 * (1 + 13*changed)},
		"reindex": {got.ReindexHours, 22.5}, "move": {got.MoveHours, 100}, "memberships": {got.Memberships, 5e6},
		"cores": {got.MaintenanceCores, 30*10/24.0 + 100*changed/24 + 0.45},
	} {
		if math.Abs(pair[0]/pair[1]-1) > 1e-9 {
			t.Errorf("%s = %v, want %v", name, pair[0], pair[1])
		}
	}
}

func TestCopiesAreLimitedByCoresAndBandwidth(t *testing.T) {
	f := Figures{EntryDiskBytes: 100, BackupRate: 1e8, BackupProcessRate: 1e8, SnapshotRate: 1e8}
	for name, tt := range map[string]struct{ cores, network, disk, replace, backup float64 }{
		"one stream":     {1, 1e12, 1e12, 100, 100.0 / 3},
		"two batches":    {6, 1e12, 1e12, 25, 100.0 / 3},
		"all at once":    {64, 1e12, 1e12, 12.5, 100.0 / 3},
		"a slow network": {64, 1e8, 1e12, 200, 200},
		"a slow disk":    {64, 1e12, 1e8, 200, 200.0 / 3},
	} {
		l := DefaultLoad()
		l.MessagesPerUser, l.MessageBytes, l.RetentionDays, l.UtilisationMax = 36, 0, 1000, 0.5
		l.NodeCores, l.NetworkBytesPerSec, l.DiskBytesPerSec = tt.cores, tt.network, tt.disk
		got := l.jobs(f, 1e7, 3, 8) // 36 TB on each node
		if math.Abs(got.ReplaceHours/tt.replace-1) > 1e-9 || math.Abs(got.FirstBackupHours/tt.backup-1) > 1e-9 {
			t.Errorf("%s: replacing a node takes %v h and the first backup %v h, want %v and %v", name, got.ReplaceHours, got.FirstBackupHours, tt.replace, tt.backup)
		}
	}
}

func TestRestoreByHand(t *testing.T) {
	const group = 3.6e12 // one stream copies it in 10 hours
	for name, tt := range map[string]struct{ nodes, groups, replicas, cores, network, disk, load, copy float64 }{
		"all at once":             {3, 12, 3, 32, 1e12, 1e12, 10, 10},
		"at most eight at once":   {3, 24, 3, 32, 1e12, 1e12, 10, 20},
		"two cores":               {3, 12, 3, 2, 1e12, 1e12, 20, 40},
		"the busiest node":        {3, 4, 3, 1, 1e12, 1e12, 20, 30},
		"a slow network":          {3, 12, 3, 32, 2e8, 1e12, 40, 80},
		"a disk that also sends":  {3, 12, 3, 32, 1e12, 2e8, 40, 160},
		"fewer groups than nodes": {12, 4, 3, 32, 2e8, 1e12, 10, 20},
		"one replica":             {3, 12, 1, 32, 1e12, 1e12, 10, 0},
	} {
		l := Load{Replicas: tt.replicas, NodeCores: tt.cores, NetworkBytesPerSec: tt.network, DiskBytesPerSec: tt.disk, UtilisationMax: 0.5}
		var got Jobs
		l.addRestore(&got, Figures{SnapshotRate: 1e8}, group*tt.groups, tt.nodes, tt.groups)
		hours, rate := tt.load+tt.copy, group*tt.groups/tt.load/secondsPerHour
		if math.Abs(got.RestoreHours/hours-1) > 1e-9 || math.Abs(got.RestoreRate/rate-1) > 1e-9 {
			t.Errorf("%s: a restore takes %v h and reads %v bytes/s, want %v and %v", name, got.RestoreHours, got.RestoreRate, hours, rate)
		}
	}
}

func TestAdvisedBackupIntervalSuffices(t *testing.T) {
	l, f := DefaultLoad(), figures(t)
	l.NetworkBytesPerSec = 1e8
	advice := func() (hours int) {
		for _, s := range mustCompute(t, l, f).Settings {
			_, _ = fmt.Sscanf(s, "backups: chatnode backup --full-every of at least %dh", &hours)
		}
		return hours
	}
	if l.BackupEvery = time.Duration(advice()) * time.Hour; l.BackupEvery == 0 {
		t.Fatal("the plan has no advice on backups")
	}
	if again := advice(); again != 0 {
		t.Errorf("with the advised %v, the plan advises %dh", l.BackupEvery, again)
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
