package conv

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/ids"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// load reads a conversation's state from its rows. After a restart, nearly every message causes a load, so loading must be
// fast. The function therefore uses the copy of the state in [rows.Summary] where possible. The original rows are stored among
// the messages and are slower to read.
func (m *Machine) load(conv []byte) (h *hot, taken bool, err error) {
	p := rows.PrefixOf(m.tx.Group, conv)
	head, listed, err := m.storedHead(&p)
	var summary rows.Summary
	if listed && m.tx.Level >= fsm.Level3 {
		summary, err = rows.ReadSummary(m.tx.W, &p)
	}
	if err != nil {
		return nil, false, err
	}
	row, ok, taken, err := summary.ReadConv(m.tx.W, &p, conv, &head)
	if err != nil || !ok {
		return nil, taken, err
	}
	t, err := summary.LoadTail(m.tx.W, &p, row.ID, &head)
	if err != nil {
		return nil, false, err
	}
	h = &hot{Conv: row, Tail: *t, cardIndex: head.CardIndex, annotated: head.Annotated, called: head.Called, awake: head.Awake, inCall: head.InCall}
	h.ids = ids.NewMemory(&h.Tail)
	if m.hasFeeds() && !listed {
		err = m.adopt(h)
	}
	return h, false, err
}

// unabridge reads the fields that an abridged copy of the conversation's main row lacks.
func (m *Machine) unabridge(h *hot) error {
	if !h.Abridged {
		return nil
	}
	row, err := rows.ConvAt(m.tx.W, &h.Prefix)
	if err == nil {
		h.Topic, h.Avatar, h.Data, h.Abridged = row.Topic, row.Avatar, row.Data, false
	}
	return err
}

// roleByMark is like [hot.role], but takes the role from the user's read state. For callers that need the read state
// anyway, this avoids reading the member row.
func (m *Machine) roleByMark(h *hot, user []byte) (cachedRole, error) {
	if k, ok := h.knownRole(user); ok {
		return k, nil
	}
	if m.tx.Level < fsm.Level3 {
		return h.role(m.tx.W, user)
	}
	mark, _, err := m.findMark(h.ID, user)
	if err != nil || mark.Role == chat.NoRole {
		return cachedRole{}, err
	}
	k := h.setRole(chat.UserID(user), mark.Role)
	h.roles[h.place(user)].mark = mark
	return k, nil
}

// summaryPauseMS is how long a conversation must have been idle for its next entry to rewrite the [rows.Summary] row, which
// speeds up loading the conversation. Conversations with shorter pauses skip that write, because there are few of them and they
// stay in the cache. The stored state depends on this value, so the value must be the same on all replicas.
const summaryPauseMS = 1000

// renewsSummary reports whether the conversation's [rows.Summary], a row that speeds up loading the conversation, is rewritten
// after the entry seq, which came pauseMS milliseconds after the previous entry. The row is always rewritten for the first few
// entries, because many conversations consist of one quick exchange. For the conversation's first entry, setConv writes the
// summary row instead.
func renewsSummary(seq chat.Seq, pauseMS int64) bool {
	return seq > 1 && (seq < rows.CheckpointEvery || pauseMS >= summaryPauseMS)
}

func (m *Machine) writeSummary(h *hot) error {
	if m.tx.Level < fsm.Level3 {
		return nil
	}
	s := rows.Summarize(&h.Conv, &h.Tail, m.tx.Level >= fsm.Level6)
	m.key = h.Prefix.SummaryKey(m.key[:0])
	return m.put(m.key, &s)
}
