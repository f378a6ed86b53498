package session

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/shard"
)

// feedPosition is up to which index of its log each group is known. Clients keep it as a
// token: base64url of 1 ‖ 4 bytes of the cluster id's hash ‖ n × { group uvarint ‖ index
// uvarint }.
type feedPosition map[shard.GroupID]uint64

// after is the index behind which a group has news. Who knows some groups may have had conversations that have since moved to
// another one, and has to hear there of those that were deleted. So that is asked behind its first entry, which holds no command.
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
	for g := range shard.GroupID(shard.GroupsMax + 1) {
		if index := p[g]; index > 0 {
			b = binary.AppendUvarint(binary.AppendUvarint(b, uint64(g)), index)
		}
	}
	return base64.RawURLEncoding.EncodeToString(b)
}

// parseFeedToken reads a token. One that is malformed or of another cluster is as good as
// none: everything is read.
func parseFeedToken(token, cluster string) feedPosition {
	b, err := base64.RawURLEncoding.DecodeString(token)
	head := feedTokenHead(cluster)
	if err != nil || !bytes.HasPrefix(b, head) {
		return feedPosition{}
	}
	p := feedPosition{}
	for b = b[len(head):]; len(b) > 0; {
		g, n := binary.Uvarint(b)
		if n <= 0 || g > shard.GroupsMax {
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

// placeText is the place behind which the next page of a feed begins, as clients keep it.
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
		return p, chat.E("feed", chat.Invalid, "before must be the pagination cursor returned with the previous page", err)
	}
	return reads.FeedPlace{TimeMS: int64(ms), Conv: chat.ConvID(b[n:])}, nil
}
