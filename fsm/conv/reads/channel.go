package reads

import (
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/wire"
)

const opChannel = "channel directory"

// ChannelQuery asks for what the channel directory shows of one channel.
type ChannelQuery struct {
	Conv chat.ConvID
	User chat.UserID // "" for a server administrator
}

func (q *ChannelQuery) walk(c *flat.Codec) { flat.Str8(c, &q.User) }

func walkChannel(ch *chat.ListedChannel, c *flat.Codec) {
	flat.Str8(c, &ch.Conv)
	flat.Str(c, &ch.Title, utf8.UTFMax*chat.TitleRunesMax)
	flat.Str(c, &ch.Topic, utf8.UTFMax*chat.TopicRunesMax)
	flat.Count(c, &ch.MemberCount, chat.LargeChannelMembersMax)
	c.Flags(&ch.Joined, &ch.Archived)
}

// Request encodes the query.
func (q ChannelQuery) Request() ([]byte, error) {
	return request(fsm.ReadHeader{Kind: fsm.QueryChannel, Level: wire.Leader, Key: string(q.Conv)}, q.walk)
}

// Decode decodes the response. The result is the zero value if the channel is not in the directory, or if the user may not read
// it. The field Default is never set.
func (ChannelQuery) Decode(b []byte) (chat.ListedChannel, error) {
	return decode(opChannel, b, walkChannel)
}

func answerChannel(dst []byte, r fsm.Reader, group uint32, conv chat.ConvID, req []byte) ([]byte, error) {
	var q ChannelQuery
	if !flat.Decode(req, q.walk) {
		return dst, fsm.ErrRead()
	}
	var ch chat.ListedChannel
	switch in, err := open(opChannel, r, group, conv, q.User, q.User == ""); {
	case err != nil && chat.CodeOf(err) != chat.NotFound:
		return dst, err
	case err == nil && in.row.Listed:
		ch = chat.ListedChannel{Conv: conv, Title: in.row.Title, Topic: in.row.Topic, MemberCount: in.row.Members, Joined: in.joined, Archived: in.row.Archived}
	}
	return flat.Encode(dst, func(c *flat.Codec) { walkChannel(&ch, c) }), nil
}
