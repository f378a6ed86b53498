package fsmtest

import (
	"cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
)

func (m *Model) trim(ms int64, c conv.Trim) fsm.Result {
	in := cmp.Or(m.Convs[c.Conv], m.Deleted[c.Conv])
	switch {
	case in == nil:
		return refuse(chat.NotFound)
	case c.UpTo <= in.Trimmed:
		in.writtenBy(chat.Seq(len(in.Entries)), in.stamp(0), ms)
		return fsm.Result{}
	case int(c.UpTo) > len(in.Entries), c.UpTo > in.Trimmed+256:
		return refuse(chat.Invalid)
	}
	keep, written := in.Shown().RetentionMS, in.writtenBy(c.UpTo, in.Entries[c.UpTo-1].TimeMS, ms)
	if m.Deleted[c.Conv] == nil && (keep == 0 || written > ms-keep) {
		return refuse(chat.Invalid)
	}
	for ; in.Trimmed < c.UpTo; in.Trimmed++ {
		e := &in.Entries[in.Trimmed]
		all := m.Deleted[c.Conv] != nil && int(e.Seq) < len(in.Entries)
		if !e.Erased() && (all || e.Type == chat.Message || e.Type == chat.Edit && e.Target != 1) {
			in.erase(e.Seq)
		}
	}
	return fsm.Result{}
}
