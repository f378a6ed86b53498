package store

import (
	"context"
	"encoding/binary"
	"errors"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
)

// Bytes returns the approximate size of a snapshot of the group. The estimate may be too high, because each row written
// since the last exact count adds to it, even if the row replaced another row.
func (g *GroupState) Bytes() int64 {
	g.mu.Lock()
	defer g.mu.Unlock()
	return int64(g.pos.bytes)
}

// TableBytes returns the size of the group's table files, and how much of it [Install.CopyFrom] can link instead of writing.
func (g *GroupState) TableBytes() (all, linkable uint64, _ error) {
	levels, err := g.s.db.SSTables(pebble.WithKeyRangeFilter(groupSpan(g.id)))
	if err != nil {
		return 0, 0, readError("size", err)
	}
	if g.copiesTables() != nil || slices.ContainsFunc(slices.Concat(levels...), g.shares) {
		all, err = g.s.db.EstimateDiskUsage(groupSpan(g.id))
		return all, 0, readError("size", err)
	}
	for _, t := range layered(levels) {
		all += t.Size
		if t.Uniform {
			linkable += t.Size
		}
	}
	return all, linkable, nil
}

// Overestimates reports whether a result of [GroupState.Bytes] is more than the group's tables are likely to contain.
func (g *GroupState) Overestimates(bytes uint64) (bool, error) {
	onDisk, err := g.s.db.EstimateDiskUsage(groupSpan(g.id))
	return err == nil && bytes > 4*onDisk+8*scanExactMax, readError("size", err)
}

// Recount makes [GroupState.Bytes] exact again, which is useful after many rows were deleted. It reads all keys of the
// group.
func (g *GroupState) Recount(ctx context.Context) error {
	s, err := g.Snapshot()
	if err != nil {
		return err
	}
	rows, bytes, err := s.count(ctx.Err)
	if err == nil {
		g.recount(s.gen, s.base, rows, bytes)
	}
	return errors.Join(err, s.Close())
}

// HistoryBytes estimates the table space used by the conversations and the change index in the slot range from `first` to `last`. It
// reads only table indexes.
func (g *GroupState) HistoryBytes(first, last shard.Slot) (total int64, _ error) {
	for _, area := range [...]byte{fsm.AreaConv, fsm.AreaChange} {
		prefix := fsm.AppendPrefix(nil, uint32(g.id), area)
		lower := fsm.AppendSlot(slices.Clone(prefix), first)
		upper := binary.BigEndian.AppendUint32(prefix, uint32(last)<<20|(1<<20-1))
		n, err := g.s.db.EstimateDiskUsage(lower, upper)
		if err != nil {
			return 0, readError("size", err)
		}
		total += int64(n)
	}
	return total, nil
}
