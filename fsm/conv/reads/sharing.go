package reads

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/wire"
)

// SharingMax is the maximum total number of users in one [SharingQuery].
const SharingMax = 4096

// Shared is one question in a [SharingQuery]. It asks which of the users listed in Users are members of the conversation Conv
// together with User.
type Shared struct {
	User  chat.UserID
	Conv  chat.ConvID
	Users []chat.UserID
}

func (s *Shared) walk(c *flat.Codec) {
	flat.Str8(c, &s.User)
	flat.Str8(c, &s.Conv)
	flat.Str8s(c, &s.Users, SharingMax)
}

// SharingQuery sends several [Shared] questions to one Raft group.
type SharingQuery struct{ In []Shared }

// Sharing is the response to a [Shared] question. The field `Is` reports, for each listed user, whether that user is also a
// member. In a direct conversation, a user who has blocked User is reported as a non-member.
type Sharing struct {
	Members int // the member count; 0 if User is not a member
	Is      []bool
}

func (s *Sharing) walk(c *flat.Codec) {
	flat.Count(c, &s.Members, chat.LargeChannelMembersMax)
	for i := range s.Is {
		c.Flags(&s.Is[i])
	}
}

// Request encodes the query.
func (q SharingQuery) Request() ([]byte, error) {
	return request(fsm.ReadHeader{Kind: fsm.QuerySharing, Level: wire.Leader}, q.walk)
}

func (q SharingQuery) walk(c *flat.Codec) {
	for i := range q.In {
		q.In[i].walk(c)
	}
}

// Decode decodes the response, which has one element for each question.
func (q SharingQuery) Decode(b []byte) ([]Sharing, error) {
	c, all := flat.Reader(b), make([]Sharing, len(q.In))
	for i := range all {
		all[i].Is = make([]bool, len(q.In[i].Users))
		all[i].walk(c)
	}
	if !c.OK() {
		return nil, fsm.ErrRead()
	}
	return all, nil
}

// SharingInQuery is a [SharingQuery] whose questions all concern one conversation, so that it can be routed by that conversation.
type SharingInQuery struct {
	SharingQuery
	Level wire.Level
}

// Request encodes the query.
func (q SharingInQuery) Request() ([]byte, error) {
	return request(fsm.ReadHeader{Kind: fsm.QuerySharing, Level: q.Level, Key: string(q.In[0].Conv)}, q.walk)
}

func answerSharing(dst []byte, r fsm.Reader, group uint32, req []byte) ([]byte, error) {
	in, out := flat.Reader(req), flat.Writer(dst)
	for asked := 0; in.More(false); {
		var q Shared
		q.walk(in)
		asked += len(q.Users)
		in.Require(asked <= SharingMax)
		s, err := shares(r, group, q.Conv, q.User, q.Users)
		if err != nil {
			return dst, err
		}
		s.walk(out)
	}
	if !in.OK() {
		return dst, fsm.ErrRead()
	}
	return out.Bytes(), nil
}

func shares(r fsm.Reader, group uint32, conv chat.ConvID, user chat.UserID, users []chat.UserID) (Sharing, error) {
	if peer := chat.DirectPeer(conv, user); peer != "" {
		return sharesDirect(r, group, conv, user, users, peer)
	}
	s := Sharing{Is: make([]bool, len(users))}
	p := rows.PrefixOf(group, conv)
	row, ok, _, err := rows.ReadConv(r, &p, conv)
	if err != nil || !ok || row.Deleted {
		return s, err
	}
	own, ok, err := rows.ReadMember(r, &p, user)
	if err != nil || !ok || own.Role == chat.NoRole {
		return s, err
	}
	s.Members = row.Members
	for i, u := range users {
		member, ok, err := rows.ReadMember(r, &p, u)
		if err != nil {
			return s, err
		}
		s.Is[i] = ok && member.Role != chat.NoRole
	}
	return s, nil
}

// sharesDirect handles a direct conversation, whose two members are permanently determined by its ID. At feature level 2 or
// later, each member has a read state row.
func sharesDirect(r fsm.Reader, group uint32, conv chat.ConvID, user chat.UserID, users []chat.UserID, peer chat.UserID) (Sharing, error) {
	s := Sharing{Is: make([]bool, len(users))}
	mark, exists, err := rows.ReadMark(r, group, peer, conv)
	if err == nil && !exists {
		p := rows.PrefixOf(group, conv)
		_, exists, _, err = rows.ReadConv(r, &p, conv)
	}
	if err != nil || !exists {
		return s, err
	}
	s.Members = chat.DirectMembers
	for i, u := range users {
		s.Is[i] = u == user || u == peer && mark.Flags&rows.Blocks == 0
	}
	return s, nil
}

// typingMembersMax is the largest number of members for which a conversation has typing indicators.
const typingMembersMax = 500

// MayType reports whether a user's typing indicator should be shown in a conversation. The user must be allowed to send
// there, and the conversation must not exceed typingMembersMax.
func MayType(r fsm.Reader, group uint32, conv chat.ConvID, user chat.UserID, nowMS int64) (bool, error) {
	p := rows.PrefixOf(group, conv)
	row, ok, _, err := rows.ReadConv(r, &p, conv)
	if err != nil || !ok || row.Deleted || row.Members > typingMembersMax {
		return false, err
	}
	member, ok, err := rows.ReadMember(r, &p, user)
	if err != nil || !ok || !row.RoleMay(member.Role, rows.Post) {
		return false, err
	}
	if row.Kind != chat.Direct {
		until, err := restrictedUntil(r, &p, &row, user, member.Role)
		return until <= nowMS, err
	}
	mark, _, err := rows.ReadMark(r, group, rows.PeerOf(conv, user), conv)
	return mark.Flags&rows.Blocks == 0, err
}
