package rows

import (
	"encoding/binary"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/flat"
)

// With one row per client ID, half of all rows would be client IDs. Instead, the IDs of CheckpointEvery consecutive entries
// share one row, an ID block, whose key is the time of the last of those entries (docs/internals/key-layout.md). This works because nearly every ID
// is a UUIDv7 whose timestamp is shortly before the time of its entry, so the block can be found by that timestamp. Only IDs
// that cannot be found this way get a separate row.
//
// SpanBlocks consecutive blocks of client IDs form a span. A client ID can be found by its timestamp if its timestamp is later
// than the end of the second-to-last complete span. All blocks up to that point are older than the ID, so the ID is within
// 2·SpanBlocks blocks of the first block that is not older. A lookup therefore scans at most that many small rows, regardless
// of the message rate.

// SpanBlocks is the number of consecutive blocks of client IDs ([IDBlock]) that form a span. A lookup by timestamp searches at
// most two spans. Two spans cover 2,048 entries, so up to that many other entries may be appended between the moment a client
// generates an ID and the moment the entry with that ID is appended.
const SpanBlocks = 64

// Spans holds the end times of the last two complete spans, where a span is a series of [SpanBlocks] consecutive blocks of
// client IDs. A time is 0 if that span does not exist yet.
type Spans struct{ Before, Last int64 }

// End records that the entry seq completes a block of client IDs. After every [SpanBlocks] blocks, End stores timeMS as the end
// of the latest span.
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

// suffixLen is the number of trailing random bytes of a client ID that an [IDBlock] stores. If two IDs have the same suffix,
// the lookup has to read one extra entry.
const suffixLen = 4

// SuffixOf returns the part of a client ID that an ID block stores.
func SuffixOf(id *chat.ClientID) [suffixLen]byte { return [suffixLen]byte(id[len(id)-suffixLen:]) }

// PlaceInBlock returns the zero-based position of the entry seq in its block of CheckpointEvery consecutive entries.
func PlaceInBlock(seq chat.Seq) int { return int((seq - 1) % CheckpointEvery) }

// Add adds the client ID of the entry seq to the block, and reports whether the ID also needs a row of its own because a lookup
// by timestamp would not find it in the block.
func (b *IDBlock) Add(seq chat.Seq, id *chat.ClientID, s *Spans, end int64) (alone bool) {
	b.Suffixes[PlaceInBlock(seq)] = SuffixOf(id)
	if alone = !s.Has(id, end); alone {
		b.Alone |= 1 << PlaceInBlock(seq)
	}
	return alone
}
