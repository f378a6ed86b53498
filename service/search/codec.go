package search

import (
	"cmp"
	"encoding/base64"
	"encoding/binary"
	"math"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/internal/content/searchquery"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/wire"
)

// HitsMax is the maximum number of hits per page.
const HitsMax = 100

func refuse(msg string) *chat.Error { return chat.E("search", chat.Invalid, msg, nil) }

// Query asks a Raft group for the most recent messages that match the terms and that the user may read.
type Query struct {
	Terms
	User   chat.UserID
	Conv   chat.ConvID // "" for all of the user's conversations
	Limit  int
	Behind Place // cursor: the position of the last hit that the caller has

	Mentions bool // find messages that mention the user, ignoring the terms
	Joined   bool // search only the conversations that the user is a member of now
	Public   bool // also search the other channels of the channel directory
}

// openTexts opens a conversation for the query's user.
func (q *Query) openTexts(r fsm.Reader, g shard.GroupID, conv chat.ConvID) (*reads.Texts, error) {
	texts, err := reads.OpenTexts(r, uint32(g), conv, q.User)
	if err == nil && q.Joined && !texts.Joined() {
		return nil, chat.E("search", chat.NotFound, "no such conversation, or you are not a member of it", nil)
	}
	return texts, err
}

// Place is the position of a hit in the search results, which are ordered by descending time and then by conversation.
type Place struct {
	TimeMS int64
	Conv   chat.ConvID
	Seq    chat.Seq
}

// Compare returns a negative number if p comes before q, zero if they are equal, and a positive number otherwise.
func (p Place) Compare(q Place) int {
	return cmp.Or(cmp.Compare(q.TimeMS, p.TimeMS), cmp.Compare(p.Conv, q.Conv), cmp.Compare(q.Seq, p.Seq))
}

// Found is a Raft group's response to a search query. It contains all of the group's matching messages up to some position in the result
// order.
type Found struct {
	Hits []chat.Hit
	Next Place // cursor for the next page; zero if there are no more hits

	Partial bool // the group has more than [publicChannelsMax] channels to add; only for [Query.Public]
}

// PlaceOf returns the position of a hit.
func PlaceOf(h *chat.Hit) Place { return Place{h.TimeMS, h.Conv, h.Seq} }

// Text encodes the position as a pagination cursor for clients.
func (p Place) Text() string {
	if p == (Place{}) {
		return ""
	}
	return base64.RawURLEncoding.EncodeToString(fsm.Write(nil, p))
}

// ParsePlace parses a cursor that [Place.Text] returned.
func ParsePlace(text string) (p Place, err error) {
	b, err := base64.RawURLEncoding.DecodeString(text)
	if err == nil {
		p, err = fsm.Read[Place](b)
	}
	if err != nil || text != "" && !chat.ValidConvID(p.Conv) {
		return p, refuse("invalid cursor: the before parameter must be the value returned with the previous page of results")
	}
	return p, nil
}

// Walk implements [fsm.Walker].
func (p *Place) Walk(f *fsm.Codec) {
	fsm.Uint(f, 1, &p.TimeMS, math.MaxInt64)
	fsm.Text(f, 2, &p.Conv)
	fsm.Uint(f, 3, &p.Seq, math.MaxUint64)
}

// Request encodes the query as a read request.
func (q Query) Request() ([]byte, error) {
	h := fsm.ReadHeader{Kind: fsm.QuerySearch, Level: wire.Leader}
	b, err := h.Append(make([]byte, 0, 256))
	q.Limit = min(max(q.Limit, 1), HitsMax)
	return fsm.Write(b, q), err
}

// Walk implements [fsm.Walker].
func (q *Query) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &q.User)
	fsm.Text(f, 2, &q.Conv)
	fsm.Uint(f, 3, &q.Limit, HitsMax)
	fsm.One(f, 4, &q.Behind)
	fsm.Uint(f, 5, &q.AfterMS, math.MaxInt64)
	fsm.Uint(f, 6, &q.BeforeMS, math.MaxInt64)
	fsm.Texts(f, 7, &q.Senders, 0)
	fsm.Texts(f, 8, &q.Phrases, 0)
	fsm.Bool(f, 9, &q.Mentions)
	fsm.Texts(f, 10, &q.Prefixes, 0)
	fsm.List(f, 11, &q.Conditions, 0, func(c *searchquery.Condition, f *fsm.Codec) {
		fsm.Uint(f, 1, &c.Kind, uint64(searchquery.HasFile))
		fsm.Text(f, 2, &c.Text)
		fsm.Bool(f, 3, &c.Exclude)
		fsm.Bool(f, 4, &c.Prefix)
		fsm.Bool(f, 5, &c.Forms)
	})
	fsm.Texts(f, 12, &q.Languages, 0)
	fsm.Text(f, 13, &q.Self)
	fsm.Bool(f, 14, &q.Joined)
	fsm.Bool(f, 15, &q.Public)
}

// TimeQuery asks for the entry of a conversation that was written first at or after a given time, on behalf of a user.
type TimeQuery struct {
	reads.Freshness
	Conv   chat.ConvID
	User   chat.UserID
	TimeMS int64
}

// timeOption marks a search request as a [TimeQuery]. It is sent as the first option in the request's header.
const timeOption = 1

// Request encodes the query as a read request.
func (q TimeQuery) Request() ([]byte, error) {
	h := fsm.ReadHeader{Kind: fsm.QuerySearch, Level: q.Level, Options: [2]byte{timeOption}, Key: string(q.Conv)}
	b, err := h.Append(make([]byte, 0, 64))
	return fsm.Write(b, q), err
}

// Walk implements [fsm.Walker].
func (q *TimeQuery) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &q.User)
	fsm.Uint(f, 2, &q.TimeMS, math.MaxInt64)
}

// Decode decodes the response. If there is no such entry, the result is one more than the latest sequence number.
func (TimeQuery) Decode(b []byte) (chat.Seq, error) {
	seq, n := binary.Uvarint(b)
	if n <= 0 || n != len(b) {
		return 0, fsm.ErrRead()
	}
	return chat.Seq(seq), nil
}

func (x *Index) answerTime(dst []byte, v fsm.Reader, g shard.GroupID, id chat.ConvID, rest []byte) ([]byte, error) {
	q, err := fsm.Read[TimeQuery](rest)
	if err != nil {
		return dst, err
	}
	q.Conv = id
	seq, err := x.firstFrom(v, g, &q)
	return binary.AppendUvarint(dst, uint64(seq)), err
}

// Decode decodes the response.
func (Query) Decode(b []byte) (Found, error) { return fsm.Read[Found](b) }

// Walk implements [fsm.Walker].
func (a *Found) Walk(f *fsm.Codec) {
	fsm.One(f, 1, &a.Next)
	fsm.List(f, 2, &a.Hits, 0, hitFields)
	fsm.Bool(f, 3, &a.Partial)
}

func hitFields(h *chat.Hit, f *fsm.Codec) {
	fsm.Text(f, 1, &h.Conv)
	fsm.Uint(f, 2, &h.Kind, math.MaxUint8)
	fsm.Text(f, 3, &h.Title)
	fsm.Uint(f, 4, &h.Seq, math.MaxUint64)
	fsm.Uint(f, 5, &h.TimeMS, math.MaxInt64)
	fsm.Text(f, 6, &h.Sender)
	fsm.Text(f, 7, &h.Text)
	fsm.List(f, 8, &h.Marks, 0, func(s *chat.Span, f *fsm.Codec) {
		fsm.Uint(f, 1, &s.From, chat.TextBytesMax)
		fsm.Uint(f, 2, &s.To, chat.TextBytesMax)
	})
	fsm.Uint(f, 9, &h.OriginalTimeMS, math.MaxInt64) // omitted if 0
}
