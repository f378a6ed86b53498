package store

import (
	"bytes"
	"context"
	"encoding/binary"
	"slices"
	"time"

	"github.com/chatnode/chatnode/fsm"
)

// A text that was erased is in no row any more, and still in older tables and in the log. What
// has to leave them is noted with the rows that replaced it, for each replica by itself: its
// files are its own, and a replica that was away has more to do than others.

// erased are rows that were erased since a moment.
type erased struct {
	count       uint64 // of [Batch.Erase]
	sinceMS     int64  // of the first of them
	index       uint64 // of the last of them: log entries up to it may have what was erased
	first, last []byte // keys without the group's prefix
}

// erasedMax bounds the ranges that are kept apart; more are joined, which costs Purge more.
const erasedMax = 512

// Erase implements [fsm.Eraser].
func (b *Batch) Erase(first, last []byte, timeMS int64) {
	count := uint64(1)
	if first[fsm.GroupBytes] == fsm.AreaSummary && len(b.erased) > 0 { // it goes with a message, which is counted
		count = 0
	}
	b.erased = append(b.erased, erased{
		count: count, sinceMS: timeMS, first: slices.Clone(first[fsm.GroupBytes:]), last: slices.Clone(last[fsm.GroupBytes:]),
	})
}

// addErased adds what a batch erased, which ends with the entry index.
func addErased(all, more []erased, index uint64) []erased {
	all = slices.Clone(all) // a flush may be writing the old one
	for _, e := range more {
		e.index = index
		all = append(all, e)
	}
	if len(all) <= erasedMax {
		return all
	}
	// What is joined waits for a purge up to the newest of it. So those that came first stay as they
	// are, or a group that always erases would never be done with any.
	joined, later := all[:erasedMax/2], all[erasedMax/2:]
	slices.SortFunc(later, func(a, b erased) int { return bytes.Compare(a.first, b.first) })
	for pair := range slices.Chunk(later, 2) {
		e := pair[0]
		for _, o := range pair[1:] {
			e.count += o.count
			e.sinceMS, e.index = min(e.sinceMS, o.sinceMS), max(e.index, o.index)
			if bytes.Compare(o.last, e.last) > 0 {
				e.last = o.last
			}
		}
		joined = append(joined, e)
	}
	return joined
}

// Erasures says what a replica's files may still have although it was erased.
type Erasures struct {
	Waiting uint64
	Oldest  time.Time // when the first of them was erased, by the clock of the log
	Index   uint64    // log entries up to this one may have the texts
}

// Erasures gives the present figures.
func (g *GroupState) Erasures() (e Erasures) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for i := range g.erased {
		at := time.UnixMilli(g.erased[i].sinceMS)
		if e.Waiting == 0 || at.Before(e.Oldest) {
			e.Oldest = at
		}
		e.Waiting += g.erased[i].count
		e.Index = max(e.Index, g.erased[i].index)
	}
	return e
}

// Purge merges the tables that have what was erased up to the log entry index, and forgets
// about it: the log must have been cut behind that entry and purged before. It waits until views
// and snapshots of before are closed, which keep the tables on disk.
func (g *GroupState) Purge(ctx context.Context, index uint64) error {
	if err := g.Barrier(); err != nil { // or newer rows would still be in memory
		return err
	}
	g.mu.Lock()
	all := g.erased
	g.mu.Unlock()
	for i := range all {
		if e := &all[i]; e.index <= index {
			first, last := append(groupKey(g.id), e.first...), append(groupKey(g.id), e.last...)
			if err := g.s.engine.Compact(ctx, first, append(last, 0)); err != nil {
				return readError("purge", err)
			}
		}
	}
	if err := g.readers.wait(ctx); err != nil {
		return err
	}
	g.mu.Lock()
	g.erased = slices.DeleteFunc(slices.Clone(g.erased), func(e erased) bool { return e.index <= index })
	g.dirty = true
	g.mu.Unlock()
	return g.Barrier()
}

// The row of what was erased, of which there is none while there is nothing to purge:
// crc32c u32 | format u8 | { count | since_ms | index | first | last } …
// with uvarints, and keys behind their length.
func appendErased(dst []byte, all []erased) []byte {
	start := len(dst)
	dst = append(dst, 0, 0, 0, 0, rowFormat)
	for i := range all {
		e := &all[i]
		for _, v := range [...]uint64{e.count, uint64(e.sinceMS), e.index} {
			dst = binary.AppendUvarint(dst, v)
		}
		for _, key := range [...][]byte{e.first, e.last} {
			dst = append(binary.AppendUvarint(dst, uint64(len(key))), key...)
		}
	}
	binary.BigEndian.PutUint32(dst[start:], crcOf(dst[start+4:]))
	return dst
}

func readErased(b []byte) (all []erased, err error) {
	if len(b) < 5 || b[4] != rowFormat || binary.BigEndian.Uint32(b) != crcOf(b[4:]) {
		return nil, Corrupt("pending-purge row", nil)
	}
	b = slices.Clone(b[5:])
	number := func() uint64 {
		v, n := binary.Uvarint(b)
		if n <= 0 {
			err = Corrupt("pending-purge row", nil)
			return 0
		}
		b = b[n:]
		return v
	}
	key := func() []byte {
		n := number()
		if err != nil || n > uint64(len(b)) {
			err = Corrupt("pending-purge row", nil)
			return nil
		}
		k := b[:n:n]
		b = b[n:]
		return k
	}
	for len(b) > 0 && err == nil {
		all = append(all, erased{count: number(), sinceMS: int64(number()), index: number(), first: key(), last: key()})
	}
	return all, err
}
