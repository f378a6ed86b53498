package offload

import (
	"context"
	"time"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/leaderjob"
)

const (
	expireIntervalMax = 10 * time.Minute
	expireBatchRows   = 10_000 // rows read from one view
)

// Expire deletes the attachments that are older than keep, in the Raft groups that this node leads. The messages that contain the
// attachments are kept. Expire runs until ctx is canceled.
func Expire(ctx context.Context, host leaderjob.Host, keep time.Duration) {
	e := expiry{host: host, keep: keep, cursors: map[shard.GroupID]rows.FileKey{}}
	host.Run(ctx, leaderjob.Job{Name: "attachment_expiry", Interval: min(keep/4, expireIntervalMax), MinLevel: fsm.Level3, Step: e.step})
}

type expiry struct {
	host    leaderjob.Host
	keep    time.Duration
	cursors map[shard.GroupID]rows.FileKey // the last attachment that was handled in each Raft group
}

// step expires one batch of a Raft group's attachments. After a failure, the scan resumes behind the attachment that failed, so that one
// attachment cannot block the others.
func (e expiry) step(ctx context.Context, g shard.GroupID) (more bool, err error) {
	var due []conv.MoveFile
	var last rows.FileKey
	left, cutoff := expireBatchRows, clustertime.Expiry().Add(-e.keep).UnixMilli()
	err = e.host.Read(g, func(r fsm.Reader) error {
		return rows.ScanFiles(r, uint32(g), e.cursors[g], func(f rows.File) bool {
			if f.Where != rows.Expired && f.TimeMS < cutoff {
				due = append(due, conv.MoveFile{Key: f.Key, Sum: f.Sum, To: rows.Expired})
			}
			last, left = f.Key, left-1
			return left > 0
		})
	})
	for _, c := range due {
		if err := e.host.ApplyUnlessMoved(ctx, g, c); err != nil {
			e.cursors[g] = c.Key
			return true, err
		}
	}
	e.cursors[g] = last
	if left > 0 {
		delete(e.cursors, g)
	}
	return left == 0, err
}
