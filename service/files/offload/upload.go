package offload

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/backoff"
	"github.com/chatnode/chatnode/shard"
)

const (
	stepDuration  = time.Second // a step starts no further upload after this time, so that the Raft groups take turns
	scanShare     = 200         // after a full scan, pause for this multiple of the time spent reading rows
	auditInterval = 24 * time.Hour
	retryDelayMax = 15 * time.Minute
	failuresMax   = 10_000 // failed attachments that are remembered per Raft group; any others are retried in every scan
)

// scan is the progress of the search for a Raft group's attachments that belong in the object store.
type scan struct {
	walk      walk
	reading   time.Duration // time spent reading rows during this scan
	notBefore time.Time     // when the next scan may start

	failed       map[rows.FileKey]failure // the failed attachments that this scan has passed
	failedBefore map[rows.FileKey]failure // the failed attachments of the previous scan
}

// failure records that the bucket did not accept an attachment.
type failure struct {
	count   int
	retryAt time.Time
	err     error
}

// uploadStep continues the scan of a Raft group, and uploads the attachments that it finds. A failure to claim the bucket means an outage
// and ends the scan. Any other failure affects only one attachment, which is retried with backoff in a later scan.
func (j *Job) uploadStep(ctx context.Context, g shard.GroupID) (more bool, err error) {
	if j.scans[g] == nil {
		j.scans[g] = &scan{failed: map[rows.FileKey]failure{}}
	}
	s, start := j.scans[g], time.Now()
	if start.Before(s.notBefore) {
		return false, nil
	}
	for found := true; found && time.Since(start) < stepDuration; {
		var f rows.File
		if f, found, more, err = j.next(g, s); err != nil {
			return false, err
		}
		if !found {
			break
		}
		last := s.failedBefore[f.Key]
		if start.Before(last.retryAt) {
			s.failed[f.Key] = last
			continue
		}
		if err := j.claim(ctx); err != nil {
			s.walk = walk{} // this round stays incomplete, so the next must be a full scan
			maps.Copy(s.failed, s.failedBefore)
			return false, j.endScan(g, s, err)
		}
		if err := j.upload(ctx, g, f); err != nil {
			if isBucketError(err) && len(s.failed) < failuresMax {
				delay := backoff.Policy{Min: j.interval, Max: retryDelayMax}.Delay(last.count + 1)
				s.failed[f.Key] = failure{last.count + 1, time.Now().Add(delay), err}
			}
			return true, fmt.Errorf("cannot move the attachment of message %d in conversation %s to S3: %w", f.Seq, f.Conv, err)
		}
	}
	if more {
		return true, nil
	}
	return false, j.endScan(g, s, j.audit(ctx))
}

// endScan publishes the result of a scan, prepares the next scan, and returns err.
func (j *Job) endScan(g shard.GroupID, s *scan, err error) error {
	result := fault{err: err, files: len(s.failed)}
	for _, f := range s.failed {
		if !isBucketError(result.err) {
			result.err = f.err
		}
	}
	j.Health.record(task{"upload", g}, result)
	*s = scan{walk: s.walk, notBefore: time.Now().Add(scanShare * s.reading), failed: map[rows.FileKey]failure{}, failedBefore: s.failed}
	return err
}

// next reads up to [batchRows] rows to find the next attachment to upload. The result `more` is false at the end of the scan.
func (j *Job) next(g shard.GroupID, s *scan) (due rows.File, found, more bool, err error) {
	start, seen := time.Now(), 0
	err = j.Read(g, func(r fsm.Reader) error {
		err := s.walk.resume(r, g, j.Clock, func(f rows.File) bool {
			seen++
			due, found = f, f.Where == rows.OnNodes && j.Store.Takes(f.Size)
			if found {
				s.walk.Again(f.Key.Place) // in case the upload fails or has to wait
			}
			more = found || seen == batchRows
			return !more
		})
		if err != nil || !found {
			return err
		}
		// A file ID can be reused after a deletion. Wait until the old object has been deleted, because the pending deletion would
		// otherwise delete the new object.
		_, deleting, err := r.Get(due.Key.Orphan(uint32(g)))
		found = !deleting
		return err
	})
	if seen == batchRows { // count only full batches: a short scan uses little CPU time, even if it takes long on a busy machine
		s.reading += time.Since(start)
	}
	return due, found, more, err
}

func (j *Job) upload(ctx context.Context, g shard.GroupID, f rows.File) error {
	data, err := j.Open(ctx, f)
	if err != nil {
		return err
	}
	defer data.Close()
	if err = j.Store.Put(ctx, f, data); err == nil {
		err = j.Apply(ctx, g, conv.MoveFile{Key: f.Key, Sum: f.Sum, To: rows.InBucket})
	}
	if err != nil {
		delete(j.audited, g) // the object may exist, and its file may be deleted before the next attempt
		j.strays.add(f.Key)  // track the object, because another node may make the next attempt
	}
	return err
}

// audit finds objects in the object store that no attachment row references. Such an object appears if a leader dies after uploading the
// object but before recording it, and the attachment is deleted before the next leader retries. The audit runs when the node becomes a
// leader, after slots have moved, and once a day. One listing serves all Raft groups that the node leads.
func (j *Job) audit(ctx context.Context) error {
	m, groups := j.Map(), slices.DeleteFunc(j.Led(), func(g shard.GroupID) bool { return g == shard.Meta })
	maps.DeleteFunc(j.audited, func(g shard.GroupID, _ time.Time) bool { return !slices.Contains(groups, g) })
	slotsMoved := len(m.Moves) == 0 && !m.SameSlots(j.auditedBy)
	if !slices.ContainsFunc(groups, func(g shard.GroupID) bool { return slotsMoved || time.Since(j.audited[g]) > auditInterval }) {
		return nil
	}
	if err := j.claim(ctx); err != nil {
		return err
	}
	slots := m.SlotTable()
	err := j.Store.List(ctx, func(key rows.FileKey) error {
		if g := slots[key.Slot()]; slices.Contains(groups, g) {
			return j.auditObject(ctx, g, key)
		}
		return nil
	})
	if err != nil {
		return err
	}
	// This goroutine makes all uploads for these Raft groups, so any unfinished upload was left behind by a failure.
	if err := j.Store.AbortUploads(ctx, func(key rows.FileKey) bool { return slices.Contains(groups, slots[key.Slot()]) }); err != nil {
		return err
	}
	j.auditedBy = m
	for _, g := range groups {
		j.audited[g] = time.Now()
	}
	return nil
}

func (j *Job) auditObject(ctx context.Context, g shard.GroupID, key rows.FileKey) error {
	referenced := false
	err := j.Read(g, func(r fsm.Reader) error {
		f, ok, err := rows.ReadFile(r, uint32(g), key)
		referenced = ok && f.Where != rows.Expired
		return err
	})
	if err != nil || referenced {
		return err
	}
	// The local snapshot of the state may be stale, so let a command in the Raft log make the decision. The command schedules the object
	// for deletion unless a row references the object.
	return j.Apply(ctx, g, conv.MoveFile{Key: key, To: rows.InBucket})
}
