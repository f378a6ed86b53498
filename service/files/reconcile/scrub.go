package reconcile

import (
	"context"
	"encoding/binary"
	"io"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/service/files"
	"github.com/chatnode/chatnode/shard"
)

const (
	// ScrubEvery is how often each stored copy is read and compared with its hash.
	ScrubEvery = 30 * 24 * time.Hour

	scrubTurn           = ScrubEvery / shard.Slots
	scrubBytesPerSecond = 16 << 20
)

// scrubAll verifies the stored attachments against their hashes, one hash slot at a time. The current slot is derived from the wall clock,
// so a restart does not start over.
func (k *Keeper) scrubAll(ctx context.Context) {
	turn := func() int64 { return time.Now().UnixMilli() / scrubTurn.Milliseconds() }
	for done := turn(); mono.Sleep(ctx, scrubTurn); {
		for done = max(done, turn()-shard.Slots); done < turn() && ctx.Err() == nil; done++ {
			if err := k.scrub(ctx, uint16(done%shard.Slots)); err != nil && ctx.Err() == nil {
				k.deps.Logger.Info("the periodic background check cannot verify attachments against their hashes", "err", err)
			}
		}
	}
}

func (k *Keeper) scrub(ctx context.Context, slot uint16) error {
	m := k.deps.Map()
	if m == nil || !k.deps.Holds(m.GroupOf(shard.Slot(slot))) {
		return nil
	}
	id := m.GroupOf(shard.Slot(slot))
	list, err := k.rowsOf(id, slot)
	for _, f := range list {
		for _, c := range files.Wanted(&f) {
			switch err := k.dir.Verify(c, func(r io.Reader) io.Reader { return slowly(ctx, r) }); chat.CodeOf(err) {
			case chat.OK:
			case chat.NotFound:
				k.look(id, f.Key)
			case chat.Corrupt:
				k.deps.Logger.Warn("an attachment is corrupt on this node; fetching it again from another replica", "file", c.Name().Path())
				k.want(id, c, f.TimeMS, true)
			default:
				return err
			}
		}
	}
	return err
}

func (k *Keeper) rowsOf(id shard.GroupID, slot uint16) (list []rows.File, err error) {
	v, err := k.deps.View(id)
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

type readerFunc func([]byte) (int, error)

func (f readerFunc) Read(b []byte) (int, error) { return f(b) }

// slowly limits a reader to the rate at which stored files are verified in the background.
func slowly(ctx context.Context, r io.Reader) io.Reader {
	return readerFunc(func(b []byte) (int, error) {
		n, err := r.Read(b)
		if !mono.Sleep(ctx, time.Duration(n)*time.Second/scrubBytesPerSecond) {
			return n, ctx.Err()
		}
		return n, err
	})
}
