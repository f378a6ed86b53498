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
}

// erasedMax limits the number of separate key ranges that await purging from disk. Beyond this limit, ranges are
// merged, which makes Purge do more work.
const erasedMax = 512

// Erase implements [fsm.Eraser].
func (b *Batch) Erase(first, last []byte, timeMS int64) {
	count := uint64(1)
	if first[fsm.GroupBytes] == fsm.AreaSummary && len(b.erased) > 0 { // a summary is erased along with a message, which is already counted
		count = 0
	}
	b.erased = append(b.erased, erased{
		count: count, sinceMS: timeMS, first: slices.Clone(first[fsm.GroupBytes:]), last: slices.Clone(last[fsm.GroupBytes:]),
	})
}

// addErased adds the key ranges that a batch has erased to the slice `all`, which lists the ranges that await purging
// from disk. The argument `index` is the batch's last Raft log index.
func addErased(all, more []erased, index uint64) []erased {
	all = slices.Clone(all) // a flush may still be reading the old slice
	for _, e := range more {
		e.index = index
		all = append(all, e)
	}
	if len(all) <= erasedMax {
		return all
	}
	// A merged range can be purged only when its most recently erased part can be purged. Merge only the newer half of
	// the ranges, so that the older ranges are still purged even if the group erases data continuously.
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
