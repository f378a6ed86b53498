package changestream

import (
	"encoding/base64"
	"encoding/binary"
	"hash/crc32"
	"slices"
	"strconv"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/changes"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/shard"
)

const op = "changes"

// Slots is a range of slots, including both ends.
type Slots struct{ First, Last shard.Slot }

// AllSlots returns the range that covers the whole cluster.
func AllSlots() Slots { return Slots{0, shard.Slots - 1} }

// ParseSlots parses a range such as "0-1023", or a single slot.
func ParseSlots(text string) (Slots, error) {
	from, to, isRange := strings.Cut(text, "-")
	if !isRange {
		to = from
	}
	first, badFirst := strconv.ParseUint(from, 10, 16)
	last, badLast := strconv.ParseUint(to, 10, 16)
	if badFirst != nil || badLast != nil || first > last || last >= shard.Slots {
		return Slots{}, chat.E(op, chat.Invalid, "slots must be a range between 0 and 4095, such as 0-1023", nil)
	}
	return Slots{shard.Slot(first), shard.Slot(last)}, nil
}

// String formats the range for [ParseSlots].
func (s Slots) String() string { return strconv.Itoa(int(s.First)) + "-" + strconv.Itoa(int(s.Last)) }

// Cursor is a position in the change stream of a range of slots.
type Cursor struct {
	Cluster string
	First   shard.Slot
	Offsets []changes.Offset // for the slots from First on
}

// Slots returns the slots that the cursor covers.
func (c Cursor) Slots() Slots { return Slots{c.First, c.First + shard.Slot(len(c.Offsets)-1)} }

// byGroup returns the unread offsets of each Raft group.
func (c Cursor) byGroup(m *shard.Map) map[shard.GroupID][]changes.Range {
	ranges := make(map[shard.GroupID][]changes.Range)
	for i, offset := range c.Offsets {
		s := c.First + shard.Slot(i)
		ranges[m.GroupOf(s)] = append(ranges[m.GroupOf(s)], changes.Range{Slot: s, From: offset})
	}
	return ranges
}

const (
	cursorVersion  = 1
	cursorSumBytes = 4
)

// walk encodes or decodes version u8 ‖ cluster str8 ‖ first uvarint ‖ count uvarint ‖ count × offset uvarint.
func (c *Cursor) walk(f *flat.Codec) {
	version, first := byte(cursorVersion), int(c.First)
	flat.Byte(f, &version)
	flat.Str8(f, &c.Cluster)
	flat.Count(f, &first, shard.Slots-1)
	flat.Uints(f, &c.Offsets, shard.Slots-first)
	c.First = shard.Slot(first)
	f.Require(version == cursorVersion && shard.ValidCluster(c.Cluster) && len(c.Offsets) > 0 && slices.Max(c.Offsets) < changes.OffsetMax)
}

// String returns the cursor in the form that clients store. It ends with a checksum, because a damaged offset would skip entries silently.
func (c Cursor) String() string {
	b := flat.Encode(nil, c.walk)
	return base64.RawURLEncoding.EncodeToString(binary.BigEndian.AppendUint32(b, crc32.ChecksumIEEE(b)))
}

// ParseCursor parses the result of [Cursor.String].
func ParseCursor(text string) (c Cursor, err error) {
	b, err := base64.RawURLEncoding.DecodeString(text)
	n := len(b) - cursorSumBytes
	if err != nil || n < 0 || crc32.ChecksumIEEE(b[:n]) != binary.BigEndian.Uint32(b[n:]) || !flat.Decode(b[:n], c.walk) {
		return Cursor{}, chat.E(op, chat.Invalid, "the cursor is malformed or truncated; send it exactly as it was returned (it can be 50 KB long), "+
			"or omit it to start at the current position", nil)
	}
	return c, nil
}
