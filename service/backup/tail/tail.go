// Package tail has what a cluster and a backup that follows it say to each other: pieces of Raft logs in one
// direction, and how far the backup is in the other. Backups keep the pieces as they come, so their bytes are frozen
// (docs/format.md).
package tail

import (
	"encoding/binary"
	"hash/crc32"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
)

// Limits of a segment.
const (
	AskBytesMax     = 8 << 20         // of batches that a node is asked for; the batch that exceeds it is the last
	SegmentBytesMax = 4 * AskBytesMax // encoded
)

// Ask is the request for a [Segment].
type Ask struct {
	Group shard.GroupID `json:"group"`
	After uint64        `json:"after"` // the last entry that the backup has
	Term  uint64        `json:"term"`  // of that entry
	Bytes int           `json:"bytes"`
}

// Entry is an entry of a Raft log that has commands.
type Entry struct {
	Index, Term uint64
	Batch       []byte
}

// TimeMS is when the leader proposed it, by its own clock.
func (e Entry) TimeMS() int64 {
	batch, _ := fsm.ReadBatch(e.Batch) // as Decode did
	return batch.Stamp.TimeMS
}

// Segment is the committed log of a group behind the entry After, up to and including the entry Last.
type Segment struct {
	Group       shard.GroupID
	After, Last uint64
	Term        uint64 // of Last
	Current     bool   // it reaches to all that was acknowledged before it was asked for
	Entries     []Entry
}

const (
	magic       = "CNTAIL1\n"
	headerBytes = len(magic) + 4 + 3*8 + 1
	entryBytes  = 8 + 8 + 4
	sumBytes    = 4
)

func sum(b []byte) uint32 { return crc32.Checksum(b, crc32.MakeTable(crc32.Castagnoli)) }

// Encode returns the bytes of the segment.
func (s *Segment) Encode() []byte {
	size := headerBytes + sumBytes
	for _, e := range s.Entries {
		size += entryBytes + len(e.Batch)
	}
	b := binary.BigEndian.AppendUint32(append(make([]byte, 0, size), magic...), uint32(s.Group))
	for _, v := range [...]uint64{s.After, s.Last, s.Term} {
		b = binary.BigEndian.AppendUint64(b, v)
	}
	b = append(b, 0)
	if s.Current {
		b[len(b)-1] = 1
	}
	for _, e := range s.Entries {
		b = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(b, e.Index), e.Term)
		b = append(binary.BigEndian.AppendUint32(b, uint32(len(e.Batch))), e.Batch...)
	}
	return binary.BigEndian.AppendUint32(b, sum(b))
}

// Decode reads and checks a segment. Its batches are parts of b.
func Decode(b []byte) (Segment, error) {
	damaged := chat.E("read log", chat.Corrupt, "a Raft log segment is corrupt", nil)
	end := len(b) - sumBytes
	if end < headerBytes || string(b[:len(magic)]) != magic || binary.BigEndian.Uint32(b[end:]) != sum(b[:end]) || b[headerBytes-1] > 1 {
		return Segment{}, damaged
	}
	h := b[len(magic):]
	group := binary.BigEndian.Uint32(h)
	s := Segment{
		Group: shard.GroupID(group), Current: b[headerBytes-1] == 1,
		After: binary.BigEndian.Uint64(h[4:]), Last: binary.BigEndian.Uint64(h[12:]), Term: binary.BigEndian.Uint64(h[20:]),
	}
	if group > shard.GroupsMax || s.Last < s.After {
		return Segment{}, damaged
	}
	before := Entry{Index: s.After}
	for rest := b[headerBytes:end]; len(rest) > 0; {
		if len(rest) < entryBytes || uint64(binary.BigEndian.Uint32(rest[16:])) > uint64(len(rest)-entryBytes) {
			return Segment{}, damaged
		}
		size := entryBytes + int(binary.BigEndian.Uint32(rest[16:]))
		e := Entry{Index: binary.BigEndian.Uint64(rest), Term: binary.BigEndian.Uint64(rest[8:]), Batch: rest[entryBytes:size]}
		if _, err := fsm.ReadBatch(e.Batch); err != nil || e.Index <= before.Index || e.Index > s.Last || e.Term < before.Term || e.Term > s.Term {
			return Segment{}, damaged
		}
		s.Entries, before, rest = append(s.Entries, e), e, rest[size:]
	}
	return s, nil
}

// Progress is what a backup tells the nodes of itself.
type Progress struct {
	Cluster string `json:"cluster"`

	// A backup that follows names its place, and the last entry that it has of each group from 1 on.
	Archive string   `json:"archive,omitempty"`
	Indexes []uint64 `json:"indexes,omitempty"`

	// Saved says that all that was acknowledged AgeMS ago is in a backup, and Full that this is a full one. An age
	// needs no agreement of clocks.
	Saved bool  `json:"saved,omitempty"`
	Full  bool  `json:"full,omitempty"`
	AgeMS int64 `json:"age_ms,omitempty"`
}
