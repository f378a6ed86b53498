package rowbuf

import (
	"bytes"
	"slices"
)

// longChain is the number of positions from which the order of an unordered chain is kept between scans. Otherwise every page of a large
// channel's members would sort all members who have joined since the last flush.
const longChain = 1024

// inRange returns the positions of an unordered chain whose keys are in [lower, upper), sorted by key. They include positions beyond the
// caller's mark, and must not be modified. The caller holds mu.
func (b *Buffer) inRange(ch *chain, lower, upper []byte) []sorted {
	all := b.sortedChain(ch)
	all = all[:b.countBelow(all, upper)]
	return all[b.countBelow(all, lower):]
}

func (b *Buffer) countBelow(list []sorted, key []byte) int {
	n, _ := slices.BinarySearchFunc(list, key, func(s sorted, key []byte) int { return bytes.Compare(b.mem.key(s.at), key) })
	return n
}

// sortedChain returns all positions of a chain, and sorts only those that were added since the last call.
func (b *Buffer) sortedChain(ch *chain) []sorted {
	b.orderMu.Lock()
	defer b.orderMu.Unlock()
	old, size := b.long[ch.first], int(b.mem.depth(ch.last))+1
	if len(old) == size {
		return old
	}
	added := make([]sorted, size-len(old))
	for i, at := 0, ch.last; i < len(added); i, at = i+1, b.mem.link(at) {
		added[i] = sorted{head: headOf(b.mem.key(at), ChainBytes), at: at}
	}
	added, _ = sortByKey(added, nil, b.mem.key)
	all := make([]sorted, 0, size) // a new slice, because readers still use the old one
	for _, s := range added {
		before := b.countBelow(old, b.mem.key(s.at))
		all, old = append(append(all, old[:before]...), s), old[before:]
	}
	all = append(all, old...)
	if b.long == nil {
		b.long = make(map[Mark][]sorted)
	}
	b.long[ch.first] = all
	return all
}
