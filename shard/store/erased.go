package store

import (
	"bytes"
	"encoding/binary"
	"slices"
	"time"

	"github.com/chatnode/chatnode/fsm"
)

// Erased data is no longer in any current row, but remains in older tables and in the Raft log until it is purged. The
// key ranges that need purging are stored together with the rows that replaced the data. Each replica tracks these key
// ranges separately, because it has its own files, and a replica that was offline has more to purge than the others.

// erased is a range of rows whose old values still have to be purged.
type erased struct {
	count       uint64 // number of calls of [Batch.Erase]
	sinceMS     int64  // time of the first call
	index       uint64 // log index of the last call; entries up to it may contain the erased data
	first, last []byte // keys without the group's prefix

	contains func(key, val []byte) bool // see [Batch.EraseWhere]; nil after a merge or a restart
}

// erasedMax limits the number of separate key ranges that await purging from disk. It is enough for half a day's deletions in a Raft group
// of 500,000 daily users. Beyond this limit, ranges are merged, which makes Purge do more work.
const erasedMax = 1 << 15

// Erase implements [fsm.Eraser].
func (b *Batch) Erase(first, last []byte, timeMS int64) { b.EraseWhere(first, last, timeMS, nil) }

// EraseWhere is [Batch.Erase] for rows that accumulate data, whose oldest versions predate what is erased. The purge may keep a version for
// which `contains` returns false, and so avoid the deep levels. It calls the function later, from another goroutine.
func (b *Batch) EraseWhere(first, last []byte, timeMS int64, contains func(key, val []byte) bool) {
	count := uint64(1)
	if first[fsm.GroupBytes] == fsm.AreaSummary && len(b.erased) > 0 { // a summary is erased along with a message, which is already counted
		count = 0
	}
	b.erased = append(b.erased, erased{
		count: count, sinceMS: timeMS, first: slices.Clone(first[fsm.GroupBytes:]), last: slices.Clone(last[fsm.GroupBytes:]), contains: contains,
	})
}

// addErased adds the key ranges that a batch has erased to the slice `all`, which lists the ranges that await purging
// from disk. The argument `index` is the batch's last Raft log index.
func addErased(all, more []erased, index uint64) []erased {
	for _, e := range more { // a flush may still be reading the old elements, but not beyond them
		e.index = index
		all = append(all, e)
	}
	// A merged range can be purged only when its most recently erased part can be purged. Merge only the newer half of
	// the ranges, so that the older ranges are still purged even if the group erases data continuously.
	if len(all) > erasedMax {
		all = slices.Concat(all[:erasedMax/2], mergeNearest(slices.Clone(all[erasedMax/2:]), erasedMax/4))
	}
	return all
}

// mergeNearest reduces the number of ranges to n. It merges the neighbors whose keys have the longest common prefix, such as two messages
// of one conversation, because the fewest other rows lie between them.
func mergeNearest(all []erased, n int) []erased {
	slices.SortFunc(all, func(a, b erased) int { return bytes.Compare(a.first, b.first) })
	common, order := make([]int, len(all)), make([]int, 0, len(all))
	for i := 1; i < len(all); i++ {
		a, b := all[i-1].first, all[i].first
		for common[i] < min(len(a), len(b)) && a[common[i]] == b[common[i]] {
			common[i]++
		}
		order = append(order, i)
	}
	slices.SortStableFunc(order, func(i, j int) int { return common[j] - common[i] })
	joins := make([]bool, len(all))
	for _, i := range order[:len(all)-n] {
		joins[i] = true
	}
	merged := all[:0]
	for i, next := range all {
		if !joins[i] {
			merged = append(merged, next)
			continue
		}
		e := &merged[len(merged)-1]
		e.count, e.contains = e.count+next.count, nil
		e.sinceMS, e.index = min(e.sinceMS, next.sinceMS), max(e.index, next.index)
		if bytes.Compare(next.last, e.last) > 0 {
			e.last = next.last
		}
	}
	return merged
}

// Erasures describes the erased data that a replica's files may still contain.
type Erasures struct {
	Waiting uint64
	Oldest  time.Time // time of the oldest erasure, by the timestamps in the Raft log
	Index   uint64    // log entries up to this index may contain the data
}

// Erasures returns a summary of the deleted data that has not been purged from the replica's files yet.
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

// LastErasure returns the highest log index of the pending erasures that match, or 0 if none does. The function must not call the store.
func (g *GroupState) LastErasure(match func(index uint64, at time.Time) bool) (last uint64) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, e := range slices.Backward(g.erased) {
		if e.index > last && match(e.index, time.UnixMilli(e.sinceMS)) {
			last = e.index
		}
	}
	return last
}

// appendErased encodes the row of pending purges, which exists only while there is something to purge. Its layout is
// crc32c u32 | format u8 | { count | since_ms | index | first | last } …, where numbers are uvarints and each key is
// preceded by its length.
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
