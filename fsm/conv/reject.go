package conv

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/ids"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// Reject records that the before-send webhook or a block in another Raft group rejected a message, an edit or a reaction. It contains
// neither the text nor the reason.
//
// The webhook may allow one attempt of a message and reject another, and the attempts may be on different nodes. The first one in the log
// decides: if the message exists, Reject returns its acknowledgment, and otherwise every later attempt is rejected.
type Reject struct {
	Conv     chat.ConvID
	Sender   chat.UserID
	Device   chat.DeviceID
	ClientID chat.ClientID
	Direct   chat.UserID // as in [Append]; the conversation is created, because the rejection is stored in it
}

// Tag implements [fsm.Command].
func (Reject) Tag() fsm.Tag { return fsm.TagReject }

// AppendBody implements [fsm.Command].
func (c Reject) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *Reject) Walk(f *fsm.Codec) {
	walkAction(f, &c.Conv, &c.Sender, &c.Device, &c.ClientID)
	fsm.Text(f, 5, &c.Direct)
}

var rejectedBeforeSend = fsm.Refuse(chat.Forbidden, "the before-send webhook rejected this message").WithReason(chat.ReasonRejectedByApp)

// reject applies [Reject].
func (m *Machine) reject(c *Reject) (fsm.Result, error) {
	if c.Direct != "" {
		if res, err := m.beginDirectToReject(c); err != nil || res.Refused() {
			return res, err
		}
	}
	a, res, err := m.start(c.Conv, c.Sender, c.Device, c.ClientID, func(e *rows.View) bool {
		return e.Type == chat.Message || e.Type == chat.Edit && !e.Alters() || e.Type == chat.React && m.tx.Level >= fsm.Level5
	})
	if a == nil {
		return res, err
	}
	if a.role == chat.NoRole {
		return a.keep(a.h.membersOnly())
	}
	return a.keep(rejectedBeforeSend)
}

// beginDirectToReject creates the direct conversation of a rejected message, unless it exists. Conversation lists do not show a direct
// conversation without messages.
func (m *Machine) beginDirectToReject(c *Reject) (res fsm.Result, err error) {
	if c.Conv != chat.DirectID(c.Sender, c.Direct) {
		return fsm.Refuse(chat.Invalid, "the conversation ID does not match the direct conversation between the sender and the recipient"), nil
	}
	if h, _, err := m.find([]byte(c.Conv)); err != nil || h != nil {
		return res, err
	}
	if res := ids.Check(&c.ClientID, m.tx.TimeMS); res.Refused() {
		return res, nil
	}
	_, res, err = m.beginDirect(c.Sender, c.Direct, c.Device)
	return res, err
}
