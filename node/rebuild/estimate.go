package rebuild

import (
	"context"
	"math"

	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/shard"
)

// Estimate returns the disk space that [Restore] would require, and what it would say about the bucket. It does not touch o.DataDir.
func Estimate(ctx context.Context, p *backup.Point, later *backup.Deletions, o Options) (_ *Need, notes []string, _ error) {
	src, err := FromBackup(p)
	if err != nil {
		return nil, nil, err
	}
	plan, err := planAlone(src, later, &o)
	if err != nil {
		return nil, nil, err
	}
	b := &builder{o: o}
	defer b.closeBucket()
	m := Machine{
		Node: shard.Node{ID: o.Node, State: shard.Active}, FreeBytes: math.MaxInt64 / 2, AtOnce: groupsAtOnce(),
		ReserveBytes: o.ReserveBytes, Headroom: o.Headroom, Bucket: b.openBucket(ctx, o.LeaveInBucket),
	}
	if notes, err = plan.placeAlone(ctx, src, m); err != nil {
		return nil, notes, err
	}
	return new(plan.need(0, &m)), notes, nil
}
