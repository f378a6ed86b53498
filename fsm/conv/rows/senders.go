package rows

import (
	"encoding/binary"
	"maps"
	"math/bits"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/flat"
)

// KindSenders is the kind of the rows of the sender index, which tells where a user's entries can be (ADR 0116). The row without further
// key bytes has the last indexed entry. The others are [Senders] rows.
const KindSenders byte = 0x3d

// The dimensions of the sender index, which are part of the stored format.
const (
	SegmentEntries = 4096 // entries that are indexed together
	SenderBuckets  = 16   // rows per segment, at most
	SenderHashes   = SenderBuckets << 16

	blockEntries = SegmentEntries / 16
	senderBytes  = 4
)

// Sender describes the senders with one hash in one segment.
type Sender struct {
	Hash   uint32 // below [SenderHashes]
	Blocks uint16 // bit i is set if they wrote in the ith sixteenth of the segment
}

// Bucket selects the sender's row among those of a segment.
func (s Sender) Bucket() byte { return byte(s.Hash >> 16) }

func senderHash(user []byte) uint32 { return uint32(xxhash.Sum64(user) % SenderHashes) }

// Senders is the row of one bucket in one segment. For each [Sender], it has the low 16 bits of the hash, and the blocks.
type Senders struct{ list []byte }

func (row *Senders) walk(c *flat.Codec) {
	flat.List(c, &row.list, senderBytes*SegmentEntries)
	c.Fixed(row.list)
}

// Add appends a sender.
func (row *Senders) Add(s Sender) {
	row.list = binary.BigEndian.AppendUint32(row.list, s.Hash<<16|uint32(s.Blocks))
}

// Blocks returns [Sender.Blocks] for a hash of the row's bucket.
func (row *Senders) Blocks(hash uint32) uint16 {
	for b := row.list; len(b) >= senderBytes; b = b[senderBytes:] {
		if binary.BigEndian.Uint16(b) == uint16(hash) {
			return binary.BigEndian.Uint16(b[2:])
		}
	}
	return 0
}

// SendersKey returns the key of a [Senders] row of the segment that follows the entry `after`.
func SendersKey(p *Prefix, bucket byte, after chat.Seq) []byte {
	return binary.BigEndian.AppendUint64(append(p.Numbered(KindSenders), bucket), uint64(after))
}

// SendersIndexed returns the last entry that the sender index covers.
func SendersIndexed(r fsm.Reader, p *Prefix) (chat.Seq, error) {
	var last Number
	_, err := Get(r, p.Numbered(KindSenders), &last)
	return chat.Seq(last), err
}

// ScanSegment reads the segment that follows the entry `after`, and returns its senders in the order of their hashes.
func ScanSegment(r fsm.Reader, p *Prefix, after chat.Seq) (list []Sender, err error) {
	blocks := map[uint32]uint16{}
	err = ScanEntries(r, p, after+1, after+SegmentEntries, false, func(e *Stored) (bool, error) {
		if len(e.Sender) > 0 {
			blocks[senderHash(e.Sender)] |= 1 << ((e.Seq - after - 1) / blockEntries)
		}
		return true, nil
	})
	for _, hash := range slices.Sorted(maps.Keys(blocks)) {
		list = append(list, Sender{hash, blocks[hash]})
	}
	return list, err
}

// NextSent returns the first range after the entry `after` that may contain entries of a user. The last range is the part of the
// conversation that has not been indexed, and extends to [End].
func NextSent(r fsm.Reader, p *Prefix, user chat.UserID, after chat.Seq) (Interval, error) {
	indexed, err := SendersIndexed(r, p)
	next := Interval{From: max(after, indexed) + 1, To: End}
	if err != nil || after >= indexed {
		return next, err
	}
	s := Sender{Hash: senderHash([]byte(user))}
	err = Scan(r, SendersKey(p, s.Bucket(), after-after%SegmentEntries), SendersKey(p, s.Bucket(), indexed), func(key []byte, row Senders) bool {
		for blocks := row.Blocks(s.Hash); blocks != 0; blocks &= blocks - 1 {
			first := bits.TrailingZeros16(blocks)
			end := first + bits.TrailingZeros16(^(blocks >> first)) // adjacent blocks form one range
			if to := LastSeq(key) + chat.Seq(end*blockEntries); to > after {
				next = Interval{From: max(after, LastSeq(key)+chat.Seq(first*blockEntries)) + 1, To: to}
				return false
			}
		}
		return true
	})
	return next, err
}
