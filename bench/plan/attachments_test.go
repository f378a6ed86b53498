package plan

import (
	"math"
	"testing"
	"time"
)

// Users send 360,000 attachments of 900 kB a day, with previews of 100 kB. They expire after 100 days, and half are offloaded.
func TestAttachmentsByHand(t *testing.T) {
	f := Figures{EntryDiskBytes: 100, BackupRate: 1e8, BackupProcessRate: 1e8, SnapshotRate: 1e8, CommitMillis: 2, BackupObjectMicros: 10}
	l := DefaultLoad()
	l.DailyUsers, l.MessagesPerUser, l.UtilisationMax, l.NetworkBytesPerSec, l.DiskBytesPerSec = 1e5, 36, 0.5, 2e8, 2e8
	text, textDisk := l.jobs(f, l.DailyUsers, 3, 12), l.demand(f).DiskBytes
	l.AttachmentsPerMessage, l.AttachmentBytes, l.PreviewBytes, l.AttachmentDays, l.OffloadedShare = 0.1, 900e3, 100e3, 100, 0.5
	l.ObjectLatency = 40 * time.Millisecond
	got, r := l.jobs(f, l.DailyUsers, 3, 12), l.demand(f)
	const survey = 2.6 // hours, for 72 million objects at 130 µs
	for name, pair := range map[string][2]float64{
		"count":        {r.AttachmentCount, 36e6},
		"bucket":       {r.AttachmentBucketBytes, 16.2e12},
		"disk":         {r.DiskBytes - textDisk, 3 * (19.8e12 + 54e6*2048)},
		"first backup": {got.FirstBackupHours - text.FirstBackupHours, 100}, // the network is the limit
		"full backup":  {got.BackupHours - text.BackupHours, 1 + survey},
		"kept backups": {got.BackupsBytes - text.BackupsBytes, 36e12 + 13*360e9},
		"replace":      {got.ReplaceHours - text.ReplaceHours, 55},
		"restore":      {got.RestoreHours - text.RestoreHours, 100.0/3 + 55*2.0/3},
	} {
		if math.Abs(pair[0]/pair[1]-1) > 1e-9 {
			t.Errorf("%s: attachments add %v, want %v", name, pair[0], pair[1])
		}
	}
	l.AttachmentBytes, l.PreviewBytes = 1, 1 // now the number of requests is the limit: 4 at once from each of 3 nodes
	if hours := l.jobs(f, l.DailyUsers, 3, 12).FirstBackupHours - text.FirstBackupHours; math.Abs(hours-200.0/3) > 1e-6 {
		t.Errorf("tiny attachments add %v h to the first backup, want 66.7", hours)
	}
}

// Attachments fill the disks of one cluster, with and without their own retention period.
func TestAdvisedRetentionHasRoomForAttachments(t *testing.T) {
	for _, days := range []float64{0, 30} {
		l := DefaultLoad()
		l.DailyUsers, l.RetentionDays, l.AttachmentDays, l.AttachmentsPerMessage = 200e6, 3650, days, UsualAttachments
		advised := mustCompute(t, l, figures(t)).RetentionDaysMax
		for factor, clusters := range map[float64]float64{0.95: 1, 1.05: 2} {
			l.RetentionDays = advised * factor
			if got := mustCompute(t, l, figures(t)).Clusters; got != clusters {
				t.Errorf("with attachments for %v days, %v days of history need %v clusters, want %v", days, l.RetentionDays, got, clusters)
			}
		}
	}
}
