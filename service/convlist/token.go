package convlist

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"maps"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/shard"
)

// feedPosition records how up to date a client's conversation list is. Clients store it as a sync token. The zero value stands for a client
// that has no list.
type feedPosition struct {
	groups    groupIndexes
	listIndex uint64 // the [listindex.Index.Seq] up to which the client has the changes; 0 if no list index was read

	details      detailsState
	blocksDigest uint64 // see [blockedUsers.digest]; valid only if `details` is blocksKnown
}

// groupIndexes has a Raft log index for each group that may have some of a client's conversations. The client has the changes up to it.
type groupIndexes map[shard.GroupID]uint64

// detailsState says whether a client's rows have last messages, and which blocks were applied to them.
type detailsState uint8

const (
	detailsUnset  detailsState = iota // the rows, if there are any, have no last messages
	noDetails                         // likewise, but the client has a list even if the position names no Raft group
	blocksUnknown                     // the rows have last messages, but a Raft group did not respond, so its blocks may not have been applied
	blocksKnown                       // the rows have last messages, which reflect the blocks in blocksDigest
)

// hasDetails reports whether the client's rows have last messages.
func (p *feedPosition) hasDetails() bool {
	return p.details == blocksUnknown || p.details == blocksKnown
}

// reflects reports whether the client's last messages were filtered with the given blocks.
func (p *feedPosition) reflects(blocked blockedUsers) bool {
	return p.details == blocksKnown && p.blocksDigest == blocked.digest()
}

// isEmpty reports whether the client has no list. It then needs all rows, and no deleted conversations.
func (p *feedPosition) isEmpty() bool { return p.pairs() == 0 }

// after returns the log index after which a Raft group must report changes. The index is at least 1 for a client that has a sync token.
// That client's conversations may have moved to a group that is not in the token, and only an incremental read reports deleted
// conversations. Raft log index 1 never contains a command, so nothing is skipped.
func (p *feedPosition) after(g shard.GroupID) uint64 {
	if p.isEmpty() {
		return 0
	}
	return max(p.groups[g], 1)
}

// A sync token is the base64url of 1 ‖ 4 bytes of the cluster ID's hash ‖ n × { key uvarint ‖ value uvarint }, in the order of the keys.
// Clients keep their tokens across upgrades, so the encoding must not change. A key is the number of a Raft group, or one of these:
const (
	detailsKey   = uint64(shard.Meta) // the meta group has no conversations
	listIndexKey = shard.Slots + 1
)

// The values of detailsKey. Every value from digestLeast on is a digest.
const (
	noDetailsValue     = 1
	blocksUnknownValue = 2
	digestLeast        = 3
)

// positionsMax keeps a sync token within [wire.TokenBytesMax]. A Raft group that is omitted sends all of the user's rows next time.
const positionsMax = 500

// pairs returns the number of keys that the position needs in a sync token.
func (p *feedPosition) pairs() int {
	n := len(p.groups)
	if p.details != detailsUnset {
		n++
	}
	if p.listIndex != 0 {
		n++
	}
	return n
}

func feedTokenHead(cluster string) []byte {
	sum := sha256.Sum256([]byte(cluster))
	return append([]byte{1}, sum[:4]...)
}

func (p *feedPosition) token(cluster string) string {
	b, room := feedTokenHead(cluster), positionsMax
	if p.details != detailsUnset {
		b = appendPair(b, detailsKey, p.encodeDetails())
		room--
	}
	groups := slices.Sorted(maps.Keys(p.groups))
	for _, g := range groups[:min(len(groups), room)] {
		b = appendPair(b, uint64(g), p.groups[g])
	}
	b = appendPair(b, listIndexKey, p.listIndex)
	return base64.RawURLEncoding.EncodeToString(b)
}

// appendPair omits the value 0.
func appendPair(b []byte, key, value uint64) []byte {
	if value == 0 {
		return b
	}
	return binary.AppendUvarint(binary.AppendUvarint(b, key), value)
}

func (p *feedPosition) encodeDetails() uint64 {
	switch p.details {
	case blocksKnown:
		return p.blocksDigest
	case blocksUnknown:
		return blocksUnknownValue
	}
	return noDetailsValue
}

func decodeDetails(value uint64) (_ detailsState, blocksDigest uint64) {
	switch {
	case value >= digestLeast:
		return blocksKnown, value
	case value == blocksUnknownValue:
		return blocksUnknown, 0
	}
	return noDetails, 0
}

// parseFeedToken parses a sync token. A token that is malformed or from another cluster is treated as empty, so the whole list
// is read. The map of groups in the result is never nil.
func parseFeedToken(token, cluster string) feedPosition {
	b, err := base64.RawURLEncoding.DecodeString(token)
	head := feedTokenHead(cluster)
	if err != nil || !bytes.HasPrefix(b, head) {
		return feedPosition{groups: groupIndexes{}}
	}
	p := feedPosition{groups: groupIndexes{}}
	for b = b[len(head):]; len(b) > 0; {
		key, n := binary.Uvarint(b)
		if n <= 0 || key > shard.GroupsMax && key != listIndexKey {
			return feedPosition{groups: groupIndexes{}}
		}
		value, m := binary.Uvarint(b[n:])
		if m <= 0 {
			return feedPosition{groups: groupIndexes{}}
		}
		p.set(key, value)
		b = b[n+m:]
	}
	return p
}

// set stores one pair of a sync token.
func (p *feedPosition) set(key, value uint64) {
	switch key {
	case detailsKey:
		p.details, p.blocksDigest = decodeDetails(value)
	case listIndexKey:
		p.listIndex = value
		if value == 0 && p.details == detailsUnset { // no node writes this, but any pair means that the client has a list
			p.details = noDetails
		}
	default:
		p.groups[shard.GroupID(key)] = value
	}
}

// PlaceBefore returns the pagination cursor of the rows whose time is earlier than timeMS.
func PlaceBefore(timeMS int64) string {
	return placeText(reads.FeedPlace{TimeMS: max(timeMS-1, 1)}) // the zero place is the first page
}

// placeText encodes a position in the conversation list as a pagination cursor.
func placeText(p reads.FeedPlace) string {
	return base64.RawURLEncoding.EncodeToString(append(binary.AppendUvarint(nil, uint64(p.TimeMS)), p.Conv...))
}

func parsePlace(text string) (p reads.FeedPlace, err error) {
	if text == "" {
		return p, nil
	}
	b, err := base64.RawURLEncoding.DecodeString(text)
	ms, n := binary.Uvarint(b)
	valid := n > 0 && (n == len(b) || chat.ValidConvID(b[n:])) // see PlaceBefore
	if err != nil || !valid {
		return p, chat.E("feed", chat.Invalid, "the before parameter must be the pagination cursor returned with the previous page", err)
	}
	return reads.FeedPlace{TimeMS: int64(ms), Conv: chat.ConvID(b[n:])}, nil
}
