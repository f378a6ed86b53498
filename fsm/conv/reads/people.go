package reads

import (
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/wire"
)

const (
	opMembers = "members"

	// memberRowsPerPage is the maximum number of member rows in one page. It keeps a response within the size limit for
	// responses between nodes, even with the longest user IDs.
	memberRowsPerPage = 4000

	// CommonMax is the maximum number of conversations in the response to a [CommonQuery].
	CommonMax = 50
)

// MembersQuery asks for a page of a conversation's members, sorted by user ID. User must currently be able to read the
// conversation.
type MembersQuery struct {
	Conv  chat.ConvID
	User  chat.UserID
	After chat.UserID // [Members.Next] from the previous page
}

func (q *MembersQuery) walk(c *flat.Codec) {
	flat.Str8(c, &q.User)
	flat.Str8(c, &q.After)
}

// Members is a page of members. It may be short or empty if many members have left.
type Members struct {
	List  []chat.Change
	Count int         // total number of members in the conversation
	Next  chat.UserID // "" on the last page
}

func (m *Members) walk(c *flat.Codec) {
	for i := range flat.List(c, &m.List, chat.ChannelMembersMax) {
		flat.Str8(c, &m.List[i].User)
		flat.Byte(c, &m.List[i].Role)
	}
	flat.Count(c, &m.Count, chat.LargeChannelMembersMax)
	flat.Str8(c, &m.Next)
}

// Request encodes the query.
func (q MembersQuery) Request() ([]byte, error) {
	return request(fsm.ReadHeader{Kind: fsm.QueryMembers, Level: wire.Linearizable, Key: string(q.Conv)}, q.walk)
}

// Decode decodes the response.
func (MembersQuery) Decode(b []byte) (Members, error) { return decode(opMembers, b, (*Members).walk) }

func answerMembers(dst []byte, r fsm.Reader, group uint32, conv chat.ConvID, req []byte) ([]byte, error) {
	var q MembersQuery
	if !flat.Decode(req, q.walk) {
		return dst, fsm.ErrRead()
	}
	in, err := openMembers(r, group, conv, q.User)
	if err != nil {
		return dst, err
	}
	page, err := in.memberPage(q.After, memberRowsPerPage)
	return flat.Encode(dst, page.walk), err
}

// openMembers opens a conversation for a user who wants to see its members, which a former member may not.
func openMembers(r fsm.Reader, group uint32, conv chat.ConvID, user chat.UserID) (reading, error) {
	in, err := open(opMembers, r, group, conv, user, false)
	if err == nil && in.see.Role == chat.NoRole {
		err = notFound(opMembers)
	}
	return in, err
}

// memberPage returns the page of members that follows the given user.
func (in *reading) memberPage(after chat.UserID, rowsMax int) (Members, error) {
	page, seen, bytes := Members{Count: in.row.Members}, 0, 0
	lower, upper := append(rows.Named(&in.prefix, rows.KindMember, after), 0), in.prefix.Key(nil, rows.KindMember+1)
	err := rows.Scan(in.r, lower, upper, func(key []byte, row rows.Member) bool {
		user := chat.UserID(key[rows.PrefixBytes+1:])
		if row.Role != chat.NoRole {
			page.List = append(page.List, chat.Change{User: user, Role: row.Role})
			bytes += len(user)
		}
		if seen++; seen == rowsMax || bytes >= memberRowsPerPage*chat.UserIDBytesMax {
			page.Next = user
		}
		return page.Next == ""
	})
	return page, err
}

// CommonQuery asks a Raft group for the group conversations and channels that two given users are both members of.
type CommonQuery struct{ User, Other chat.UserID }

func (q *CommonQuery) walk(c *flat.Codec) {
	flat.Str8(c, &q.User)
	flat.Str8(c, &q.Other)
}

// Common is a conversation that the two users of a [CommonQuery] are both members of.
type Common struct {
	Conv    chat.ConvID
	Kind    chat.Kind
	Title   string
	Members int
}

func walkCommon(list *[]Common, c *flat.Codec) {
	for i := range flat.List(c, list, CommonMax) {
		one := &(*list)[i]
		flat.Str8(c, &one.Conv)
		flat.Byte(c, &one.Kind)
		flat.Str(c, &one.Title, utf8.UTFMax*chat.TitleRunesMax)
		flat.Count(c, &one.Members, chat.LargeChannelMembersMax)
	}
}

// Request encodes the query.
func (q CommonQuery) Request() ([]byte, error) {
	return request(fsm.ReadHeader{Kind: fsm.QueryCommon, Level: wire.Leader}, q.walk)
}

// Decode decodes the response.
func (CommonQuery) Decode(b []byte) ([]Common, error) { return decode(opMembers, b, walkCommon) }

func answerCommon(dst []byte, r fsm.Reader, group uint32, req []byte) ([]byte, error) {
	var q CommonQuery
	if !flat.Decode(req, q.walk) {
		return dst, fsm.ErrRead()
	}
	var list []Common
	err := rows.EachShared(r, group, q.User, q.Other, rows.MarkedBy, func(conv chat.ConvID) (more bool, err error) {
		mark, _, err := rows.ReadMark(r, group, q.User, conv)
		if err == nil && mark.Role != chat.NoRole && !rows.IsDirect(conv) {
			list, err = appendIfMember(list, r, group, conv, q.Other)
		}
		return len(list) < CommonMax, err
	})
	return flat.Encode(dst, func(c *flat.Codec) { walkCommon(&list, c) }), err
}

func appendIfMember(list []Common, r fsm.Reader, group uint32, conv chat.ConvID, user chat.UserID) ([]Common, error) {
	p := rows.PrefixOf(group, conv)
	member, _, err := rows.ReadMember(r, &p, user)
	if err != nil || member.Role == chat.NoRole {
		return list, err
	}
	row, ok, _, err := rows.ReadConv(r, &p, conv)
	if err != nil || !ok || row.Deleted {
		return list, err
	}
	return append(list, Common{Conv: conv, Kind: row.Kind, Title: row.Title, Members: row.Members}), nil
}
