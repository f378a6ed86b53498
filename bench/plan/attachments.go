package plan

import "math"

// UsualAttachments is the number of attachments per message that chatbench plan assumes.
const UsualAttachments = 0.02

// Attachments are the attachments of all clusters of a plan. Their costs are also included in the disk space and the durations.
type Attachments struct {
	AttachmentCount       float64 `json:"attachments"`
	AttachmentDiskBytes   float64 `json:"attachment_disk_bytes"`   // over all replicas
	AttachmentBucketBytes float64 `json:"attachment_bucket_bytes"` // in the bucket of files.s3
}

// These constants mirror the server's handling of attachments.
const (
	backupFilesInFlight  = 4    // for each Raft group that a backup copies
	restoreFilesInFlight = 8    // for each Raft group that a node restores
	fetchFilesInFlight   = 4    // that a node fetches from other replicas
	syncsPerFetch        = 2    // of the file and of its directory
	keysPerListing       = 1000 // in one page of an S3 listing
	listingsPerBackup    = 3    // to verify, to copy and to prune
	fileSlackBytes       = 2048 // a file wastes half of a disk block
	backupTempBytes      = 150  // in the temporary files of a backup, for each object
	reconcileBytes       = 300  // of a node's memory, for each file of the Raft group that it compares with its disk
)

// volume is a number of files or objects, and their total size.
type volume struct{ objects, bytes float64 }

func (v volume) times(factor float64) volume { return volume{v.objects * factor, v.bytes * factor} }

// seconds returns how long a transfer takes that is limited by its bandwidth, or by the time that it spends on each object.
func (v volume) seconds(bandwidth, perObject float64) float64 {
	return max(v.bytes/bandwidth, v.objects*perObject)
}

// attachmentDays returns how long an attachment is kept.
func (l Load) attachmentDays() float64 {
	if l.AttachmentDays == 0 {
		return l.RetentionDays
	}
	return min(l.AttachmentDays, l.RetentionDays)
}

// dailyFiles returns the attachments and previews that users send in a day, and the part of them that one replica stores. Previews always
// stay on the nodes.
func (l Load) dailyFiles(users float64) (all, onNodes volume) {
	count := users * l.MessagesPerUser * l.AttachmentsPerMessage
	var previews volume
	if l.PreviewBytes > 0 {
		previews = volume{count, count * l.PreviewBytes}
	}
	withPreviews := func(count float64) volume {
		return volume{count + previews.objects, count*l.AttachmentBytes + previews.bytes}
	}
	return withPreviews(count), withPreviews(count * (1 - l.OffloadedShare))
}

// keptFiles is like [Load.dailyFiles], but for everything that has not expired.
func (l Load) keptFiles(users float64) (all, onNodes volume) {
	all, onNodes = l.dailyFiles(users)
	return all.times(l.attachmentDays()), onNodes.times(l.attachmentDays())
}

// attachmentDiskPerDay returns the disk space that a day's attachments take on all replicas.
func (l Load) attachmentDiskPerDay() float64 {
	_, onNodes := l.dailyFiles(l.DailyUsers)
	return (onNodes.bytes + onNodes.objects*fileSlackBytes) * l.Replicas
}

func (l Load) attachments() Attachments {
	count := l.DailyUsers * l.MessagesPerUser * l.AttachmentsPerMessage * l.attachmentDays()
	return Attachments{
		AttachmentCount:       count,
		AttachmentDiskBytes:   l.attachmentDiskPerDay() * l.attachmentDays(),
		AttachmentBucketBytes: count * l.OffloadedShare * l.AttachmentBytes,
	}
}

// retentionDaysWithin returns the longest retention whose history and attachments fit into the given disk space.
func (l Load) retentionDaysWithin(space, diskPerDay float64) float64 {
	days := space / diskPerDay
	if l.AttachmentDays > 0 && days > l.AttachmentDays { // beyond that, only the history grows
		files := l.attachmentDiskPerDay()
		days = (space - files*l.AttachmentDays) / (diskPerDay - files)
	}
	return math.Floor(days)
}

// backupFileSeconds returns how long a backup takes to store attachments. One node serves all of them.
func (l Load) backupFileSeconds(files volume, streams float64) float64 {
	return files.seconds(l.NetworkBytesPerSec*l.UtilisationMax, l.ObjectLatency.Seconds()/backupFilesInFlight/streams)
}

// surveySeconds returns how long a full backup takes to find out which attachments the destination has. It lists them a page at a time.
func (l Load) surveySeconds(f Figures, files volume) float64 {
	return files.objects * (listingsPerBackup*l.ObjectLatency.Seconds()/keysPerListing + f.BackupObjectMicros/1e6)
}

// addAttachments adds the time for attachments to the jobs that copy replicas. Each job copies them after the tables.
func (l Load) addAttachments(j *Jobs, f Figures, users, nodes, groups float64) {
	all, onNodes := l.keptFiles(users)
	fetchHours := func(files volume) float64 {
		return files.seconds(l.usableBandwidth(), syncsPerFetch*f.CommitMillis/1000/fetchFilesInFlight) / secondsPerHour
	}
	replacing := fetchHours(onNodes.times(l.Replicas / nodes))
	j.ReplaceHours += replacing
	j.MoveHours += replacing / 10
	j.BackupTempBytes, j.ReconcileBytes = all.objects*backupTempBytes, onNodes.objects/groups*reconcileBytes
	if j.RestoreRate == 0 || all.objects == 0 {
		return
	}

	// A restore has the two phases of [Load.addRestore]. Offloaded attachments go to a bucket in the first, and are not part of the second.
	loaded := math.Ceil(groups / nodes)
	atOnce := min(loaded, max(1, math.Floor(min(l.NodeCores, restoresMax))))
	loading := all.times(loaded/groups).seconds(l.usableBandwidth(), l.ObjectLatency.Seconds()/restoreFilesInFlight/atOnce)
	j.RestoreHours += loading/secondsPerHour + fetchHours(onNodes.times(math.Ceil(groups*(l.Replicas-1)/nodes)/groups))
	state := users * l.MessagesPerUser * l.RetentionDays * l.stateBytes(f)
	j.RestoreRate = (state + all.bytes) / (state/j.RestoreRate + loading)
}
