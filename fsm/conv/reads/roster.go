package reads

import (
	"cmp"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/wire"
)

// The queries in this file serve large channels, and require feature level 5. Their User must currently be able to read the conversation.

// RosterMax is the maximum number of members in a [RosterQuery] or [RolesQuery].
const RosterMax = 1000

// RosterQuery asks for a page of a large channel's members: the owners, the admins and then the others, each sorted by user ID.
type RosterQuery struct {
	Conv  chat.ConvID
	User  chat.UserID
	After chat.Change // the last member of the previous page
	Skip  int         // the number of further members to omit
	Limit int

	// Prefix asks instead for the lowest user IDs that begin with it.
	Prefix chat.UserID
}

func (q *RosterQuery) walk(c *flat.Codec) {
	flat.Str8(c, &q.User)
	flat.Str8(c, &q.After.User)
	flat.Byte(c, &q.After.Role)
	flat.Count(c, &q.Skip, chat.LargeChannelMembersMax)
	flat.Count(c, &q.Limit, RosterMax)
	flat.Str8(c, &q.Prefix)
}

// Roster is the response to a [RosterQuery].
type Roster struct {
	Members

	// Indexed is false if the conversation has no member indexes. To save round trips, Members is then a long first page of a [MembersQuery].
	Indexed bool
}

func (p *Roster) walk(c *flat.Codec) {
	p.Members.walk(c)
	c.Flags(&p.Indexed)
}

// Request encodes the query.
func (q RosterQuery) Request() ([]byte, error) {
	return request(fsm.ReadHeader{Kind: fsm.QueryRoster, Level: wire.Linearizable, Key: string(q.Conv)}, q.walk)
}

// Decode decodes the response.
func (RosterQuery) Decode(b []byte) (Roster, error) { return decode(opMembers, b, (*Roster).walk) }

func answerRoster(dst []byte, r fsm.Reader, group uint32, conv chat.ConvID, req []byte) ([]byte, error) {
	var q RosterQuery
	if !flat.Decode(req, q.walk) {
		return dst, fsm.ErrRead()
	}
	in, err := openMembers(r, group, conv, q.User)
	if err != nil {
		return dst, err
	}
	page := Roster{Members: Members{Count: in.row.Members}, Indexed: in.row.Indexed()}
	var list []chat.Member
	switch {
	case !page.Indexed:
		page.Members, err = in.memberPage("", chat.ChannelMembersMax)
	case q.Prefix != "":
		list, err = in.lowestIDs(q.Prefix, q.Limit)
	default:
		list, err = in.rosterPage(q)
	}
	for _, m := range list {
		page.List = append(page.List, chat.Change{User: m.User, Role: m.Role})
	}
	return flat.Encode(dst, page.walk), err
}

func (in *reading) rosterPage(q RosterQuery) (list []chat.Member, err error) {
	lower := rows.IndexOf(cmp.Or(q.After.Role, chat.Owner)).Key(&in.prefix, q.After.User+"\x00")
	upper := (rows.AudienceIndex + 1).Key(&in.prefix, "")
	if q.Skip > 0 {
		err := in.r.Scan(slices.Clone(lower), upper, false, func(key, _ []byte) (bool, error) { // several times as fast as decoding the rows
			lower, q.Skip = append(append(lower[:0], key...), 0), q.Skip-1
			return q.Skip > 0, nil
		})
		if err != nil {
			return nil, err
		}
	}
	err = rows.ScanRoster(in.r, lower, upper, func(m chat.Member) bool {
		list = append(list, m)
		return len(list) < q.Limit
	})
	return list, err
}

// lowestIDs returns the members of an indexed channel who have the lowest user IDs with a prefix, sorted by ID.
func (in *reading) lowestIDs(prefix chat.UserID, limit int) (list []chat.Member, err error) {
	for x := rows.OwnerIndex; x <= rows.AudienceIndex && err == nil; x++ {
		end := len(list) + limit
		err = rows.ScanRoster(in.r, x.Key(&in.prefix, prefix), x.Key(&in.prefix, prefix+"\xff"), func(m chat.Member) bool {
			list = append(list, m)
			return len(list) < end
		})
	}
	slices.SortFunc(list, func(a, b chat.Member) int { return cmp.Compare(a.User, b.User) })
	return list[:min(len(list), limit)], err
}

// RolesQuery asks which of some users are members. The response lists them in the order of the query.
type RolesQuery struct {
	Conv  chat.ConvID
	User  chat.UserID
	Users []chat.UserID
	Limit int // stop after this many members
}

func (q *RolesQuery) walk(c *flat.Codec) {
	flat.Str8(c, &q.User)
	flat.Str8s(c, &q.Users, RosterMax)
	flat.Count(c, &q.Limit, RosterMax)
}

// Request encodes the query.
func (q RolesQuery) Request() ([]byte, error) {
	return request(fsm.ReadHeader{Kind: fsm.QueryRoles, Level: wire.Linearizable, Key: string(q.Conv)}, q.walk)
}

// Decode decodes the response.
func (RolesQuery) Decode(b []byte) (Members, error) { return decode(opMembers, b, (*Members).walk) }

func answerRoles(dst []byte, r fsm.Reader, group uint32, conv chat.ConvID, req []byte) ([]byte, error) {
	var q RolesQuery
	if !flat.Decode(req, q.walk) {
		return dst, fsm.ErrRead()
	}
	in, err := openMembers(r, group, conv, q.User)
	if err != nil {
		return dst, err
	}
	found := Members{Count: in.row.Members}
	for i := 0; i < len(q.Users) && len(found.List) < q.Limit; i++ {
		member, _, err := rows.ReadMember(r, &in.prefix, q.Users[i])
		if err != nil {
			return dst, err
		}
		if member.Role != chat.NoRole {
			found.List = append(found.List, chat.Change{User: q.Users[i], Role: member.Role})
		}
	}
	return flat.Encode(dst, found.walk), nil
}

// MemberKeysQuery asks for the keys of all members, in no particular order.
type MemberKeysQuery struct {
	Conv chat.ConvID
	User chat.UserID
}

func (q *MemberKeysQuery) walk(c *flat.Codec) { flat.Str8(c, &q.User) }

func walkMemberKeys(keys *[]fsm.UserKey, c *flat.Codec) {
	fsm.WalkUserKeys(c, keys, chat.LargeChannelMembersMax)
}

// Request encodes the query.
func (q MemberKeysQuery) Request() ([]byte, error) {
	return request(fsm.ReadHeader{Kind: fsm.QueryMemberKeys, Level: wire.Leader, Key: string(q.Conv)}, q.walk)
}

// Decode decodes the response.
func (MemberKeysQuery) Decode(b []byte) ([]fsm.UserKey, error) {
	return decode(opMembers, b, walkMemberKeys)
}

func answerMemberKeys(dst []byte, r fsm.Reader, group uint32, conv chat.ConvID, req []byte) ([]byte, error) {
	var q MemberKeysQuery
	if !flat.Decode(req, q.walk) {
		return dst, fsm.ErrRead()
	}
	in, err := openMembers(r, group, conv, q.User)
	if err != nil {
		return dst, err
	}
	keys := make([]fsm.UserKey, 0, in.row.Members)
	err = rows.EachMember(r, &in.prefix, &in.row, chat.Reader, func(m chat.Member) bool {
		keys = append(keys, fsm.KeyOfUser(m.User))
		return true
	})
	return flat.Encode(dst, func(c *flat.Codec) { walkMemberKeys(&keys, c) }), err
}
