package rows

import (
	"math/bits"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/flat"
)

// Reclaim is the row that queues a deleted conversation for the removal of its entries and client IDs (feature level 5, ADR 0115).
type Reclaim struct {
	Offset uint64 // the change index of the slot refers to the conversation only before this offset
	Next   string // the key at which the removal continues, without the conversation's prefix
}

const reclaimKeyMax = 512

func (v *Reclaim) walk(c *flat.Codec) {
	flat.Uint(c, &v.Offset)
	flat.Str(c, &v.Next, reclaimKeyMax)
}

// ReclaimKey returns the key of a conversation's [Reclaim] row.
func ReclaimKey(group uint32, conv chat.ConvID) []byte { return GroupKey(group, 'G', conv) }

// Reclaiming returns at most `most` conversations that have a [Reclaim] row, starting after the conversation ID `after`.
func Reclaiming(r fsm.Reader, group uint32, after chat.ConvID, most int) ([]chat.ConvID, error) {
	return listed(r, ReclaimKey(group, after+"\x00"), ReclaimKey(group, "\xff"), most)
}

// Reclaimable reports whether a deleted conversation with `head` entries can do without the row that has this key. It keeps its first
// entry and the entries that yield its Merkle root: the checkpoints with the tree's peaks, and those after the last checkpoint.
func Reclaimable(key []byte, head chat.Seq) bool {
	seq, isEntry := seqOf(key)
	if !isEntry {
		return key[PrefixBytes] == KindID || key[PrefixBytes] == KindIDBlock
	}
	level := bits.TrailingZeros64(uint64(seq))
	return seq > 1 && seq < head-head%CheckpointEvery && seq>>level != head>>level
}

// Sparse reports whether a deleted conversation has lost any of its [Reclaimable] rows. Entry 2 is the first to be removed.
func Sparse(r fsm.Reader, p *Prefix) (bool, error) {
	_, exists, err := r.Get(p.EntryKey(nil, 2))
	return !exists && err == nil, err
}
