package fsmtest

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
)

func (m *Model) delete(ms int64, salt chat.Salt, c conv.Delete, got fsm.Result) fsm.Result {
	in, gone := m.Convs[c.Conv], m.Deleted[c.Conv]
	if gone != nil {
		if last := gone.Entries[len(gone.Entries)-1]; last.Sender == c.Actor && last.ClientID == c.ClientID {
			return gone.ack(last.Seq, true)
		}
	}
	if res, done := in.retried(m.level, ms, c.Actor, c.ClientID, got, func(*chat.Entry) bool { return true }); done {
		return res
	}
	s := in.acting(c.Actor)
	switch {
	case !s.member():
		return m.refuse(c, in.membersOnly())
	case c.Device == "" && m.saved(c.Conv, c.Actor):
	case in.Entries[0].Body.Kind == chat.Direct:
		return refuse(chat.Invalid)
	case s.Role < chat.Owner:
		return m.refuse(c, chat.Forbidden)
	}
	delete(m.Convs, c.Conv)
	m.Deleted[c.Conv], in.Trimmed = in, 0
	return in.add(ms, salt, altered(c, `{"deleted":true}`))
}
