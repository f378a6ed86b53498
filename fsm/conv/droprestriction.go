package conv

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/wire"
)

// DropRestriction deletes the ban or restriction of a user who has been deleted, together with its reason. Unless the restriction has
// expired, the command appends an edit of the conversation's first entry, so that the entries still determine who is restricted. That entry
// differs from an unban, which clients would announce. Only the server proposes this command, and it is safe to repeat.
type DropRestriction struct {
	Conv chat.ConvID
	User chat.UserID
}

// Tag implements [fsm.Command].
func (DropRestriction) Tag() fsm.Tag { return fsm.TagDropRestriction }

// AppendBody implements [fsm.Command].
func (c DropRestriction) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *DropRestriction) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.Conv)
	fsm.Text(f, 2, &c.User)
}

// dropRestriction applies [DropRestriction].
func (m *Machine) dropRestriction(c *DropRestriction) (res fsm.Result, err error) {
	h, _, err := m.find([]byte(c.Conv))
	if err != nil || h == nil {
		return res, err
	}
	old, err := rows.ReadRestriction(m.tx.W, &h.Prefix, &h.Conv, c.User)
	if err != nil || old.User == "" {
		return res, err
	}
	m.purgeReason(h, old)
	if err := m.removeRestriction(h, c.User); err != nil {
		return res, err
	}
	if !old.ActiveAt(m.reached(h)) {
		return res, m.setConv(h)
	}
	defer m.actAs(rows.ByJob, chat.AppDevice)()
	a := action{m: m, h: h, user: ServerUser, role: chat.Owner}
	res, err = a.alter(`{"user_deleted":` + string(wire.AppendString(nil, string(c.User))) + "}") // stored and hashed, so it must never change
	res.Ack = chat.Ack{}                                                                          // no client waits for the entry
	return res, err
}
