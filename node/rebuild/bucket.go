package rebuild

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/backoff"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/net/s3"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/service/files/offload"
)

// This file decides what a restore does with the S3 bucket for attachments (files.s3) of the new nodes:
//
//   - A prefix without an owner is filled: it gets the large attachments that it lacks.
//   - A prefix that a cluster owns is only read, because that cluster may still be running, or may return.
//   - Without a usable bucket, all attachments go to the nodes.

// BucketInfo is what a node finds at its files.s3.
type BucketInfo struct {
	Location  string
	FromBytes int64
	Owner     string // see [offload.Store.Owner]
	Fault     string // why the node cannot use the bucket
	Bytes     uint64 // of the attachments in it; only the first node reports this, and only if they are to stay there
}

// BucketPlan says how the new cluster's bucket is used.
type BucketPlan struct {
	Location string
	Fill     bool   // the prefix has no owner
	Replaces string // the ID of the new cluster in the plan that was discarded with --start-over
	Lacks    uint64 // at least this many bytes of attachments are missing from a prefix in which they were to stay
}

// BucketRequest has the first node check a prefix that is being filled.
type BucketRequest struct {
	Cluster, Replaces string
	Done              bool  // false before the first attachment is written
	Files             int64 // with Done, the number of attachments that must be there
}

// bucketRetries allows for an outage of about two minutes.
var bucketRetries = backoff.Policy{Min: 250 * time.Millisecond, Max: 10 * time.Second, Jitter: true}

const (
	bucketTries      = 22
	bucketCheckTries = 3 // the operator is waiting for the result of the check

	discardTimeout = silenceMax / 2 // canceled nodes restart after silenceMax, and the result must be sent before that
)

// retryS3 repeats an operation after temporary failures of S3.
func retryS3(ctx context.Context, tries int, do func() error) error {
	for try := 1; ; try++ {
		err := do()
		switch {
		case chat.CodeOf(err) != chat.Unavailable:
			return err
		case errors.Is(err, s3.ErrRejected): // with the code `unavailable`, chatnode init would repeat the whole request
			return chat.Plain(op, chat.Invalid, humanize.Reason(err)+": check the bucket and the credentials, and repeat the command", nil)
		case try == tries:
			return chat.Plain(op, chat.Unavailable, humanize.Reason(err), nil) // its cause may be io.EOF, which [isLost] would misread
		case !mono.Sleep(ctx, bucketRetries.Delay(try)):
			return context.Cause(ctx)
		}
	}
}

// openBucket sets b.bucket, and describes it. It returns nil if the node has no files.s3.
func (b *builder) openBucket(ctx context.Context, measure bool) *BucketInfo {
	if b.o.OpenBucket == nil {
		return nil
	}
	bucket, err := b.o.OpenBucket()
	if err != nil {
		return &BucketInfo{Fault: humanize.Reason(err)}
	}
	b.bucket, b.uploading = bucket, newUploadLimit()
	info := &BucketInfo{Location: bucket.String(), FromBytes: bucket.FromBytes()}
	_ = retryS3(ctx, bucketCheckTries, func() error { // the failure is recorded without the advice to repeat the command
		err := info.examine(ctx, bucket, measure)
		info.Fault = humanize.Reason(err)
		return err
	})
	return info
}

func (info *BucketInfo) examine(ctx context.Context, bucket *offload.Store, measure bool) (err error) {
	if info.Owner, err = bucket.Owner(ctx); err != nil {
		return err
	}
	if measure {
		if _, info.Bytes, err = bucket.Usage(ctx); err != nil {
			return err
		}
	}
	if info.Owner != "" {
		return nil
	}
	return bucket.CheckWritable(ctx)
}

func (b *builder) closeBucket() {
	if b.bucket != nil {
		b.bucket.Close()
	}
}

// examineBucket opens a waiting node's bucket. The first node also measures the attachments for a new plan, and sets from.Files.
func (s *session) examineBucket(ctx context.Context, r *OpenRequest, from *Origin, resumes bool) (*BucketInfo, error) {
	measure, leave := r.Self == 0 && !resumes, r.Spec.LeaveInBucket || r.Spec.Recover
	info := s.openBucket(ctx, measure && leave)
	if !measure {
		return info, nil
	}
	return info, sortFiles(ctx, s.src, from, info, leave)
}

// sortFiles sets from.Files for a backup. It looks for the large attachments only if a bucket may have or take them.
func sortFiles(ctx context.Context, src Source, from *Origin, info *BucketInfo, leave bool) (err error) {
	b, isBackup := src.(backupSource)
	if !isBackup || from.FileBytes == 0 {
		return nil
	}
	var large uint64
	if info != nil || leave {
		large, err = b.LargeFileBytes(ctx, info.largeFrom())
	}
	slack := uint64(b.Files.Files) * fileSlackBytes // on average, this covers a preview too
	from.Files = []FileSizes{{Small: from.FileBytes - large + slack, Large: large}}
	return err
}

// largeFrom returns the size from which attachments are expected in a bucket.
func (info *BucketInfo) largeFrom() int64 {
	if info == nil || info.Location == "" {
		return offload.DefaultFromBytes
	}
	return info.FromBytes
}

// commonBucket returns the bucket of all machines, or nil if none has one. It fails unless all can use the same.
func commonBucket(machines []Machine) (*BucketInfo, error) {
	first := &machines[0]
	setting := func(m *Machine) string {
		if m.Bucket == nil {
			return "none"
		}
		return fmt.Sprintf("%s from %d bytes", m.Bucket.Location, m.Bucket.FromBytes)
	}
	for i := range machines {
		switch m := &machines[i]; {
		case m.Bucket != nil && m.Bucket.Fault != "":
			return nil, fmt.Errorf("node %s cannot use files.s3 (%s)", m.ID, m.Bucket.Fault)
		case setting(m) != setting(first):
			return nil, fmt.Errorf("files.s3 differs between the nodes (%s has %s, and %s has %s)", first.ID, setting(first), m.ID, setting(m))
		}
	}
	return first.Bucket, nil
}

// chooseBucket sets p.Bucket, and returns what the operator should know about it. `replaced` is the plan that --start-over discards, or nil.
// An unusable bucket alone does not stop a restore, so that an outage of S3 does not keep the messages offline.
func (p *Plan) chooseBucket(machines []Machine, replaced *Plan) (notes []string) {
	info, err := commonBucket(machines)
	switch {
	case err != nil && p.LeaveInBucket: // like every recovery in place
		notes = append(notes, fmt.Sprintf("WARNING: %v, so the attachments in the bucket are neither checked nor restored", err))
	case err != nil:
		notes = append(notes, fmt.Sprintf("WARNING: %v, so all attachments are restored onto the nodes' disks: "+
			"correct that to restore the large ones into the bucket", err))
	case info != nil:
		p.Bucket = &BucketPlan{Location: info.Location, Fill: info.Owner == ""}
		if p.LeaveInBucket {
			expected := p.expectedInBucket()
			p.Bucket.Lacks = expected - min(expected, info.Bytes)
		}
		if note := p.explainBucket(info); note != "" {
			notes = append(notes, note)
		}
	}
	switch {
	case replaced == nil || !replaced.fillsBucket():
	case p.fillsBucket() && p.Bucket.Location == replaced.Bucket.Location:
		p.Bucket.Replaces = replaced.Cluster
	default:
		notes = append(notes, replaced.leftInBucket(errBucketChanged).Error())
	}
	return notes
}

// explainBucket says why large attachments do not all end up in a usable bucket, or returns "".
func (p *Plan) explainBucket(info *BucketInfo) string {
	advice := fmt.Sprintf("belongs to cluster %s: to restore them into a bucket, give files.s3 a new prefix, "+
		"or delete the object %s if that cluster is gone for good", info.Owner, offload.OwnerKey)
	lacks := fmt.Sprintf("%s lacks at least %s of attachments", info.Location, humanize.Bytes(int64(p.Bucket.Lacks)))
	switch hasNoBackup := p.isRecovery() && p.Backup == ""; {
	case p.Bucket.Lacks > 0 && hasNoBackup:
		return "WARNING: " + lacks + ": add --backup to restore them"
	case p.Bucket.Fill:
		return ""
	case p.Bucket.Lacks > 0:
		return fmt.Sprintf("%s, which are restored onto the nodes' disks, because it %s", lacks, advice)
	case !p.LeaveInBucket && p.expectedInBucket() > 0:
		return fmt.Sprintf("large attachments are restored onto the nodes' disks, because %s %s", info.Location, advice)
	}
	return ""
}

// expectedInBucket is the size of the large attachments. A recovery in place leaves out the groups that come from its backup, which has
// attachments that were deleted since, so that an intact bucket is not taken for a damaged one.
func (p *Plan) expectedInBucket() (bytes uint64) {
	for i, size := range p.From.fileSizes(len(p.Replicas)) {
		if !p.isRecovery() || p.keepsReplica(i) {
			bytes += size.Large
		}
	}
	return bytes
}

func (p *Plan) fillsBucket() bool { return p.Bucket != nil && p.Bucket.Fill }

// fileOptions returns how the first replica of the Raft group at an index restores its attachments.
func (p *Plan) fileOptions(i int) FileOptions {
	o := FileOptions{LeaveInBucket: p.LeaveInBucket}
	if p.Bucket == nil {
		return o
	}
	o.UseBucket, o.FillBucket = true, p.Bucket.Fill
	if !p.keepsReplica(i) {
		return o
	}
	if !p.Bucket.Fill && p.Bucket.Lacks == 0 { // the usual recovery must not wait for one request per attachment
		return FileOptions{LeaveInBucket: true}
	}
	o.KeepRows = p.Bucket.Fill || p.Backup == ""
	return o
}

var errBucketChanged = errors.New("files.s3 has changed")

// checkSameBucket returns an error if the nodes cannot continue to use the bucket of a plan that they resume.
func (p *Plan) checkSameBucket(machines []Machine) error {
	if p.Bucket == nil {
		return nil
	}
	info, err := commonBucket(machines)
	if err == nil && (info == nil || info.Location != p.Bucket.Location) {
		err = errBucketChanged
	}
	if err != nil {
		return chat.Plain(op, chat.Conflict,
			fmt.Sprintf("the restore began with the bucket %s, but %v: correct that, or use --start-over", p.Bucket.Location, err), nil)
	}
	return nil
}

// beginBucket is the phase begin-bucket.
func (c *coordinator) beginBucket(ctx context.Context) error {
	_, err := c.nodes[0].call(ctx, &Request{Bucket: &BucketRequest{Cluster: c.plan.Cluster, Replaces: c.plan.Bucket.Replaces}}, nil)
	return err
}

// checkBucket is the phase check-bucket.
func (c *coordinator) checkBucket(ctx context.Context) error {
	_, err := c.nodes[0].call(ctx, &Request{Bucket: &BucketRequest{Done: true, Files: c.report.FilesToBucket + c.report.FilesInBucket}}, nil)
	return err
}

func (b *builder) serveBucket(ctx context.Context, r *BucketRequest) error {
	return retryS3(ctx, bucketTries, func() error {
		owner, err := b.bucket.Owner(ctx)
		switch {
		case err != nil:
			return err
		case owner != "":
			return chat.Plain(op, chat.Conflict, fmt.Sprintf("cluster %s has taken over %s since the restore began: "+
				"give files.s3 a prefix that no running cluster uses, and start over (with chatnode init, add --start-over)", owner, b.bucket), nil)
		case !r.Done:
			return b.bucket.BeginRestore(ctx, r.Cluster, r.Replaces)
		}
		files, _, err := b.bucket.Usage(ctx)
		if err == nil && files < r.Files {
			return chat.Plain(op, chat.Conflict, fmt.Sprintf("%s has only %d of the %d attachments that were restored into it, "+
				"so something has deleted them: start over (with chatnode init, add --start-over)", b.bucket, files, r.Files), nil)
		}
		return err
	})
}

// discardBucket deletes the attachments that an unfinished restore has written to the bucket; see [offload.Store.DiscardRestore]. The plan
// may be nil.
func (p *Plan) discardBucket(ctx context.Context, o *Options) error {
	if p == nil || !p.fillsBucket() {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, discardTimeout)
	defer cancel()
	err := retryS3(ctx, bucketCheckTries, func() error {
		if o.OpenBucket == nil {
			return errBucketChanged
		}
		bucket, err := o.OpenBucket()
		if err != nil {
			return err
		}
		defer bucket.Close()
		if bucket.String() != p.Bucket.Location {
			return errBucketChanged
		}
		return bucket.DiscardRestore(ctx, p.Cluster)
	})
	if err != nil {
		return p.leftInBucket(err)
	}
	return nil
}

func (p *Plan) leftInBucket(why error) error {
	return fmt.Errorf("attachments of the unfinished restore may remain in %s (%s): delete them, unless a cluster uses or will use that prefix",
		p.Bucket.Location, humanize.Reason(why))
}
