package jobs

import (
	"context"
	"time"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
)

// Expire deletes attachments that are older than the setting files.keep, in the Raft groups that this node leads. The
// messages that contain the attachments are kept.
type Expire struct {
	Keep time.Duration
	Deps Deps
}

// expireRowsMax is the number of attachment rows scanned in one read-only snapshot of a Raft group's state.
const expireRowsMax = 10_000

// Run deletes expired attachments until ctx is canceled.
func (e *Expire) Run(ctx context.Context) {
	for mono.Sleep(ctx, min(e.Keep/4, 10*time.Minute)) {
		for _, g := range e.Deps.Led() {
			if g == shard.Meta || e.Deps.Level() < fsm.Level3 {
				continue
			}
			if err := e.group(ctx, g); err != nil && ctx.Err() == nil {
				e.Deps.Logger.Info("failed to delete expired attachments; will retry", "group", g, "err", err)
			}
		}
	}
}

func (e *Expire) group(ctx context.Context, g shard.GroupID) error {
	for after, more := (rows.FileKey{}), true; more; {
		var due []conv.MoveFile
		v, err := e.Deps.View(g)
		if err != nil {
			return err
		}
		left, before := expireRowsMax, time.Now().Add(-e.Keep).UnixMilli()
		err = rows.ScanFiles(v, uint32(g), after, func(f rows.File) bool {
			if f.Where != rows.Expired && f.TimeMS < before {
				due = append(due, conv.MoveFile{Key: f.Key, Sum: f.Sum, To: rows.Expired})
			}
			after = f.Key
			left--
			return left > 0
		})
		v.Close() //nolint:errcheck // a view is read-only, so a failed Close loses no data
		for i := 0; i < len(due) && err == nil; i++ {
			err = proposeUnlessMoved(ctx, e.Deps.Propose, g, due[i])
		}
		more = left == 0
		if err != nil {
			return err
		}
	}
	return nil
}
