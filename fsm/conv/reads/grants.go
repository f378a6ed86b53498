package reads

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/wire"
)

// GrantsQuery asks for a page of a conversation's members, and which of them one identity provider has added through SCIM groups. It
// checks no permissions, so only the server may use it.
type GrantsQuery struct {
	Conv   chat.ConvID
	Source string
	After  chat.UserID // [Grants.Next] from the previous page
}

func (q *GrantsQuery) walk(c *flat.Codec) {
	flat.Str8(c, &q.Source)
	flat.Str8(c, &q.After)
}

// Grants is the response to a [GrantsQuery].
type Grants struct {
	Granted []chat.UserID // the members whom the source has added
	Others  []chat.UserID
	Next    chat.UserID // "" on the last page
}

func (g *Grants) walk(c *flat.Codec) {
	flat.Str8s(c, &g.Granted, memberRowsPerPage)
	flat.Str8s(c, &g.Others, memberRowsPerPage)
	flat.Str8(c, &g.Next)
}

// Request encodes the query.
func (q GrantsQuery) Request() ([]byte, error) {
	return request(fsm.ReadHeader{Kind: fsm.QueryGrants, Level: wire.Linearizable, Key: string(q.Conv)}, q.walk)
}

// Decode decodes the response.
func (GrantsQuery) Decode(b []byte) (Grants, error) { return decode(opMembers, b, (*Grants).walk) }

func answerGrants(dst []byte, r fsm.Reader, group uint32, conv chat.ConvID, req []byte) ([]byte, error) {
	var q GrantsQuery
	if !flat.Decode(req, q.walk) {
		return dst, fsm.ErrRead()
	}
	in, err := open(opMembers, r, group, conv, App, false)
	if err != nil {
		return dst, err
	}
	members, err := in.memberPage(q.After, memberRowsPerPage)
	if err != nil {
		return dst, err
	}
	lower, upper := rows.Named(&in.prefix, rows.KindGrant, q.After+"\x00"), in.prefix.Key(nil, rows.KindGrant+1)
	if members.Next != "" {
		upper = rows.Named(&in.prefix, rows.KindGrant, members.Next+"\x00")
	}
	granted := make(map[chat.UserID]bool, len(members.List))
	err = rows.Scan(r, lower, upper, func(key []byte, grant rows.Grant) bool {
		granted[chat.UserID(key[rows.PrefixBytes+1:])] = grant.Source == q.Source
		return true
	})
	if err != nil {
		return dst, err
	}
	page := Grants{Next: members.Next}
	for _, m := range members.List {
		if granted[m.User] {
			page.Granted = append(page.Granted, m.User)
		} else {
			page.Others = append(page.Others, m.User)
		}
	}
	return flat.Encode(dst, page.walk), nil
}
