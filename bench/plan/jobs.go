package plan

import (
	"cmp"
	"fmt"
	"math"
	"time"
)

// Jobs is the background work of one cluster. A duration is the shortest possible one, in which the job uses all the cores that it may.
type Jobs struct {
	MaintenanceCores float64 `json:"maintenance_cores"` // of all its nodes, on average

	PurgeBytes    float64 `json:"purge_bytes_per_node"` // rewritten in one round, of which there are two per storage.erase_within
	PurgeHours    float64 `json:"purge_hours"`
	ScrubHours    float64 `json:"scrub_hours"`
	BackupHours   float64 `json:"full_backup_hours"`
	BackupCores   float64 `json:"backup_cores_min,omitempty"` // with which a full backup is on time; 0 if the nodes are too few
	SnapshotHours float64 `json:"group_snapshot_hours"`       // to copy one Raft group, during which its node cannot finish a purge
	ReplaceHours  float64 `json:"replace_node_hours"`
	ReindexHours  float64 `json:"reindex_node_hours"`
	MoveHours     float64 `json:"move_a_tenth_hours"` // to move a tenth of the slots

	Memberships float64 `json:"connected_memberships_per_group"`
}

// These constants mirror the server.
const (
	baseLevelBytes     = 256 << 20 // the highest level of the LSM tree below level 0
	baseTableBytes     = 2 << 20   // doubles with each lower level
	levelGrowth        = 10
	levelsBelowBaseMax = 5
	coresPerCompaction = 4
	coresPerIndexer    = 2
	coresPerBackup     = 2 // for each snapshot that chatnode backup reads
	snapshotRateMax    = 256 << 20
	moveRatePerCore    = 2 << 20
	moveRateMin        = 8 << 20
	membershipsMin     = 4e6
	membershipMemory   = 16 * 160 // bytes of a node's memory for each membership that a Raft group may track
)

// rawPerStored is the approximate size of rows before compression, which is what rate limits count, relative to their stored size.
const rawPerStored = 2

// over divides by a figure. A figure that the file lacks causes no cost.
func over(work, rate float64) float64 {
	if rate == 0 {
		return 0
	}
	return work / rate
}

// stateBytes returns the stored size of one message, without the search index.
func (l Load) stateBytes(f Figures) float64 {
	return f.EntryDiskBytes + l.MessageBytes*cmp.Or(f.TextDiskRatio, 1)
}

// backupStream and installStream return the stored bytes per second of one snapshot.
func (f Figures) backupStream() float64 { return min(f.BackupRate, f.BackupProcessRate*coresPerBackup) }

func (f Figures) installStream() float64 { return min(f.SnapshotRate, snapshotRateMax/rawPerStored) }

// snapshotSeconds returns how long a snapshot of the given size stays open.
func (f Figures) snapshotSeconds(bytes float64) float64 {
	return max(over(bytes, f.backupStream()), over(bytes, f.installStream()))
}

// PurgeBytes returns how many bytes of a store one purge rewrites. It rewrites one table in each level, down to the level that has the
// deleted message, and deletions are spread evenly over the tables.
//
// Old messages are in the last level. Recent ones are among the newest `recentBytes`, and have passed a level with the probability that
// compactions have replaced that much of it.
func PurgeBytes(stored, recentBytes, recent, old float64) (sum float64) {
	depth := min(max(math.Ceil(math.Log10(stored/baseLevelBytes)), 0), levelsBelowBaseMax)
	for size := stored; depth >= 0 && size > 0; depth, size = depth-1, size/levelGrowth {
		hits := old + recent*min(1, recentBytes/(size/levelGrowth))
		sum += size * -math.Expm1(-hits*baseTableBytes*math.Exp2(depth)/size)
	}
	return sum
}

// jobs returns the background work of a cluster with the given users, nodes and Raft groups.
func (l Load) jobs(f Figures, users, nodes, groups float64) (j Jobs) {
	const hour = float64(time.Hour / time.Second)
	sends := users * l.MessagesPerUser // a day
	state := sends * l.RetentionDays * l.stateBytes(f)
	onNode := l.Replicas / nodes // a node's share of the cluster's data
	round := l.EraseWithin.Seconds() / 2

	// An erased user has written for half of the history, and every conversation of theirs is in another table.
	erased := users * l.ErasedShare
	inRound := onNode * round / secondsPerDay
	recent, old := sends*l.DeletedShare*inRound, (erased*l.Conversations+sends*l.ExpiringShare)*inRound
	for _, bytes := range []float64{l.stateBytes(f), l.MessageBytes * f.IndexDiskRatio} {
		day := sends * bytes * onNode
		j.PurgeBytes += PurgeBytes(day*l.RetentionDays, day, recent, old)
	}
	purge, scrub := over(j.PurgeBytes, f.RewriteRate), over(state*onNode, f.ScrubRate) // CPU seconds of a node
	j.PurgeHours, j.ScrubHours = purge/max(1, math.Floor(l.NodeCores/coresPerCompaction))/hour, scrub/hour

	// A node sends one snapshot to a backup at a time, and installs one at a time.
	j.BackupHours = over(state, f.backupStream()*min(max(1, math.Floor(l.BackupCores/coresPerBackup)), nodes, groups)) / hour
	if streams := math.Ceil(over(state, f.backupStream()) / l.BackupEvery.Seconds()); streams <= min(nodes, groups) {
		j.BackupCores = streams * coresPerBackup
	}
	j.SnapshotHours, j.ReplaceHours = f.snapshotSeconds(state/groups)/hour, over(state*onNode, f.installStream())/hour
	j.ReindexHours = sends * l.RetentionDays * onNode * f.IndexMicros / 1e6 / max(1, math.Floor(l.NodeCores/coresPerIndexer)) / hour

	// A move occupies two groups. A node's limit is shared by two moves, which copy and delete each row.
	move := min(f.MoveRate, max(l.NodeCores*moveRatePerCore, moveRateMin)/4/rawPerStored)
	j.MoveHours = over(state/10, move*min(groups/2, nodes)) / hour

	erasing := erased * l.MessagesPerUser * l.RetentionDays / 2 * f.AppendCPUMicros / 3
	j.MaintenanceCores = nodes*(purge/round+scrub/l.ScrubEvery.Seconds()) + over(state, f.BackupRate)/l.BackupEvery.Seconds() +
		(sends*f.IndexMicros+erasing)*l.Replicas/1e6/secondsPerDay
	j.Memberships = users * l.OnlineShare * l.Conversations / groups
	return j
}

// purgeHoursWithDeadline returns how long a purge takes once the deadline is long enough for it. A longer deadline collects more deletions.
func (l Load) purgeHoursWithDeadline(f Figures, hours float64) float64 {
	const deadlineHoursMax = 365 * 24
	for 2*hours > l.EraseWithin.Hours() && 2*hours < deadlineHoursMax {
		l.EraseWithin = time.Duration(math.Ceil(2*hours)) * time.Hour
		r, _ := l.withFrontends(f)
		hours = max(hours, r.PurgeHours)
	}
	return hours
}

// overload is a limit that a cluster exceeds, and the setting that lifts it.
type overload struct{ limit, setting string }

// overloads returns the limits that the jobs exceed with the load's settings.
func (l Load) overloads(j Jobs) (all []overload) {
	check := func(limit string, hours float64, deadline time.Duration, setting string) {
		if hours > deadline.Hours() {
			all = append(all, overload{limit, fmt.Sprintf("%s of at least %.0fh", setting, math.Ceil(hours))})
		}
	}
	check("purging", 2*j.PurgeHours, l.EraseWithin, "storage.erase_within")
	check("snapshots", 2*j.SnapshotHours, l.EraseWithin, "storage.erase_within")
	check("scrubbing", j.ScrubHours, l.ScrubEvery, "storage.scrub_every")
	backups := "chatnode backup --full-every"
	if j.BackupCores > 0 {
		backups = fmt.Sprintf("%.0f cores for chatnode backup, or a --full-every", j.BackupCores)
	}
	check("backups", j.BackupHours, l.BackupEvery, backups)
	if j.Memberships > max(l.NodeMemoryBytes/membershipMemory, membershipsMin) {
		all = append(all, overload{"connected memberships", "more Raft groups, or " + Bytes(j.Memberships*membershipMemory) + " of memory per node"})
	}
	return all
}
