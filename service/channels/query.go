package channels

import (
	"cmp"
	"encoding/base64"
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/wire"
)

const (
	matchesMax    = chat.ChannelsPageMax + 1 // one more than a page, to tell whether another page follows
	orderBytesMax = 256                      // the length of the title prefix that determines the sort order
)

// rank is the quality of a match. Lower values are better.
type rank uint8

const (
	inTitle rank = iota // the title contains every word of the query
	inTopic             // the title and the topic together contain every word
)

// position is the place of a channel in the results of a search. The zero value precedes all channels.
type position struct {
	rank  rank
	order string // the normalized title
	conv  chat.ConvID
}

func (p *position) walk(c *flat.Codec) {
	flat.Byte(c, &p.rank)
	flat.Str(c, &p.order, orderBytesMax)
	flat.Str8(c, &p.conv)
	c.Require(p.rank <= inTopic)
}

func (p *position) compare(q position) int {
	return cmp.Or(cmp.Compare(p.rank, q.rank), cmp.Compare(p.order, q.order), cmp.Compare(p.conv, q.conv))
}

// cursor returns the pagination cursor for the results after p.
func (p *position) cursor() string {
	return base64.RawURLEncoding.EncodeToString(flat.Encode(nil, p.walk))
}

func parseCursor(cursor string) (p position, err error) {
	if cursor == "" {
		return p, nil
	}
	b, err := base64.RawURLEncoding.DecodeString(cursor)
	if err != nil || !flat.Decode(b, p.walk) {
		return p, chat.E(op, chat.Invalid, "page must be the value of next from the previous page; omit it to get the first page", nil)
	}
	return p, nil
}

// match is a channel that an index has found.
type match struct {
	position
	isDefault bool
}

func walkMatches(list *[]match, c *flat.Codec) {
	for i := range flat.List(c, list, matchesMax) {
		m := &(*list)[i]
		m.walk(c)
		c.Flags(&m.isDefault)
	}
}

// indexQuery asks a Raft group for its first matches after a position.
type indexQuery struct {
	text        string
	after       position
	limit       int
	defaultOnly bool
	archived    bool // find archived channels instead of active ones
}

func (q *indexQuery) walk(c *flat.Codec) {
	flat.Str(c, &q.text, utf8.UTFMax*chat.ChannelQueryRunesMax)
	q.after.walk(c)
	flat.Count(c, &q.limit, matchesMax)
	c.Flags(&q.defaultOnly, &q.archived)
}

// Request encodes the query.
func (q indexQuery) Request() ([]byte, error) {
	b, err := (&fsm.ReadHeader{Kind: fsm.QueryDirectory, Level: wire.Leader}).Append(nil)
	return flat.Encode(b, q.walk), err
}

// Decode decodes the matches, which are in result order.
func (indexQuery) Decode(b []byte) (found []match, err error) {
	if !flat.Decode(b, func(c *flat.Codec) { walkMatches(&found, c) }) {
		return nil, chat.E(op, chat.Corrupt, "cannot decode the channel search results from another node", nil)
	}
	return found, nil
}

// IsRead reports whether an encoded request should be passed to [Index.Answer].
func IsRead(req []byte) bool { return len(req) > 1 && req[1] == fsm.QueryDirectory }
