package admin

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/chatnode/chatnode/service/backup/tail"
	"github.com/chatnode/chatnode/shard"
)

const (
	// findingsLifetime is how long a node remembers a report about a backup destination. It outlasts the interval of weekly backups and
	// restore tests, and ends the alerts about a destination that is no longer used.
	findingsLifetime = 8 * 24 * time.Hour

	repairShownFor = 26 * time.Hour // until the next daily backup has shown whether the damage recurs
)

// withFindings returns a copy of the destinations that includes a report. The most recently reported one is first.
func withFindings(known []shard.BackupDestination, f *tail.Findings, now time.Time) []shard.BackupDestination {
	isSame := func(d shard.BackupDestination) bool { return d.Name == f.Destination }
	d := shard.BackupDestination{Name: f.Destination}
	if i := slices.IndexFunc(known, isSame); i >= 0 {
		d = known[i]
	}
	d.Reported = now
	if f.Forked != nil {
		d.Forked = *f.Forked
	}
	if f.Damaged != nil {
		d.Damaged = *f.Damaged
	}
	if isTest := f.TestFailed != nil; isTest && f.Damaged != nil {
		d.Tested, d.TestDamaged = now, *f.Damaged
	}
	if f.Repaired > 0 {
		d.Repaired, d.TestDamaged = now, max(d.TestDamaged-f.Repaired, 0)
	}
	if f.TestFailed != nil {
		d.TestFailed = time.Time{}
		if *f.TestFailed {
			d.TestFailed = now
		}
	}
	others := slices.DeleteFunc(slices.Clone(known), isSame)
	return append([]shard.BackupDestination{d}, others[:min(len(others), archivesMax-1)]...)
}

// Destinations returns what verifications have recently found in the backup destinations.
func (a *Archives) Destinations() []shard.BackupDestination {
	return currentFindings(a.Backups().Destinations, a.copies.Clock.Now())
}

func currentFindings(known []shard.BackupDestination, now time.Time) (current []shard.BackupDestination) {
	for _, d := range known {
		if now.Sub(d.TestFailed) > findingsLifetime {
			d.TestFailed = time.Time{}
		}
		if now.Sub(d.Tested) <= findingsLifetime {
			d.Damaged = max(d.Damaged, d.TestDamaged)
		}
		if now.Sub(d.Repaired) > repairShownFor {
			d.Repaired = time.Time{}
		}
		if now.Sub(d.Reported) <= findingsLifetime {
			current = append(current, d)
		}
	}
	return current
}

// addBackupFindings adds hints about the backup destinations. They do not affect the health, because damage in an old backup can last until
// that backup is pruned, and must not hold up an upgrade or a restart meanwhile.
func (r *ClusterReport) addBackupFindings(answers map[shard.NodeID]answer) {
	latest := map[string]shard.BackupDestination{} // a node that was down has missed a report
	for _, a := range answers {
		for _, d := range a.status.BackupDestinations {
			if d.Reported.After(latest[d.Name].Reported) {
				latest[d.Name] = d
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(latest)) {
		d := latest[name]
		hint := func(applies bool, format string, args ...any) {
			if applies {
				r.Hints = append(r.Hints, fmt.Sprintf("the backup destination %q ", name)+fmt.Sprintf(format, args...))
			}
		}
		hint(d.Damaged > 0, "has %d DAMAGED objects: take a full backup, then run chatnode backup verify to see what remains", d.Damaged)
		hint(!d.Repaired.IsZero(), "had damaged objects, which a backup has repaired: check its storage and lifecycle rules")
		hint(d.Forked, "has backups of two histories of the cluster, such as a clone's: run chatnode backup verify")
		hint(!d.TestFailed.IsZero(), "has failed its last restore test: read the output of chatnode backup verify --deep")
	}
}
