package conv

import (
	"cmp"
	"math"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// Vacate revokes a user name's access to a conversation, because someone is about to register that name (ADR 0059). The name
// was given the access while it was still unregistered. In a group or channel, the name becomes a non-member. A direct
// conversation cannot be left, so its earlier history is hidden from that user instead.
type Vacate struct {
	Conv chat.ConvID
	User chat.UserID
	Seq  chat.Seq // the latest entry about the user that the proposer saw; the command has no effect if there is a later one
}

// Tag implements [fsm.Command].
func (Vacate) Tag() fsm.Tag { return fsm.TagVacate }

// AppendBody implements [fsm.Command].
func (c Vacate) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *Vacate) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.Conv)
	fsm.Text(f, 2, &c.User)
	fsm.Uint(f, 3, &c.Seq, math.MaxUint64)
}

// vacate applies [Vacate]. The appended entry has the user as its sender. Its device ID is empty, so no client can produce such
// an entry.
func (m *Machine) vacate(c *Vacate) (res fsm.Result, err error) {
	h, _, err := m.find([]byte(c.Conv))
	if err != nil || h == nil {
		return res, err
	}
	member, ok, err := rows.ReadMember(m.tx.W, &h.Prefix, c.User)
	if err != nil || !ok || member.Seq > c.Seq {
		return res, err
	}
	mark, _, err := rows.ReadMark(m.tx.W, m.tx.Group, c.User, h.ID)
	if err != nil {
		return res, err
	}
	if member.Role == chat.Owner || mark.Flags&rows.Wrote != 0 {
		return fsm.Refuse(chat.Exists, "this name is already taken: choose another").WithReason(chat.ReasonUsernameTaken), nil
	}
	a := action{m: m, h: h, user: c.User}
	if h.Kind == chat.Direct {
		return a.beginAnew()
	}
	return a.becomeStranger(member.Role, mark.Behind)
}

func (a *action) beginAnew() (fsm.Result, error) {
	changes := []chat.Change{{User: a.user, Role: chat.Writer}}
	var member rows.Member
	member.Change(a.h.Seq+1, chat.Writer, chat.FromJoin)
	if err := a.m.setMember(a.h, a.user, &member); err != nil {
		return fsm.Result{}, err
	}
	res, err := a.write(rows.View{Type: chat.MemberAdded, Changes: 1, ChangesRaw: rows.ChangeBytes(changes)})
	return res, cmp.Or(err, a.m.changeMarks(a.h, changes, chat.MemberAdded, false))
}

// becomeStranger deletes the user's member row. It also deletes the row of a former member, who would otherwise regain the
// history of their membership by joining again.
func (a *action) becomeStranger(role chat.Role, behind bool) (fsm.Result, error) {
	m, h, changes := a.m, a.h, []chat.Change{{User: a.user}}
	if err := m.stopWebhooks(h, []chat.UserID{a.user}, nil); err != nil {
		return fsm.Result{}, err
	}
	if role != chat.NoRole {
		h.Members--
	}
	h.setRole(a.user, chat.NoRole)
	if err := cmp.Or(m.tx.W.Delete(rows.Named(&h.Prefix, rows.KindMember, a.user)), m.trackReader(h, chat.NoRole, changes[0])); err != nil {
		return fsm.Result{}, err
	}
	if err := m.indexRole(h, role, chat.Member{User: a.user}); err != nil {
		return fsm.Result{}, err
	}
	if err := m.endGrant(h, a.user); err != nil {
		return fsm.Result{}, err
	}
	res, err := a.write(rows.View{Type: chat.MemberRemoved, Changes: 1, ChangesRaw: rows.ChangeBytes(changes)})
	m.cardChanged(h)
	m.tellMembers(h, changes)
	// Write the same tombstone as for a deleted conversation. The rows of the user's followed threads remain, so the tombstone
	// keeps the Behind flag, which indicates unread replies.
	return res, cmp.Or(err, m.setConv(h), m.setMark(h, a.user, &rows.Mark{Behind: behind}))
}
