package node

import (
	"context"
	"fmt"
	"io"
	"os"

	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/permanent"
	"github.com/chatnode/chatnode/service/files/gateway"
	"github.com/chatnode/chatnode/service/files/offload"
	"github.com/chatnode/chatnode/shard"
)

// openBucket opens the S3 bucket for large attachments. It returns nil if files.s3 is not set.
func (n *base) openBucket() (gateway.Bucket, error) {
	defer n.registerBucketMetrics() // the gauges read n.uploads.bucket, so it must be set first
	if n.cfg.Files.S3 == "" {
		return nil, nil
	}
	store, err := offload.Open(n.cfg.Files.S3, os.Getenv, n.how.Machine.Network)
	if err != nil {
		return nil, permanent.Error(fmt.Errorf("files.s3: %w", err))
	}
	n.uploads.bucket = store
	n.onStop("bucket", store.Close)
	n.background("bucket monitor", store.Monitor)
	return store, nil
}

func (n *base) registerBucketMetrics() {
	n.metrics.Gauge("chatnode_files_bucket_failing",
		"1 if this process cannot read, write, list or delete objects in the S3 bucket for attachments, otherwise 0.",
		func() float64 {
			if n.bucketStatus().Fault != "" {
				return 1
			}
			return 0
		})
	n.metrics.Gauge("chatnode_files_bucket_failed_uploads",
		"Number of attachments in the Raft groups that this node leads whose latest upload the S3 bucket did not accept.",
		func() float64 { return float64(n.bucketStatus().FailedFiles) })
}

// bucketStatus returns the current failures of the S3 bucket, if one is configured.
func (n *base) bucketStatus() shard.BucketStatus {
	if n.uploads.bucket == nil {
		return shard.BucketStatus{}
	}
	return n.uploads.bucket.Health().Status()
}

// startOffload starts the jobs that move large attachments to the S3 bucket and delete expired attachments, if they are configured.
func (n *Node) startOffload() {
	if keep := n.cfg.Files.Keep; keep > 0 {
		n.background("attachment expiry", func(ctx context.Context) { offload.Expire(ctx, n.leaderJobs(), keep) })
	}
	if n.uploads.bucket == nil {
		return
	}
	job := offload.NewJob(n.cfg.Storage.EraseWithin, offload.Deps{
		Host: n.leaderJobs(), Store: n.uploads.bucket, Health: n.uploads.bucket.Health(), Map: n.router.Map, Fates: n.fileFates,
		Open: func(ctx context.Context, f rows.File) (io.ReadCloser, error) {
			return n.uploads.service.OpenStored(ctx, f, false, 0, f.Size)
		},
	})
	n.whenServed("attachment offload", job.Run)
}
