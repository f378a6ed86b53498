package reconcile

import (
	"context"
	"encoding/binary"
	"io"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/net/ratelimit"
	"github.com/chatnode/chatnode/service/files"
	"github.com/chatnode/chatnode/shard"
)

const (
	// ScrubInterval is how often each stored copy is read and compared with its hash.
	ScrubInterval = 30 * 24 * time.Hour

	scrubTurn           = ScrubInterval / shard.Slots
	scrubBytesPerSecond = 16 << 20
)

// scrubAll verifies the stored attachments against their hashes, one hash slot at a time. The current slot is derived from the wall clock,
// so a restart does not start over.
func (rc *Reconciler) scrubAll(ctx context.Context) {
	turn := func() int64 { return rc.deps.Clock.Now().UnixMilli() / scrubTurn.Milliseconds() }
	for done := turn(); mono.Sleep(ctx, scrubTurn); {
		for done = min(max(done, turn()-shard.Slots), turn()); done < turn() && ctx.Err() == nil; done++ {
			if err := rc.scrub(ctx, uint16(done%shard.Slots)); err != nil && ctx.Err() == nil {
				rc.deps.Logger.Info("the periodic background check cannot verify attachments against their hashes", "err", err)
			}
		}
	}
}

func (rc *Reconciler) scrub(ctx context.Context, slot uint16) error {
	m := rc.deps.Map()
	if m == nil || !rc.deps.Holds(m.GroupOf(shard.Slot(slot))) {
		return nil
	}
	id := m.GroupOf(shard.Slot(slot))
	limit := ratelimit.NewBytes(scrubBytesPerSecond)
	paced := func(r io.Reader) io.Reader { return io.TeeReader(r, limit.Writer(ctx, io.Discard)) }
	list, failed := rc.rowsOf(id, slot)
	for _, f := range list {
		for _, c := range files.Wanted(&f) {
			switch err := rc.dir.Verify(c, paced); chat.CodeOf(err) {
			case chat.OK:
			case chat.NotFound:
				rc.schedule(id, f.Key)
			case chat.Corrupt:
				rc.deps.Logger.Warn("an attachment is corrupt on this node; fetching it again from another replica", "file", c.Name().Path())
				rc.want(id, c, f.TimeMS, true)
			default:
				failed = err
				if ctx.Err() != nil { // one unreadable file must not hide the corruption of the others
					return failed
				}
			}
		}
	}
	return failed
}

func (rc *Reconciler) rowsOf(id shard.GroupID, slot uint16) (list []rows.File, err error) {
	v, err := rc.deps.View(id)
	if err != nil {
		return nil, err
	}
	defer v.Close() //nolint:errcheck // closing a read-only view cannot lose data
	var first rows.FileKey
	binary.BigEndian.PutUint16(first.Place[:], slot<<4)
	err = rows.ScanFiles(v, uint32(id), first, func(f rows.File) bool {
		if f.Key.Slot() == slot {
			list = append(list, f)
		}
		return f.Key.Slot() == slot
	})
	return list, err
}
