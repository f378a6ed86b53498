package rows

import (
	"encoding/binary"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/flat"
)

// With one row per client ID, half of all rows would be client IDs. Instead, the IDs of the entries between two
// checkpoints share one row, an ID block, whose key is the time of the checkpoint's entry (ADR 0008). This works
// because nearly every ID is a UUIDv7 whose timestamp is shortly before the time of its entry, so the block can be
// found by that timestamp. Only IDs that cannot be found this way get a separate row.
//
// SpanBlocks consecutive blocks form a span. An ID can be found by time if its timestamp is later than the end of the
// second-to-last complete span. All blocks up to that point are older than the ID, so the ID is within 2·SpanBlocks
// blocks of the first block that is not older. A lookup therefore scans at most that many small rows, regardless of the
// message rate.

// SpanBlocks is the number of ID blocks in a span. Two spans cover 2,048 entries, so up to that many other entries may be
// appended between the moment a client generates an ID and the moment the entry with that ID is appended.
const SpanBlocks = 64

// Spans holds the end times of the last two complete spans, or 0 for a span that does not exist yet.
type Spans struct{ Before, Last int64 }

// End records the ID block that ends with the entry seq, which may complete a span.
func (s *Spans) End(seq chat.Seq, timeMS int64) {
	if seq%(SpanBlocks*CheckpointEvery) == 0 {
		s.Before, s.Last = s.Last, timeMS
	}
}

// Has reports whether a lookup by timestamp would find a client ID if the ID were stored in a block with the given end time.
func (s *Spans) Has(id *chat.ClientID, end int64) bool {
	ms, ok := id.TimeMS()
	return ok && ms > s.Before && ms <= end
}

// IDBlock indexes the client IDs of CheckpointEvery consecutive entries.
type IDBlock struct {
	Alone    uint16                           // bitmap of the IDs that have separate rows; the lowest bit is the first entry
	Suffixes [CheckpointEvery][suffixLen]byte // all zeros for an entry without a client ID
}

func (b *IDBlock) walk(c *flat.Codec) {
	alone := [2]byte{byte(b.Alone >> 8), byte(b.Alone)}
	c.Fixed(alone[:])
	b.Alone = binary.BigEndian.Uint16(alone[:])
	for i := range b.Suffixes {
		c.Fixed(b.Suffixes[i][:])
	}
}

// suffixLen is the number of trailing random bytes of a client ID that a block stores. If two IDs have the same suffix,
// the lookup has to read one extra entry.
const suffixLen = 4

// SuffixOf returns the part of a client ID that an ID block stores.
func SuffixOf(id *chat.ClientID) [suffixLen]byte { return [suffixLen]byte(id[len(id)-suffixLen:]) }

// PlaceInBlock returns the zero-based position of the entry seq in its block.
func PlaceInBlock(seq chat.Seq) int { return int((seq - 1) % CheckpointEvery) }

// Add adds the client ID of the entry seq to the block, and reports whether the ID needs a separate row.
func (b *IDBlock) Add(seq chat.Seq, id *chat.ClientID, s *Spans, end int64) (alone bool) {
	b.Suffixes[PlaceInBlock(seq)] = SuffixOf(id)
	if alone = !s.Has(id, end); alone {
		b.Alone |= 1 << PlaceInBlock(seq)
	}
	return alone
}
