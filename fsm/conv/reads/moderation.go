package reads

import (
	"encoding/hex"
	"math"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/wire"
)

// answerModeration executes one of the reads for moderation.
func answerModeration(dst []byte, r fsm.Reader, group uint32, h fsm.ReadHeader, req []byte) ([]byte, error) {
	conv := chat.ConvID(h.Key)
	switch h.Kind {
	case fsm.QueryRestrictions:
		return answerRestrictions(dst, r, group, conv, req)
	case fsm.QueryRestrictedIn:
		return answerRestrictedIn(dst, r, group, req)
	case fsm.QueryInviteLinks:
		return answerInviteLinks(dst, r, group, conv, req)
	case fsm.QueryDuties:
		return answerDuties(dst, r, group, req)
	case fsm.QueryRanking:
		return answerRanking(dst, r, group, conv, req)
	case fsm.QueryCases:
		return answerCases(dst, r, group, conv, req)
	case fsm.QueryMentioners:
		return answerMentioners(dst, r, group, req)
	}
	return dst, fsm.ErrRead()
}

const (
	opRestrictions = "restrictions"
	opInviteLinks  = "invitations"

	// RestrictionsPageMax is the maximum number of bans and restrictions in one response.
	RestrictionsPageMax = 200

	inviteLinksMax = 1000 // equals the limit on the invitations of a conversation
)

// RestrictionsQuery asks for a page of a conversation's bans and unexpired restrictions, sorted by user ID. The reader must be an
// admin, or must ask only about themselves.
type RestrictionsQuery struct {
	Conv  chat.ConvID
	User  chat.UserID // the reader
	Of    chat.UserID // return only the ban or restriction of this user
	After chat.UserID // [Restrictions.Next] from the previous page
	NowMS int64
}

func (q *RestrictionsQuery) walk(c *flat.Codec) {
	flat.Str8(c, &q.User)
	flat.Str8(c, &q.Of)
	flat.Str8(c, &q.After)
	flat.Uint(c, &q.NowMS)
}

// Restrictions is a page of bans and restrictions.
type Restrictions struct {
	List []chat.Restriction
	Next chat.UserID // "" on the last page
}

func (p *Restrictions) walk(c *flat.Codec) {
	for i := range flat.List(c, &p.List, RestrictionsPageMax) {
		row := rows.Restriction{Restriction: p.List[i]}
		flat.Str8(c, &row.User)
		row.Walk(c)
		p.List[i] = row.Restriction
	}
	flat.Str8(c, &p.Next)
}

// Request encodes the query.
func (q RestrictionsQuery) Request() ([]byte, error) {
	return request(fsm.ReadHeader{Kind: fsm.QueryRestrictions, Level: wire.Linearizable, Key: string(q.Conv)}, q.walk)
}

// Decode decodes the response.
func (RestrictionsQuery) Decode(b []byte) (Restrictions, error) {
	return decode(opRestrictions, b, (*Restrictions).walk)
}

func answerRestrictions(dst []byte, r fsm.Reader, group uint32, conv chat.ConvID, req []byte) ([]byte, error) {
	var q RestrictionsQuery
	if !flat.Decode(req, q.walk) {
		return dst, fsm.ErrRead()
	}
	own := q.Of != "" && q.Of == q.User
	in, err := open(opRestrictions, r, group, conv, q.User, false)
	switch {
	case own && isBan(err): // the only thing that a banned user can read is the ban
	case err != nil:
		return dst, err
	case !own && !in.row.RoleMay(in.see.Role, rows.Moderate):
		return dst, chat.E(opRestrictions, chat.Forbidden, "only admins can see the bans and restrictions of other users", nil).
			WithReason(chat.ReasonAdminRequired)
	}
	var page Restrictions
	if q.Of != "" {
		one, err := rows.ReadRestriction(r, &in.prefix, &in.row, q.Of)
		if one.ActiveAt(q.NowMS) {
			page.List = append(page.List, one)
		}
		return flat.Encode(dst, page.walk), err
	}
	lower, upper := append(rows.Named(&in.prefix, rows.KindRestriction, q.After), 0), in.prefix.Key(nil, rows.KindRestriction+1)
	err = rows.Scan(r, lower, upper, func(key []byte, row rows.Restriction) bool {
		switch {
		case !row.ActiveAt(q.NowMS):
		case len(page.List) == RestrictionsPageMax:
			page.Next = page.List[len(page.List)-1].User
		default:
			row.User = chat.UserID(key[rows.PrefixBytes+1:])
			page.List = append(page.List, row.Restriction)
		}
		return page.Next == ""
	})
	return flat.Encode(dst, page.walk), err
}

// RestrictedInQuery asks a Raft group for a page of the conversations that store a ban or restriction of a user, even an expired one. The
// server reads it for itself.
type RestrictedInQuery struct {
	User  chat.UserID
	After chat.ConvID // the last conversation of the previous page
}

func (q *RestrictedInQuery) walk(c *flat.Codec) {
	flat.Str8(c, &q.User)
	flat.Str8(c, &q.After)
}

func walkRestrictedIn(list *[]chat.ConvID, c *flat.Codec) { flat.Str8s(c, list, RestrictionsPageMax) }

// Request encodes the query.
func (q RestrictedInQuery) Request() ([]byte, error) {
	return request(fsm.ReadHeader{Kind: fsm.QueryRestrictedIn, Level: wire.Linearizable}, q.walk)
}

// Decode decodes the response, which is sorted. It is empty after the last page.
func (RestrictedInQuery) Decode(b []byte) ([]chat.ConvID, error) {
	return decode(opRestrictions, b, walkRestrictedIn)
}

func answerRestrictedIn(dst []byte, r fsm.Reader, group uint32, req []byte) ([]byte, error) {
	var q RestrictedInQuery
	if !flat.Decode(req, q.walk) {
		return dst, fsm.ErrRead()
	}
	ids, err := rows.RestrictionsOf(r, group, rows.RestrictionID{User: q.User, Conv: q.After}, RestrictionsPageMax)
	list := make([]chat.ConvID, len(ids))
	for i, id := range ids {
		list[i] = id.Conv
	}
	return flat.Encode(dst, func(c *flat.Codec) { walkRestrictedIn(&list, c) }), err
}

// restrictedUntil returns the time at which a member's restriction expires or has expired, or 0 if no restriction applies to the member.
func restrictedUntil(r fsm.Reader, p *rows.Prefix, conv *rows.Conv, user chat.UserID, role chat.Role) (int64, error) {
	if !(rows.Actor{Role: role}).Restrictable(fsm.LevelMax) {
		return 0, nil
	}
	restriction, err := rows.ReadRestriction(r, p, conv, user)
	return restriction.UntilMS, err
}

// InviteLinksQuery asks for the invitations of a conversation that can still be accepted. Admins get all of them, and other members get
// the ones that they created.
type InviteLinksQuery struct {
	Conv     chat.ConvID
	User     chat.UserID // the reader
	Admitted chat.UserID // return only the invitation with which this user last joined, even if it can no longer be accepted
	NowMS    int64
}

func (q *InviteLinksQuery) walk(c *flat.Codec) {
	flat.Str8(c, &q.User)
	flat.Str8(c, &q.Admitted)
	flat.Uint(c, &q.NowMS)
}

func walkInviteLinks(list *[]chat.InviteLink, c *flat.Codec) {
	for i := range flat.List(c, list, inviteLinksMax) {
		link := &(*list)[i]
		flat.Str8(c, &link.ID)
		flat.Str8(c, &link.By)
		flat.Str8(c, &link.Role)
		flat.Uint(c, &link.ExpiresMS)
		flat.Count(c, &link.Uses, math.MaxUint32)
	}
	if c.More(slices.ContainsFunc(*list, func(link chat.InviteLink) bool { return link.Guest })) {
		for i := range *list {
			c.Flags(&(*list)[i].Guest)
		}
	}
}

// Request encodes the query.
func (q InviteLinksQuery) Request() ([]byte, error) {
	return request(fsm.ReadHeader{Kind: fsm.QueryInviteLinks, Level: wire.Linearizable, Key: string(q.Conv)}, q.walk)
}

// Decode decodes the response.
func (InviteLinksQuery) Decode(b []byte) ([]chat.InviteLink, error) {
	return decode(opInviteLinks, b, walkInviteLinks)
}

func answerInviteLinks(dst []byte, r fsm.Reader, group uint32, conv chat.ConvID, req []byte) ([]byte, error) {
	var q InviteLinksQuery
	if !flat.Decode(req, q.walk) {
		return dst, fsm.ErrRead()
	}
	in, err := open(opInviteLinks, r, group, conv, q.User, false)
	switch {
	case err != nil:
		return dst, err
	case in.see.Role == chat.NoRole:
		return dst, notFound(opInviteLinks)
	case q.Admitted != "" && !in.row.RoleMay(in.see.Role, rows.Moderate):
		return dst, chat.E(opInviteLinks, chat.Forbidden, "only admins can see which invitation admitted a user", nil).WithReason(chat.ReasonAdminRequired)
	}
	var list []chat.InviteLink
	add := func(hash []byte, i rows.Invitation) {
		if i.ExpiresMS <= q.NowMS {
			i.Left = 0
		}
		if q.Admitted != "" || i.Left > 0 && rows.Allowed(fsm.LevelMax, rows.Actor{Role: in.see.Role, Creator: i.By == q.User}, rows.ManageLink, &in.row) {
			list = append(list, chat.InviteLink{ID: hex.EncodeToString(hash), By: i.By, Role: i.Role.String(), ExpiresMS: i.ExpiresMS, Uses: i.Left, Guest: i.Guest})
		}
	}
	if q.Admitted != "" {
		err = in.admission(q.Admitted, add)
	} else {
		err = rows.Each(r, &in.prefix, rows.KindInvitation, func(hash []byte, i rows.Invitation) bool { add(hash, i); return len(list) < inviteLinksMax })
	}
	return flat.Encode(dst, func(c *flat.Codec) { walkInviteLinks(&list, c) }), err
}

// admission calls fn with the invitation with which a user last joined, if that invitation is still stored.
func (in *reading) admission(user chat.UserID, fn func(hash []byte, i rows.Invitation)) error {
	var a rows.Admission
	ok, err := rows.Get(in.r, rows.Named(&in.prefix, rows.KindAdmission, user), &a)
	if !ok {
		return err
	}
	var i rows.Invitation
	if ok, err = rows.Get(in.r, rows.Named(&in.prefix, rows.KindInvitation, a.Invitation[:]), &i); ok {
		fn(a.Invitation[:], i)
	}
	return err
}
