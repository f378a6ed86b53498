package conv

import (
	"math"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

// MarkSeen records that a member has seen one message, without moving their read position; see [rows.SeenMessages].
type MarkSeen struct {
	Conv   chat.ConvID
	User   chat.UserID
	Target chat.Seq
}

// Tag implements [fsm.Command].
func (MarkSeen) Tag() fsm.Tag { return fsm.TagMarkSeen }

// AppendBody implements [fsm.Command].
func (c MarkSeen) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *MarkSeen) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.Conv)
	fsm.Text(f, 2, &c.User)
	fsm.Uint(f, 3, &c.Target, math.MaxUint64)
}

// markSeen applies [MarkSeen].
func (m *Machine) markSeen(c *MarkSeen) (fsm.Result, error) {
	f, res, err := m.findFollower(c.Conv, c.User)
	if f == nil {
		return res, err
	}
	msg, err := m.message(f.h, []byte(f.user), c.Target)
	if err != nil || msg == nil {
		return noMessage, err
	}
	if f.mark.Progress().Unseen(c.Target) {
		f.mark.Seen = f.mark.Seen.With(c.Target)
		f.changedPrivately()
	}
	return res, nil
}
