package reads

import (
	"math"
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/wire"
)

const opInvitation = "invitation"

// InvitationQuery asks for the details of an invitation. Knowing the code is sufficient authorization. An unknown code
// and an unknown conversation both result in not_found.
type InvitationQuery struct {
	Conv chat.ConvID
	Hash chat.Hash // SHA-256 of the code
}

// Invitation is a stored invitation with details of its conversation. The caller must check the expiry time against its
// own clock.
type Invitation struct {
	rows.Invitation
	ByManages bool // the invitation's creator still has the right to invite

	Kind    chat.Kind
	Policy  chat.HistoryPolicy
	Title   string
	Topic   string
	Members int
	Full    bool // the conversation has reached its member limit
}

func (i *Invitation) walk(c *flat.Codec) {
	flat.Str8(c, &i.By)
	flat.Byte(c, &i.Role)
	flat.Uint(c, &i.ExpiresMS)
	flat.Count(c, &i.Left, math.MaxUint32)
	flat.Uint(c, &i.After)
	c.Flags(&i.ByManages, &i.Full, &i.Limited, &i.Guest)
	flat.Byte(c, &i.Kind)
	flat.Byte(c, &i.Policy)
	flat.Str(c, &i.Title, utf8.UTFMax*chat.TitleRunesMax)
	flat.Str(c, &i.Topic, fsm.CommandBytesMax)
	flat.Count(c, &i.Members, chat.LargeChannelMembersMax)
	if c.More(i.Session != 0) {
		flat.Uint(c, &i.Session)
	}
}

// Request encodes the query.
func (q InvitationQuery) Request() ([]byte, error) {
	h := fsm.ReadHeader{Kind: fsm.QueryInvitation, Level: wire.Linearizable, Key: string(q.Conv)}
	return request(h, func(c *flat.Codec) { c.Fixed(q.Hash[:]) })
}

// Decode decodes the response.
func (InvitationQuery) Decode(b []byte) (Invitation, error) {
	return decode(opInvitation, b, (*Invitation).walk)
}

func answerInvitation(dst []byte, r fsm.Reader, group uint32, conv chat.ConvID, hash []byte) ([]byte, error) {
	if len(hash) != len(chat.Hash{}) {
		return dst, fsm.ErrRead()
	}
	p := rows.PrefixOf(group, conv)
	row, exists, _, err := rows.ReadConv(r, &p, conv)
	if err != nil {
		return dst, err
	}
	i := Invitation{
		Kind: row.Kind, Policy: row.CurrentPolicy(), Title: row.Title, Topic: row.Topic, Members: row.Members, Full: row.Members >= int(row.MembersMax),
	}
	found, err := rows.Get(r, rows.Named(&p, rows.KindInvitation, hash), &i.Invitation)
	if err != nil {
		return dst, err
	}
	if !exists || row.Deleted || !found {
		return dst, chat.E(opInvitation, chat.NotFound, "the invitation does not exist: check that you copied the whole link, or ask for a new one", nil)
	}
	maker, _, err := rows.ReadMember(r, &p, i.By)
	i.ByManages = row.RoleMay(maker.Role, rows.Invite)
	return flat.Encode(dst, i.walk), err
}
