package plan

import (
	"cmp"
	"fmt"
	"math"
	"sort"
	"time"
)

// Jobs is the background work of one cluster. A duration is the shortest possible one, in which the job uses all the cores that it may.
type Jobs struct {
	MaintenanceCores float64 `json:"maintenance_cores"` // of all its nodes, on average

	PurgeBytes    float64 `json:"purge_bytes_per_node"` // rewritten in one round, of which there are two per storage.erase_within
	PurgeHours    float64 `json:"purge_hours"`
	ScrubHours    float64 `json:"scrub_hours"`
	BackupHours   float64 `json:"full_backup_hours"`          // which writes only the changed tables and new attachments
	BackupCores   float64 `json:"backup_cores_min,omitempty"` // with which a full backup is on time; 0 if the nodes or the network are the limit
	SnapshotHours float64 `json:"group_snapshot_hours"`       // to copy one Raft group; each purge interrupts that
	ReplaceHours  float64 `json:"replace_node_hours"`
	ReindexHours  float64 `json:"reindex_node_hours"`
	MoveHours     float64 `json:"move_a_tenth_hours"` // to move a tenth of the slots

	FirstBackupHours float64 `json:"first_backup_hours"`
	BackupShare      float64 `json:"backup_changed_share"` // of the tables, between two full backups
	BackupsBytes     float64 `json:"kept_backups_bytes"`   // of keptBackups full backups

	RestoreHours float64 `json:"restore_hours"`            // until every replica is complete, if the destination keeps up
	RestoreRate  float64 `json:"restore_read_bytes_per_s"` // that the destination must deliver to all nodes together

	Memberships float64 `json:"connected_memberships_per_group"`

	BackupTempBytes float64 `json:"backup_temp_bytes"`       // in TMPDIR, for the lists of attachments
	ReconcileBytes  float64 `json:"attachment_memory_bytes"` // that a node needs once a day to compare a Raft group's attachments with its disk

	backupEveryHours float64 // the shortest interval at which full backups are on time, if that exceeds the given one
}

// These constants mirror the server.
const (
	baseLevelBytes     = 256 << 20 // the highest level of the LSM tree below level 0
	baseTableBytes     = 2 << 20   // doubles with each lower level
	levelGrowth        = 10
	levelsBelowBaseMax = 5
	coresPerCompaction = 4
	coresPerIndexer    = 2
	coresPerBackup     = 2  // for each snapshot that chatnode backup reads
	receivesMax        = 16 // a node receives one snapshot per core, up to this many
	restoresMax        = 8  // the same for the Raft groups that it restores
	snapshotRateMax    = 256 << 20
	moveRatePerCore    = 2 << 20
	moveRateMin        = 8 << 20
	membershipsMin     = 4e6
	membershipMemory   = 16 * 160 // bytes of a node's memory for each membership that a Raft group may track
)

// keptBackups is the number of full backups whose size a plan shows.
const keptBackups = 14

// rawPerStored is the approximate size of rows before compression, which is what the rate limit of slot moves counts, relative to their stored size.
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

func (f Figures) installStream() float64 { return min(f.SnapshotRate, snapshotRateMax) }

// snapshotSeconds returns how long a snapshot of the given size stays open.
func (l Load) snapshotSeconds(f Figures, bytes float64) float64 {
	return max(over(bytes, min(f.backupStream(), l.usableBandwidth())), over(bytes, min(f.installStream(), l.usableBandwidth())))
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

// compactedBytes returns how many bytes of a store the compactions replace while `added` bytes arrive. Each level is ten times as large as
// the one above it, so merging into it rewrites ten times as much as arrives.
func compactedBytes(stored, added float64) (sum float64) {
	for size := stored; size > baseLevelBytes/levelGrowth; size /= levelGrowth {
		sum += min(size, added*(levelGrowth+1))
	}
	return sum
}

// deletions returns the recent and the old messages that are deleted in a number of days. An erased user has written for half of the
// history, and every conversation of theirs is in another table.
func (l Load) deletions(users, days float64) (recent, old float64) {
	sends := users * l.MessagesPerUser * days
	return sends * l.DeletedShare, users*l.ErasedShare*l.Conversations*days + sends*l.ExpiringShare
}

// changedShare returns the share of a node's tables that purges and compactions replace in a number of days.
func (l Load) changedShare(f Figures, usersOnNode, days float64) float64 {
	day := usersOnNode * l.MessagesPerUser * l.stateBytes(f)
	stored := day * l.RetentionDays
	recent, old := l.deletions(usersOnNode, days)
	return min(1, (PurgeBytes(stored, day, recent, old)+compactedBytes(stored, day*days))/stored)
}

// addBackups adds the costs of backing up `state` bytes, and the users' attachments. A node sends one snapshot at a time, and all of them
// pass through one machine.
func (l Load) addBackups(j *Jobs, f Figures, state, users, usersOnNode, senders float64) {
	stream, network := min(f.backupStream(), l.usableBandwidth()), l.NetworkBytesPerSec*l.UtilisationMax
	daily, _ := l.dailyFiles(users)
	kept, _ := l.keptFiles(users)
	newFiles := func(hours float64) volume { return daily.times(min(hours/24, l.attachmentDays())) }
	copyHours := func(streams, changedShare float64, files volume) float64 {
		return (over(state*changedShare, min(stream*streams, network)) + l.backupFileSeconds(files, streams)) / secondsPerHour
	}
	every, surveyHours := l.BackupEvery.Hours(), l.surveySeconds(f, kept)/secondsPerHour
	streams := min(max(1, math.Floor(l.BackupCores/coresPerBackup)), senders)

	j.BackupShare = l.changedShare(f, usersOnNode, every/24)
	j.FirstBackupHours = copyHours(streams, 1, kept)
	j.BackupHours = surveyHours + copyHours(streams, j.BackupShare, newFiles(every))
	j.BackupsBytes = state + kept.bytes + (keptBackups-1)*(state*j.BackupShare+newFiles(every).bytes)
	onTime := func(extraStreams int) bool {
		return surveyHours+copyHours(float64(1+extraStreams), j.BackupShare, newFiles(every)) <= every
	}
	if extra := sort.Search(int(senders), onTime); extra < int(senders) && stream > 0 {
		j.BackupCores = float64(1+extra) * coresPerBackup
	}
	// More changes in a longer interval.
	for hours := j.BackupHours; hours > every; {
		every = math.Ceil(hours)
		j.backupEveryHours = every
		hours = surveyHours + copyHours(streams, l.changedShare(f, usersOnNode, every/24), newFiles(every))
	}
}

// addRestore adds the costs of restoring `state` bytes onto all nodes. First, one node loads each Raft group from the destination. When all
// have finished, the other replicas copy it from that node. Each phase lasts as long as on the node with the most groups.
func (l Load) addRestore(j *Jobs, f Figures, state, nodes, groups float64) {
	if f.SnapshotRate == 0 {
		return
	}
	size, atOnce := state/groups, max(1, math.Floor(min(l.NodeCores, restoresMax)))
	seconds := func(received, sent float64) float64 {
		return size * max(math.Ceil(received/atOnce)/f.installStream(),
			max(received, sent)/(l.NetworkBytesPerSec*l.UtilisationMax), (received+sent)/(l.DiskBytesPerSec*l.UtilisationMax))
	}
	loaded, copies := math.Ceil(groups/nodes), l.Replicas-1
	load := seconds(loaded, 0)
	j.RestoreHours, j.RestoreRate = (load+seconds(math.Ceil(groups*copies/nodes), loaded*copies))/secondsPerHour, over(state, load)
}

// usableBandwidth returns the bytes per second that a node can copy to or from another machine.
func (l Load) usableBandwidth() float64 {
	return min(l.NetworkBytesPerSec, l.DiskBytesPerSec) * l.UtilisationMax
}

// jobs returns the background work of a cluster with the given users, nodes and Raft groups.
func (l Load) jobs(f Figures, users, nodes, groups float64) (j Jobs) {
	const hour = secondsPerHour
	sends := users * l.MessagesPerUser // a day
	state := sends * l.RetentionDays * l.stateBytes(f)
	onNode := l.Replicas / nodes // a node's share of the cluster's data
	round := l.EraseWithin.Seconds() / 2

	recent, old := l.deletions(users*onNode, round/secondsPerDay)
	for _, bytes := range []float64{l.stateBytes(f), l.MessageBytes * f.IndexDiskRatio} {
		day := sends * bytes * onNode
		j.PurgeBytes += PurgeBytes(day*l.RetentionDays, day, recent, old)
	}
	purge, scrub := over(j.PurgeBytes, f.RewriteRate), over(state*onNode, f.ScrubRate) // CPU seconds of a node
	j.PurgeHours, j.ScrubHours = purge/max(1, math.Floor(l.NodeCores/coresPerCompaction))/hour, scrub/hour

	l.addBackups(&j, f, state, users, users*onNode, min(nodes, groups))
	l.addRestore(&j, f, state, nodes, groups)

	// A node receives its Raft groups in batches, so the last batch may leave cores idle.
	replicas := max(1, groups*onNode)
	atOnce := replicas / math.Ceil(replicas/max(1, math.Floor(min(l.NodeCores, receivesMax))))
	j.ReplaceHours = over(state*onNode, min(f.installStream()*atOnce, l.usableBandwidth())) / hour
	j.SnapshotHours = l.snapshotSeconds(f, state/groups) / hour
	j.ReindexHours = sends * l.RetentionDays * onNode * f.IndexMicros / 1e6 / max(1, math.Floor(l.NodeCores/coresPerIndexer)) / hour

	// A move occupies two groups. A node's limit is shared by two moves, which copy and delete each row.
	move := min(f.MoveRate, max(l.NodeCores*moveRatePerCore, moveRateMin)/4/rawPerStored)
	j.MoveHours = over(state/10, move*min(groups/2, nodes)) / hour

	l.addAttachments(&j, f, users, nodes, groups)

	erasing := users * l.ErasedShare * l.MessagesPerUser * l.RetentionDays / 2 * f.AppendCPUMicros / 3
	j.MaintenanceCores = nodes*(purge/round+scrub/l.ScrubEvery.Seconds()) + over(state*j.BackupShare, f.BackupRate)/l.BackupEvery.Seconds() +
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
	check("backups", j.backupEveryHours, l.BackupEvery, backups)
	if j.Memberships > max(l.NodeMemoryBytes/membershipMemory, membershipsMin) {
		all = append(all, overload{"connected memberships", "more Raft groups, or " + Bytes(j.Memberships*membershipMemory) + " of memory per node"})
	}
	return all
}
