package conv

import (
	"math"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// Retire revokes the invitations and incoming webhooks that a user created, and can make an admin an owner in a disabled user's place.
// The user keeps their role. Only the server proposes this command, and it is safe to repeat.
//
// Accounts are stored in other Raft groups, so the proposer determines who is disabled. The promotion has no effect if the roles have
// changed since the proposer read them.
type Retire struct {
	Conv      chat.ConvID
	User      chat.UserID
	Successor chat.UserID // "" to promote no one
	Seq       chat.Seq    // the latest entry about the successor that the proposer saw
	Sessions  []uint64    // if not empty, only what these session epochs created is revoked; feature level 6

	KeepsWebhooks bool // revoke only the invitations; feature level 7

	// Notify lists the members to notify of stopped webhooks. By default they are chosen by role, even if disabled. It requires feature level 8.
	Notify []chat.UserID
}

// selects reports whether [Retire.Sessions] covers what the given session created.
func selects(sessions []uint64, session uint64) bool {
	return len(sessions) == 0 || slices.Contains(sessions, session)
}

// SuccessionDevice is the device ID of an entry that promotes the successor of a disabled owner.
const SuccessionDevice chat.DeviceID = "succession"

// Tag implements [fsm.Command].
func (c Retire) Tag() fsm.Tag {
	if len(c.Notify) > 0 {
		return fsm.TagRetire.At(fsm.Level8)
	}
	return fsm.TagRetire
}

// AppendBody implements [fsm.Command].
func (c Retire) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *Retire) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.Conv)
	fsm.Text(f, 2, &c.User)
	fsm.Text(f, 3, &c.Successor)
	fsm.Uint(f, 4, &c.Seq, math.MaxUint64)
	fsm.List(f, 5, &c.Sessions, 0, func(epoch *uint64, f *fsm.Codec) { fsm.Uint(f, 1, epoch, math.MaxUint64) })
	fsm.Bool(f, 6, &c.KeepsWebhooks)
	fsm.Texts(f, 7, &c.Notify, chat.MentionsMax)
	if slices.ContainsFunc(c.Notify, func(u chat.UserID) bool { return !chat.ValidUserID(string(u)) }) {
		f.Refuse()
	}
}

// retire applies [Retire]. The promotion needs no new key in an end-to-end encrypted conversation, because it adds no reader.
func (m *Machine) retire(c *Retire) (res fsm.Result, err error) {
	h, _, err := m.find([]byte(c.Conv))
	if err != nil || h == nil {
		return res, err
	}
	if err := m.endInvitations(h, []chat.UserID{c.User}, c.Sessions...); err != nil {
		return res, err
	}
	if !c.KeepsWebhooks {
		if err := m.stopWebhooks(h, []chat.UserID{c.User}, c.Notify, c.Sessions...); err != nil {
			return res, err
		}
	}
	owner, err := h.role(m.tx.W, []byte(c.User))
	if err != nil || owner.role != chat.Owner {
		return res, err
	}
	successor, _, err := rows.ReadMember(m.tx.W, &h.Prefix, c.Successor)
	if err != nil || successor.Role != chat.Admin || successor.Seq != c.Seq {
		return res, err
	}
	a := action{m: m, h: h, user: owner.user, role: chat.Owner, device: SuccessionDevice}
	res, err = a.changeMembers([]chat.Change{{User: c.Successor, Role: chat.Owner}}, entrance{})
	res.Ack = chat.Ack{} // no client waits for the entry
	return res, err
}
