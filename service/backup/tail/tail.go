// Package tail defines the messages between a cluster and a continuous backup: the cluster sends Raft log segments, and the
// backup reports its progress. Backups store segments in this encoding, so it must never change (see docs/internals/formats.md).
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
	AskBytesMax     = 8 << 20         // limit on command bytes per request; the batch that exceeds it is the last one returned
	SegmentBytesMax = 4 * AskBytesMax // maximum size of an encoded segment
)

// Ask is the request for a [Segment].
type Ask struct {
	Group shard.GroupID `json:"group"`
	After uint64        `json:"after"` // index of the last entry that the backup has
	Term  uint64        `json:"term"`  // term of the entry at index After
	Bytes int           `json:"bytes"`

	// TermNS is the [Segment.TermNS] of Term, or 0 if that is unknown. It is nil if the backup cannot decode that field, as in release 0.6.0
	// and earlier. If it is set and Bytes is 0, the request is for that field alone.
	TermNS *int64 `json:"term_ns,omitempty"`
}

// Entry is a Raft log entry that contains commands.
type Entry struct {
	Index, Term uint64
	Batch       []byte
}

// TimeMS returns when the leader proposed the entry, according to the leader's clock.
func (e Entry) TimeMS() int64 {
	batch, _ := fsm.ReadBatch(e.Batch) // Decode has validated the batch
	return batch.Stamp.TimeMS
}

// Segment holds the committed log entries of a Raft group in the index range (After, Last].
type Segment struct {
	Group       shard.GroupID
	After, Last uint64
	Term        uint64 // term of the entry at index Last
	Current     bool   // true if it includes every write acknowledged before it was requested
	Entries     []Entry

	// TermNS is the timestamp of the first entry of Term, or 0 if that is unknown. It tells apart two leaders that were elected in one term
	// after a rollback (ADR 0122). A stored segment never has it, so that every release can restore the segment.
	TermNS int64
}

const (
	magic       = "CNTAIL1\n"
	headerBytes = len(magic) + 4 + 3*8 + 1
	entryBytes  = 8 + 8 + 4
	sumBytes    = 4

	flagCurrent = 1
	flagTermNS  = 2 // the header is followed by TermNS
)

func sum(b []byte) uint32 { return crc32.Checksum(b, crc32.MakeTable(crc32.Castagnoli)) }

// Encode returns the bytes of the segment.
func (s *Segment) Encode() []byte {
	size := headerBytes + 8 + sumBytes
	for _, e := range s.Entries {
		size += entryBytes + len(e.Batch)
	}
	b := binary.BigEndian.AppendUint32(append(make([]byte, 0, size), magic...), uint32(s.Group))
	for _, v := range [...]uint64{s.After, s.Last, s.Term} {
		b = binary.BigEndian.AppendUint64(b, v)
	}
	b = append(b, 0)
	if s.Current {
		b[len(b)-1] = flagCurrent
	}
	if s.TermNS != 0 {
		b[len(b)-1] |= flagTermNS
		b = binary.BigEndian.AppendUint64(b, uint64(s.TermNS))
	}
	for _, e := range s.Entries {
		b = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(b, e.Index), e.Term)
		b = append(binary.BigEndian.AppendUint32(b, uint32(len(e.Batch))), e.Batch...)
	}
	return binary.BigEndian.AppendUint32(b, sum(b))
}

// Decode decodes and validates a segment. The returned batches share memory with b.
func Decode(b []byte) (Segment, error) {
	damaged := chat.E("read log", chat.Corrupt, "cannot decode backup data: a Raft log segment is corrupt", nil)
	end := len(b) - sumBytes
	if end < headerBytes || string(b[:len(magic)]) != magic || binary.BigEndian.Uint32(b[end:]) != sum(b[:end]) || b[headerBytes-1] > flagCurrent|flagTermNS {
		return Segment{}, damaged
	}
	h := b[len(magic):]
	group := binary.BigEndian.Uint32(h)
	s := Segment{
		Group: shard.GroupID(group), Current: b[headerBytes-1]&flagCurrent != 0,
		After: binary.BigEndian.Uint64(h[4:]), Last: binary.BigEndian.Uint64(h[12:]), Term: binary.BigEndian.Uint64(h[20:]),
	}
	if group > shard.GroupsMax || s.Last < s.After {
		return Segment{}, damaged
	}
	rest := b[headerBytes:end]
	if b[headerBytes-1]&flagTermNS != 0 {
		if len(rest) < 8 || binary.BigEndian.Uint64(rest) == 0 {
			return Segment{}, damaged
		}
		s.TermNS, rest = int64(binary.BigEndian.Uint64(rest)), rest[8:]
	}
	for before := (Entry{Index: s.After}); len(rest) > 0; {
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

// Progress is the status that a backup reports to the nodes.
type Progress struct {
	Cluster string `json:"cluster"`

	// A continuous backup sets Archive to the ID of its repository, and Indexes to the last backed-up log index of each Raft
	// group, starting at group 1.
	Archive string   `json:"archive,omitempty"`
	Indexes []uint64 `json:"indexes,omitempty"`

	// Saved means that every write acknowledged up to AgeMS milliseconds ago is backed up. Full means that the backup is a full
	// backup. Reporting an age instead of a time avoids the need for synchronized clocks.
	Saved bool  `json:"saved,omitempty"`
	Full  bool  `json:"full,omitempty"`
	AgeMS int64 `json:"age_ms,omitempty"`

	Overdue *Overdue `json:"overdue,omitempty"` // set while a continuous backup is running

	Findings *Findings `json:"findings,omitempty"` // set after a verification; release 0.8.0 ignores it
}

// DestinationBytesMax limits the length of [Findings.Destination].
const DestinationBytesMax = 512

// Findings is the state of a backup destination, according to a full backup or to chatnode backup verify. A field is nil if
// the command could not find out.
type Findings struct {
	Destination string `json:"destination"`
	Damaged     *int   `json:"damaged,omitempty"`  // objects that kept backups need, and that are missing, corrupt or archived
	Repaired    int    `json:"repaired,omitempty"` // further ones that this backup has replaced
	Forked      *bool  `json:"forked,omitempty"`   // the backups belong to two histories of the cluster

	// TestFailed is true if chatnode backup verify has failed for another reason than those above. It is nil in the report of a backup,
	// which cannot tell.
	TestFailed *bool `json:"test_failed,omitempty"`
}

// Valid reports whether a node may store the findings.
func (f *Findings) Valid() bool {
	isNegative := f.Repaired < 0 || f.Damaged != nil && *f.Damaged < 0
	return !isNegative && len(f.Destination) <= DestinationBytesMax
}

// Overdue is how far a continuous backup is behind its schedule.
type Overdue struct {
	IncrementMS int64 `json:"increment_ms"`
	FullMS      int64 `json:"full_ms"`
}
