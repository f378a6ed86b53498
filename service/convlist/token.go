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

// feedPosition records how up to date a client's conversation list is, as one Raft log index for each group that may have some of
// its conversations. Clients store it as a sync token:
// the base64url of 1 ‖ 4 bytes of the cluster ID's hash ‖ n × { group uvarint ‖ index uvarint }.
type feedPosition map[shard.GroupID]uint64

// indexPosition stands for the list index in a [feedPosition]. Its value is the [listindex.Index.Seq] up to which the client has the changes.
const indexPosition shard.GroupID = shard.Slots + 1

// positionsMax keeps a sync token within [wire.TokenBytesMax]. A Raft group that is omitted sends all of the user's rows next time.
const positionsMax = 500

// after returns the log index after which a Raft group must report changes. The index is at least 1 for a client that has a sync token.
// That client's conversations may have moved to a group that is not in the token, and only an incremental read reports deleted
// conversations. Raft log index 1 never contains a command, so nothing is skipped.
func (p feedPosition) after(g shard.GroupID) uint64 {
	if len(p) == 0 {
		return 0
	}
	return max(p[g], 1)
}

func feedTokenHead(cluster string) []byte {
	sum := sha256.Sum256([]byte(cluster))
	return append([]byte{1}, sum[:4]...)
}

func (p feedPosition) token(cluster string) string {
	b := feedTokenHead(cluster)
	for i, g := range slices.Sorted(maps.Keys(p)) {
		if index := p[g]; index > 0 && (i < positionsMax || g == indexPosition) {
			b = binary.AppendUvarint(binary.AppendUvarint(b, uint64(g)), index)
		}
	}
	return base64.RawURLEncoding.EncodeToString(b)
}

// parseFeedToken parses a sync token. A token that is malformed or from another cluster is treated as empty, so the whole list
// is read.
func parseFeedToken(token, cluster string) feedPosition {
	b, err := base64.RawURLEncoding.DecodeString(token)
	head := feedTokenHead(cluster)
	if err != nil || !bytes.HasPrefix(b, head) {
		return feedPosition{}
	}
	p := feedPosition{}
	for b = b[len(head):]; len(b) > 0; {
		g, n := binary.Uvarint(b)
		if n <= 0 || g > shard.GroupsMax && g != uint64(indexPosition) {
			return feedPosition{}
		}
		index, m := binary.Uvarint(b[n:])
		if m <= 0 {
			return feedPosition{}
		}
		p[shard.GroupID(g)], b = index, b[n+m:]
	}
	return p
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
	if err != nil || n <= 0 || !chat.ValidConvID(b[n:]) {
		return p, chat.E("feed", chat.Invalid, "the before parameter must be the pagination cursor returned with the previous page", err)
	}
	return reads.FeedPlace{TimeMS: int64(ms), Conv: chat.ConvID(b[n:])}, nil
}
