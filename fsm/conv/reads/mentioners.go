package reads

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/wire"
)

// mentionersMax is the maximum number of messages that one [MentionersQuery] reads.
const mentionersMax = 2 * MentionsCounted

// MentionersQuery asks a Raft group who sent the unread mentions that a user's conversation list counts. The caller uses the response to
// discount the mentions by blocked users. The Raft group cannot do that itself, because blocks are stored in other Raft groups.
type MentionersQuery struct {
	User  chat.UserID
	Convs []chat.ConvID
}

func (q *MentionersQuery) walk(c *flat.Codec) {
	flat.Str8(c, &q.User)
	flat.Str8s(c, &q.Convs, FeedRowsMax)
}

// Mentioner is the sender of one unread mention.
type Mentioner struct {
	Conv   int // index in [MentionersQuery.Convs]
	Seq    chat.Seq
	Sender chat.UserID
	Here   bool // the message is the one in [Attention.Here], which [FeedRow.Mentions] does not count
}

func walkMentioners(list *[]Mentioner, c *flat.Codec) {
	for i := range flat.List(c, list, mentionersMax) {
		m := &(*list)[i]
		flat.Count(c, &m.Conv, FeedRowsMax)
		flat.Uint(c, &m.Seq)
		flat.Str8(c, &m.Sender)
		c.Flags(&m.Here)
	}
}

// Request encodes the query.
func (q MentionersQuery) Request() ([]byte, error) {
	return request(fsm.ReadHeader{Kind: fsm.QueryMentioners, Level: wire.Leader}, q.walk)
}

// Decode decodes the response.
func (q MentionersQuery) Decode(b []byte) ([]Mentioner, error) {
	list, err := decode(opFeed, b, walkMentioners)
	if slices.ContainsFunc(list, func(m Mentioner) bool { return m.Conv >= len(q.Convs) }) {
		return nil, fsm.ErrRead()
	}
	return list, err
}

func answerMentioners(dst []byte, r fsm.Reader, group uint32, req []byte) ([]byte, error) {
	var q MentionersQuery
	if !flat.Decode(req, q.walk) {
		return dst, fsm.ErrRead()
	}
	l, err := ListOf(r, group, q.User)
	if err != nil {
		return dst, err
	}
	wanted := make(map[chat.ConvID]int, len(q.Convs))
	for i, conv := range q.Convs {
		wanted[conv] = i
	}
	var list []Mentioner
	for _, c := range l.items {
		at, ok := wanted[c.Conv]
		if !ok {
			continue
		}
		first := len(list)
		l.eachUnreadMention(c, func(seq chat.Seq) { list = append(list, Mentioner{Conv: at, Seq: seq}) })
		if c.Here != 0 {
			list = append(list, Mentioner{Conv: at, Seq: c.Here, Here: true})
		}
		list = list[:min(len(list), mentionersMax)]
		for i := first; i < len(list); i++ {
			e, err := rows.ReadEntry(r, rows.PrefixAt(group, c.At[:]), list[i].Seq)
			if err != nil {
				return dst, err
			}
			list[i].Sender = chat.UserID(e.Sender)
		}
	}
	return flat.Encode(dst, func(c *flat.Codec) { walkMentioners(&list, c) }), nil
}
