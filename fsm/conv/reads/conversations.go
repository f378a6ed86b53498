package reads

import (
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/wire"
)

// Limits of one response that lists conversations.
const (
	ConversationsMax = 500
	headsScannedMax  = 10_000
	pageDataBytesMax = 256 << 10
)

// ConversationsQuery asks a Raft group for a page of all its conversations, except deleted ones and key logs. They are sorted by their key
// prefix (place), which does not depend on the Raft group, so a cursor stays valid when slots move.
type ConversationsQuery struct {
	After string // the place after which the page starts; "" for the first page
	Limit int

	WithData bool      // also return the custom data
	Filter   chat.Data // only with WithData: the condition on that data, as in [wire.FeedFilter]
}

// Overview is one conversation in a [Conversations] page.
type Overview struct {
	Conv chat.ConvID
	Kind chat.Kind
	rows.HeadInfo
	Data chat.Data

	Source string // only in the response to an [ImportsQuery]
}

// Conversations is the response to a [ConversationsQuery].
type Conversations struct {
	List []Overview
	Next string // the last place that was examined; "" if there are no more conversations
}

func (q *ConversationsQuery) walk(c *flat.Codec) {
	flat.Str8(c, &q.After)
	flat.Count(c, &q.Limit, ConversationsMax)
	if q.WithData = c.More(q.WithData); q.WithData {
		flat.Str(c, (*string)(&q.Filter), wire.FeedDataBytesMax)
	}
}

// walkHeads is the part that all lists of conversations share. Each list adds its own trailer.
func (p *Conversations) walkHeads(c *flat.Codec) {
	for i := range flat.List(c, &p.List, ConversationsMax) {
		l := &p.List[i]
		flat.Str8(c, &l.Conv)
		flat.Byte(c, &l.Kind)
		flat.Uint(c, &l.Seq)
		flat.Uint(c, &l.MsgNo)
		flat.Uint(c, &l.TimeMS)
	}
	flat.Str8(c, &p.Next)
}

func (p *Conversations) walk(c *flat.Codec) {
	p.walkHeads(c)
	if c.More(slices.ContainsFunc(p.List, func(l Overview) bool { return l.Data != "" })) {
		for i := range p.List {
			flat.Str(c, (*string)(&p.List[i].Data), chat.DataBytesMax)
		}
	}
}

// Request encodes the query.
func (q ConversationsQuery) Request() ([]byte, error) {
	return request(fsm.ReadHeader{Kind: fsm.QueryConversations, Level: wire.Leader}, q.walk)
}

// Decode decodes the response.
func (ConversationsQuery) Decode(b []byte) (Conversations, error) {
	return decode("list conversations", b, (*Conversations).walk)
}

// Merge combines the responses of all Raft groups into one page.
func (q ConversationsQuery) Merge(parts []Conversations) (page Conversations) {
	type placed struct {
		place string
		Overview
	}
	var all []placed
	for _, part := range parts {
		for _, l := range part.List {
			at := PlaceOf(l.Conv)
			all = append(all, placed{string(at[:]), l})
		}
		if part.Next != "" && (page.Next == "" || part.Next < page.Next) {
			page.Next = part.Next
		}
	}
	slices.SortFunc(all, func(a, b placed) int { return strings.Compare(a.place, b.place) })
	for i, p := range all {
		if page.Next != "" && p.place > page.Next { // a Raft group has not been examined this far
			break
		}
		if i == q.Limit {
			page.Next = all[i-1].place
			break
		}
		page.List = append(page.List, p.Overview)
	}
	return page
}

// placedHead is a conversation's head row together with its place.
type placedHead struct {
	place string
	kind  chat.Kind
	rows.HeadInfo
}

// headsAfter returns up to `most` conversations that follow the place `after`. The result `next` is the last place
// that was examined, or "" if there are no more conversations.
func headsAfter(r fsm.Reader, group uint32, after string, most int, withDeleted bool) (list []placedHead, next string, err error) {
	scanned := 0
	var from []byte
	if after != "" {
		from = append([]byte(after), 0xff)
	}
	err = rows.ScanHeads(r, group, from, func(place []byte, h rows.Head) bool {
		if h.Card.Kind != 0 || withDeleted {
			list = append(list, placedHead{string(place), h.Card.Kind, h.Newest})
		}
		if scanned++; len(list) >= most || scanned == headsScannedMax {
			next = string(place)
		}
		return next == ""
	})
	return list, next, err
}

func answerConversations(dst []byte, r fsm.Reader, group uint32, req []byte) ([]byte, error) {
	var q ConversationsQuery
	if !flat.Decode(req, q.walk) {
		return dst, fsm.ErrRead()
	}
	matches, err := (&wire.FeedFilter{Data: q.Filter}).DataMatcher()
	if err != nil {
		return dst, err
	}
	examined := q.Limit
	if matches != nil {
		examined = FilterReadsMax
	}
	heads, next, err := headsAfter(r, group, q.After, examined, false)
	if err != nil {
		return dst, err
	}
	page, dataBytes := Conversations{Next: next}, 0
	for i, h := range heads {
		if len(page.List) == q.Limit || dataBytes > pageDataBytesMax {
			page.Next = heads[max(i-1, 0)].place
			break
		}
		row, err := rows.ConvAt(r, rows.PrefixAt(group, []byte(h.place)))
		if err != nil {
			return dst, err
		}
		if !q.WithData {
			row.Data = ""
		}
		if chat.KeyLogUser(row.ID) == "" && (matches == nil || matches(row.Data)) {
			page.List = append(page.List, Overview{Conv: row.ID, Kind: h.kind, HeadInfo: h.HeadInfo, Data: row.Data})
			dataBytes += len(row.Data)
		}
	}
	return flat.Encode(dst, page.walk), nil
}
