package workload

import (
	"context"
	"time"

	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/check"
	"github.com/chatnode/chatnode/wire"
)

// watchFeed records the updates to a user's conversation list until ctx is canceled. The updates are weak: they may lag behind
// the log, but are never ahead of it. The function `seen` may be nil.
func (l *Workload) watchFeed(ctx context.Context, cl *client.Client, user string, seen func(*wire.FeedRow)) {
	for ctx.Err() == nil {
		for f, err := range cl.WatchFeed(ctx, wholeList()) {
			if err == nil {
				l.told(user, f.Rows)
			}
			for i := 0; seen != nil && i < len(f.Rows); i++ {
				seen(&f.Rows[i])
			}
		}
		l.pause(ctx, 200*time.Millisecond) // the node may be down
	}
}

func (l *Workload) told(user string, rows []wire.FeedRow) {
	op := l.invoke(&check.Op{Kind: check.Feed, User: user, Device: device, Weak: true, Indexed: l.c.ListIndex})
	for i := range rows {
		r := &rows[i]
		op.Rows = append(op.Rows, check.Row{
			Conv: string(r.Conv), Head: uint64(r.Head), MsgNo: uint64(r.MsgNo), Read: uint64(r.Read), ReadNo: uint64(r.ReadNo), Version: r.Version,
		})
	}
	op.Return, op.Outcome = l.Now(), check.OK
	l.rec.Return(op)
}
