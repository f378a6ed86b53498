// Package ids deduplicates requests by client ID, so that a retry is never appended to a conversation twice. A lookup
// checks an in-memory window of the most recent IDs, then Bloom filters, and then the stored rows. The rows are
// authoritative, and the window and the filters only avoid reads.
package ids

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// The deduplication window. A client ID is remembered for at least KeepMS after its entry, measured by the timestamps in the
// Raft log. A UUIDv7 is rejected once it is older than idOldMS, and may be up to idAheadMS in the future when it is appended.
// KeepMS is the sum of idOldMS and idAheadMS, so by the time an ID is forgotten, it is old enough to be rejected (invariant V4:
// a retry is never appended twice). Other UUID versions have no timestamp, and are documented as safe to retry for idOldMS.
const (
	idOldMS   = int64(chat.ClientIDMemory / 1e6)
	idAheadMS = int64(chat.ClientIDFutureMax / 1e6)
	KeepMS    = idOldMS + idAheadMS
)

// Memory is the in-memory index of one conversation's client IDs.
type Memory struct {
	*rows.Tail
	window window
	filter *idFilter // nil as long as the window is sufficient
}

// Group holds what all [Memory] values of a Raft group share: a memory budget for busy conversations, and scratch
// buffers.
type Group struct {
	wide     int       // total capacity of all windows beyond their usual size
	filtered []*Memory // the conversations that have Bloom filters, at most filtersMax
	key, val []byte
}

// NewMemory returns a Memory that takes over the recent client IDs of t. The caller must continue to update t as entries are
// appended.
func NewMemory(t *rows.Tail) Memory {
	m := Memory{Tail: t, window: newWindow(t.SavedMax)}
	for _, r := range slices.Backward(t.Recent) {
		m.window.add(r)
	}
	t.Recent = nil
	return m
}

// Complete reads the recent client IDs from the stored entries if the [rows.Tail] was loaded without those IDs. Call Complete
// before you call Add for an entry that has a checkpoint.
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

// Add records the client ID of a new entry.
func (m *Memory) Add(r rows.RecentID) {
	if ms, ok := r.ID.TimeMS(); ok {
		m.IDTimeMax = max(m.IDTimeMax, ms)
	}
	m.window.add(r)
	if m.filter != nil {
		m.filter.add(&r.ID)
	}
}

// Checkpoint deletes expired client IDs and writes the client IDs of the entries up to seq from memory to the store, where they
// are used to detect retries.
func (g *Group) Checkpoint(tx *fsm.Tx, m *Memory, seq chat.Seq, timeMS int64) error {
	if err := m.forgetIDs(tx, timeMS); err != nil {
		return err
	}
	err := g.saveIDs(tx.W, m, seq, timeMS)
	m.Spans.End(seq, timeMS)
	return err
}

// Release returns the resources of a Memory to the Raft group's memory budget. It is called when the conversation is evicted
// from the cache.
func (g *Group) Release(m *Memory) {
	g.wide -= m.window.most - windowUsual
	g.filtered = slices.DeleteFunc(g.filtered, func(other *Memory) bool { return other == m })
}

// Find returns the sequence number of the entry with the given sender and client ID, or 0 if there is none within the
// deduplication window.
func (g *Group) Find(w fsm.Writer, m *Memory, id *chat.ClientID, sender []byte) (chat.Seq, error) {
	ms, timed := id.TimeMS()
	if timed && ms > m.IDTimeMax {
		return 0, nil // the ID is newer than every ID appended so far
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
		g.widen(m) // a larger window would have avoided this read
	}
	return seq, err
}

// Check rejects a client ID that is missing, too old to be deduplicated, or too far in the future.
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
		return fsm.Refuse(chat.Invalid, "the timestamp in the client ID is in the future: check this device's clock").WithReason(chat.ReasonClockAhead)
	}
	return fsm.Result{}
}

// NoPredecessor returns the rejection for a message whose predecessor, specified by the client ID in the `after` field, was not
// found. If that ID is too old, the error says so, because the predecessor can then neither be found nor be sent again.
func NoPredecessor(after *chat.ClientID, now int64) fsm.Result {
	if ms, ok := after.TimeMS(); ok && ms < now-idOldMS {
		return fsm.Refuse(chat.PredecessorAbsent, "the client ID in the `after` field is more than 7 days old and can no longer be checked: resend without `after`")
	}
	return fsm.Refuse(chat.PredecessorAbsent, "")
}

// widen enlarges a conversation's in-memory window of recent client IDs if the Raft group's memory budget allows. It adds Bloom
// filters if the window alone cannot cover enough IDs.
func (g *Group) widen(m *Memory) {
	room := g.wide+m.window.most <= windowWideMax
	if room {
		g.wide += m.window.widen()
	}
	if m.filter == nil && (!room || m.window.most >= filterFromIDs) {
		g.addFilter(m)
	}
}

// addFilter gives a conversation Bloom filters over its recent client IDs. If the Raft group already has the maximum number of
// filters, addFilter takes the filters from an idle conversation, or does nothing if no conversation is idle.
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
