package fsmtest

import (
	"fmt"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// Pins returns the pinned messages by replaying the conversation's entries.
func (c *Conversation) Pins() (list []chat.Seq) {
	for _, e := range c.Entries {
		var seq chat.Seq
		if e.Type == chat.Edit && e.Target == 1 {
			if n, _ := fmt.Sscanf(e.Body.Text, `{"pin":%d}`, &seq); n == 1 {
				list = append(list, seq)
				continue
			}
			_, _ = fmt.Sscanf(e.Body.Text, `{"unpin":%d}`, &seq)
		}
		if e.Type == chat.Redact {
			seq = e.Target
		}
		list = slices.DeleteFunc(list, func(s chat.Seq) bool { return s == seq })
	}
	return slices.DeleteFunc(list, func(s chat.Seq) bool { return s <= c.Trimmed })
}

func (m *Model) pin(ms int64, salt chat.Salt, c conv.Pin, got fsm.Result) fsm.Result {
	in := m.Convs[c.Conv]
	text := fmt.Sprintf(`{"pin":%d}`, c.Target)
	if c.Unpin {
		text = fmt.Sprintf(`{"unpin":%d}`, c.Target)
	}
	if res, done := in.retried(m.level, ms, c.Actor, c.ClientID, got, func(e *chat.Entry) bool {
		return e.Type != chat.Edit || e.Body.Text != text
	}); done {
		return res
	}
	s, pins := in.acting(c.Actor), in.Pins()
	there := slices.Contains(pins, c.Target)
	switch {
	case !s.member():
		return m.refuse(c, in.outsider(c.Actor))
	case in.Entries[0].Body.Kind != chat.Direct && s.Role < chat.Admin && !in.grants(in.Permissions().PinMessages, ms, c.Actor),
		in.blocked(c.Actor), in.archived():
		return m.refuse(c, chat.Forbidden)
	case there != c.Unpin, !c.Unpin && (in.message(c.Actor, c.Target) == nil || in.Entries[c.Target-1].Erased() || len(pins) == rows.PinsMax):
		return m.refuse(c, chat.Invalid)
	}
	return in.add(ms, salt, altered(c, text))
}

// pin generates a random pin or unpin command, usually for one of a few messages.
func (g *Generator) pin() fsm.Command {
	c := conv.Pin{
		Conv: g.group(), Actor: g.User(), Device: "phone", ClientID: g.id(), Target: chat.Seq(g.r.IntN(12) * (1 + g.r.IntN(3))), Unpin: g.r.IntN(3) == 0,
	}
	if g.r.IntN(3) == 0 {
		c.Conv = chat.DirectID(c.Actor, g.User())
	}
	g.sent = append(g.sent, c)
	return c
}
