package conv

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/ids"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// Entry timestamps never decrease, so after a wrong clock they repeat the same future time until the real time catches up. From feature
// level 5, the rules of such a conversation follow the time of the Raft log instead. See ADR 0114.

// ahead reports whether the conversation's timestamps are in the future.
func (m *Machine) ahead(h *hot) bool { return m.tx.Future(h.TimeMS) }

// stamp returns the timestamp of the conversation's next entry.
func (m *Machine) stamp(h *hot) int64 { return max(m.tx.TimeMS, h.TimeMS) }

// now returns the time by which the conversation's rules are decided.
func (m *Machine) now(h *hot) int64 { return max(m.tx.TimeMS, m.reached(h)) }

// reached returns the time of the latest entry, or the present if that entry is in the future.
func (m *Machine) reached(h *hot) int64 { return m.tx.Past(h.TimeMS) }

// noteWritten records that all of the conversation's entries exist by now.
func (m *Machine) noteWritten(h *hot) error {
	return m.put(rows.WrittenKey(&h.Prefix, h.Seq, m.tx.TimeMS), new(rows.Number(m.tx.TimeMS)))
}

// writtenBy is like [rows.WrittenBy], but entries of unknown age begin to age now, even if the command is then rejected.
func (m *Machine) writtenBy(h *hot, seq chat.Seq, stampMS int64) (int64, error) {
	if !m.tx.Future(stampMS) {
		return stampMS, nil
	}
	timeMS, err := rows.WrittenBy(m.tx.W, &h.Prefix, seq, stampMS, m.tx.TimeMS)
	if err != nil || !m.tx.Future(timeMS) {
		return timeMS, err
	}
	if timeMS, err = rows.WrittenBy(m.tx.W, &h.Prefix, h.Seq, stampMS, m.tx.TimeMS); err != nil || !m.tx.Future(timeMS) {
		return timeMS, err
	}
	return m.tx.TimeMS, m.noteWritten(h)
}

// checkID applies [ids.Check]. If the conversation is ahead, either clock may be the right one, so any time between them is accepted.
func (m *Machine) checkID(h *hot, id *chat.ClientID) fsm.Result {
	if !m.ahead(h) {
		return ids.Check(id, m.stamp(h))
	}
	ms, _ := id.TimeMS()
	return ids.Check(id, min(max(ms, m.tx.TimeMS), h.TimeMS))
}

// checkForgotten rejects a client ID that may belong to an entry which [ids.Memory.FindForgotten] gave up looking for.
func (m *Machine) checkForgotten(h *hot, id *chat.ClientID, sender []byte) (res fsm.Result, err error) {
	ms, timed := id.TimeMS()
	if !timed {
		return res, nil
	}
	if _, certain, err := h.ids.FindForgotten(m.tx.W, *id, string(sender), m.tx.TimeMS); err != nil || certain {
		return res, err
	}
	writtenMS, err := m.writtenBy(h, h.KeptSeq, h.TimeMS)
	if ms <= writtenMS+chat.ClientIDFutureMax.Milliseconds() {
		res = fsm.Refuse(chat.Expired,
			"the client ID cannot be checked because the server's clock was wrong: check whether the message was delivered, and if not, resend it with a new client ID")
	}
	return res, err
}
