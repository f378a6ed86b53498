package reads

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
)

const (
	opReactors      = "reactions"
	reactorsScanMax = chat.ChannelMembersMax // rows examined for one page
)

// ReactorsQuery asks who has reacted to a message.
type ReactorsQuery struct {
	Conv  chat.ConvID
	Seq   chat.Seq
	User  chat.UserID
	Text  string      // only users with this reaction; "" for all
	After chat.UserID // where the previous page ended
	Limit int         // 0 means the maximum, chat.ReactorsMax
}

// Reactors is a page of the reactions to a message, sorted by user ID. The reactions of one user are never split between pages, so a page
// with a single user may exceed the query's limit.
type Reactors struct {
	List []chat.Reactor
	Next chat.UserID // the value of After for the next page; "" on the last page
}

func (q *ReactorsQuery) walk(c *flat.Codec) {
	flat.Uint(c, &q.Seq)
	flat.Str8(c, &q.User)
	flat.Str8(c, &q.Text)
	flat.Str8(c, &q.After)
	flat.Count(c, &q.Limit, chat.ReactorsMax)
}

func (p *Reactors) walk(c *flat.Codec) {
	for i := range flat.List(c, &p.List, chat.ReactorsMax) {
		flat.Str8(c, &p.List[i].User)
		flat.Str8(c, &p.List[i].Text)
	}
	flat.Str8(c, &p.Next)
}

// Request encodes the query.
func (q ReactorsQuery) Request() ([]byte, error) {
	return request(fsm.ReadHeader{Kind: fsm.QueryReactors, Key: string(q.Conv)}, q.walk)
}

// Decode decodes the response.
func (ReactorsQuery) Decode(b []byte) (Reactors, error) {
	return decode(opReactors, b, (*Reactors).walk)
}

func answerReactors(dst []byte, r fsm.Reader, group uint32, conv chat.ConvID, req []byte) ([]byte, error) {
	var q ReactorsQuery
	if !flat.Decode(req, q.walk) {
		return dst, fsm.ErrRead()
	}
	in, err := open(opReactors, r, group, conv, q.User, false)
	if err != nil {
		return dst, err
	}
	if !in.current() { // the rows reflect current reactions, which a former member must not see
		return dst, notFound(opReactors)
	}
	e, ok, err := in.message(q.Seq)
	if err != nil {
		return dst, err
	}
	if !ok {
		return dst, chat.E(opReactors, chat.Invalid, "the message does not exist in this conversation", nil)
	}
	var page Reactors
	if !e.Erased() {
		page, err = in.reactors(&q)
	}
	return flat.Encode(dst, page.walk), err
}

func (in *reading) reactors(q *ReactorsQuery) (page Reactors, err error) {
	limit, looked, last := bounded(q.Limit, chat.ReactorsMax), 0, q.After
	first := in.prefix.Numbered(rows.KindReaction, q.Seq)
	lower := append(rows.ReactionKey(&in.prefix, q.Seq, q.After), 0)
	err = rows.Scan(in.r, lower, in.prefix.Numbered(rows.KindReaction, q.Seq+1), func(key []byte, row rows.Reactions) bool {
		wanted := slices.DeleteFunc(row.All(), func(r rows.Reaction) bool { return q.Text != "" && !chat.SameReaction(q.Text, r.Text) })
		if looked++; looked > reactorsScanMax || len(page.List) > 0 && len(page.List)+len(wanted) > limit {
			page.Next = last
			return false
		}
		last = chat.UserID(key[len(first):])
		for _, r := range wanted {
			page.List = append(page.List, chat.Reactor{User: last, Text: r.Text})
		}
		return true
	})
	return page, err
}
