package conv

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

// EmailAll sets [rows.Mark.EmailAll] for a member, who is usually the visitor of a support ticket. Nothing clears it, because the user's
// address and opt-out decide whether any email is sent.
type EmailAll struct {
	Conv chat.ConvID
	User chat.UserID
}

// Tag implements [fsm.Command].
func (EmailAll) Tag() fsm.Tag { return fsm.TagEmailAll }

// AppendBody implements [fsm.Command].
func (c EmailAll) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *EmailAll) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.Conv)
	fsm.Text(f, 2, &c.User)
}

// emailAll applies [EmailAll].
func (m *Machine) emailAll(c *EmailAll) (fsm.Result, error) {
	h, _, err := m.find([]byte(c.Conv))
	if err != nil || h == nil {
		return notFound, err
	}
	k, user, err := m.anyMark(h, c.User)
	if err != nil || k == nil || k.Role == chat.NoRole {
		return notFound, err
	}
	k.EmailAll = h.Kind == chat.Group
	m.markChanged(h, user, k)
	return fsm.Result{}, nil
}
