// Package ids remembers the client ids of a conversation's entries, so that a retry is never appended twice. It looks in
// a window of the newest ids, then in Bloom filters, then in the rows. Only the rows decide: the others save reads.
package ids

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// The memory of client ids. An id is remembered for KeepMS of log time after
// its entry, at least; a UUIDv7 is refused once it is older than idOldMS. An id
// may be up to idAheadMS ahead when it is appended, so KeepMS is the sum: when
// it is forgotten it is refused already (V4). Ids of other versions carry no
// time: they are safe to repeat for idOldMS, as documented.
const (
	idOldMS   = int64(chat.ClientIDMemory / 1e6)
	idAheadMS = int64(chat.ClientIDFutureMax / 1e6)
	KeepMS    = idOldMS + idAheadMS
)

// Memory finds the client ids of one conversation.
type Memory struct {
	*rows.Tail
	window window
	filter *idFilter // nil while the window is enough
}

// Group is what the memories of one Raft group share: a budget for busy conversations, and buffers.
type Group struct {
	wide     int       // ids over the usual in all windows
	filtered []*Memory // those that have filters, up to filtersMax
	key, val []byte
}

// NewMemory takes over the recent ids of a tail, which the caller keeps up to date.
func NewMemory(t *rows.Tail) Memory {
	m := Memory{Tail: t, window: newWindow(t.SavedMax)}
	for _, r := range slices.Backward(t.Recent) {
		m.window.add(r)
	}
	t.Recent = nil
	return m
}

// Complete reads the recent ids if the tail came without them. It has to precede the Add of a checkpoint's entry.
func (m *Memory) Complete(r fsm.Reader) error {
	if !m.Partial {
		return nil
	}
	t, err := rows.LoadTail(r, &m.Prefix, m.ConvID, m.Seq)
	if err == nil {
		m.window, m.Partial = NewMemory(t).window, false
	}
	return err
}

// Add remembers the id of a new entry.
func (m *Memory) Add(r rows.RecentID) {
	if ms, ok := r.ID.TimeMS(); ok {
		m.IDTimeMax = max(m.IDTimeMax, ms)
	}
	m.window.add(r)
	if m.filter != nil {
		m.filter.add(&r.ID)
	}
}

// Checkpoint forgets old ids and writes the rows of those up to the entry seq.
func (g *Group) Checkpoint(w fsm.Writer, m *Memory, seq chat.Seq, timeMS int64) error {
	if err := m.forgetIDs(w, timeMS); err != nil {
		return err
	}
	err := g.saveIDs(w, m, seq, timeMS)
	m.Spans.End(seq, timeMS)
	return err
}

// Release returns the share of a memory that is dropped to the budget.
func (g *Group) Release(m *Memory) {
	g.wide -= m.window.most - windowUsual
	g.filtered = slices.DeleteFunc(g.filtered, func(other *Memory) bool { return other == m })
}

// Find finds the entry of an earlier command with this sender and client id; 0
// when there is none within the memory.
func (g *Group) Find(w fsm.Writer, m *Memory, id *chat.ClientID, sender []byte) (chat.Seq, error) {
	ms, timed := id.TimeMS()
	if timed && ms > m.IDTimeMax {
		return 0, nil // later than every id that was ever appended
	}
	if seq := m.window.find(id, sender); seq != 0 {
		if seq < m.KeptSeq {
			return 0, nil
		}
		return seq, nil
	}
	if m.window.isNew(id) || m.filter != nil && m.filter.isNew(id) {
		return 0, nil
	}
	if m.Partial {
		if err := m.Complete(w); err != nil {
			return 0, err
		}
		return g.Find(w, m, id, sender)
	}
	seq, err := g.savedID(w, m, id, sender)
	if err == nil && seq == 0 && timed {
		g.widen(m) // a read that a wider window saves the next time
	}
	return seq, err
}

// Check refuses a client id that is missing, too old to be safe, or ahead.
func Check(id *chat.ClientID, now int64) fsm.Result {
	if id.IsZero() {
		return fsm.Refuse(chat.Invalid, "a client ID is required")
	}
	ms, ok := id.TimeMS()
	if !ok {
		return fsm.Result{}
	}
	if ms < now-idOldMS {
		return fsm.Refuse(chat.Expired, "the client ID is more than 7 days old: check whether the message was delivered, and if not, resend it with a new client ID")
	}
	if ms > now+idAheadMS {
		return fsm.Refuse(chat.Invalid, "the timestamp in the client ID is in the future: check this device's clock")
	}
	return fsm.Result{}
}

// NoPredecessor refuses a message whose predecessor is not in the memory of ids. One
// that may be forgotten can neither be found nor sent first.
func NoPredecessor(after *chat.ClientID, now int64) fsm.Result {
	if ms, ok := after.TimeMS(); ok && ms < now-idOldMS {
		return fsm.Refuse(chat.PredecessorAbsent, "the client ID in the `after` field is more than 7 days old and can no longer be checked: resend without `after`")
	}
	return fsm.Refuse(chat.PredecessorAbsent, "")
}

// widen gives a conversation a wider window while the group has room, and filters where
// that is not enough.
func (g *Group) widen(m *Memory) {
	room := g.wide+m.window.most <= windowWideMax
	if room {
		g.wide += m.window.widen()
	}
	if m.filter == nil && (!room || m.window.most >= filterFromIDs) {
		g.addFilter(m)
	}
}

// addFilter gives a conversation filters, which another one loses that does not need them
// any more when there are enough.
func (g *Group) addFilter(m *Memory) {
	if len(g.filtered) == filtersMax {
		i := slices.IndexFunc(g.filtered, func(old *Memory) bool { return m.TimeMS-old.TimeMS >= filterIdleMS })
		if i < 0 {
			return
		}
		g.filtered[i].filter = nil
		g.filtered = slices.Delete(g.filtered, i, i+1)
	}
	m.filter = newIDFilter(m.IDTimeMax)
	g.filtered = append(g.filtered, m)
}
