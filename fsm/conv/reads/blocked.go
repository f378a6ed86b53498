package reads

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/wire"
)

// BlockedMax is the number of users at which the response to a [BlockedQuery] is truncated.
const BlockedMax = 1000

const directPrefix = "d~" // begins the ID of every direct conversation, as from [chat.DirectID]

// BlockedQuery asks a Raft group for the users whom User has blocked. It requires feature level 5.
type BlockedQuery struct{ User chat.UserID }

func (q *BlockedQuery) walk(c *flat.Codec) { flat.Str8(c, &q.User) }

func walkBlocked(users *[]chat.UserID, c *flat.Codec) { flat.Str8s(c, users, BlockedMax) }

// Request encodes the query.
func (q BlockedQuery) Request() ([]byte, error) {
	return request(fsm.ReadHeader{Kind: fsm.QueryBlocked, Level: wire.Leader}, q.walk)
}

// Decode decodes the response.
func (BlockedQuery) Decode(b []byte) ([]chat.UserID, error) { return decode(opFeed, b, walkBlocked) }

func answerBlocked(dst []byte, r fsm.Reader, group uint32, req []byte) ([]byte, error) {
	var q BlockedQuery
	if !flat.Decode(req, q.walk) {
		return dst, fsm.ErrRead()
	}
	users, err := ReadBlocked(r, group, q.User)
	return flat.Encode(dst, func(c *flat.Codec) { walkBlocked(&users, c) }), err
}

// ReadBlocked returns up to [BlockedMax] users whom a user has blocked in this Raft group's direct conversations.
func ReadBlocked(r fsm.Reader, group uint32, user chat.UserID) (users []chat.UserID, err error) {
	err = eachMarkWith(r, group, user, directPrefix, func(conv []byte, mark rows.Mark) {
		if mark.Flags&rows.Blocks != 0 && !chat.IsPrivate(chat.ConvID(conv)) && len(users) < BlockedMax {
			users = append(users, rows.PeerOf(conv, user))
		}
	})
	return users, err
}
