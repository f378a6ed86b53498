package ids

import (
	"sort"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// forgottenEntriesMax limits the entries that [Memory.FindForgotten] compares. Replicated state depends on this value.
const forgottenEntriesMax = 1024

// FindForgotten looks for a client ID in the entries whose IDs are no longer indexed. A clock that is ahead removes IDs from the index too
// early, and once it is corrected, they are no longer rejected as too old. The result `certain` is false if the search reached its limit.
// The ID and the sender are copies, so that the command of every append does not escape to the heap.
func (m *Memory) FindForgotten(r fsm.Reader, id chat.ClientID, sender string, now int64) (seq chat.Seq, certain bool, err error) {
	if m.KeptSeq <= 1 || id.IsZero() {
		return 0, true, nil
	}
	last, sinceMS := m.KeptSeq-1, now-KeepMS
	ms, timed := id.TimeMS()
	if timed {
		sinceMS = ms - idAheadMS
		if last, err = m.lastUntil(r, last, ms+idOldMS); err != nil || last == 0 { // see [predates]
			return 0, true, err
		}
	}
	certain = true
	err = rows.ScanEntries(r, &m.Prefix, 1, last, true, func(e *rows.Stored) (bool, error) {
		if e.ClientID == id && string(e.Sender) == sender {
			seq = e.Seq
		}
		if seq != 0 || e.TimeMS < sinceMS {
			return false, nil
		}
		if timed && e.Form != rows.FormPlain {
			if cp, err := e.Checkpoint(); err != nil || cp.IDTimeMax < ms { // for a new ID, this is usually the first entry
				return false, err
			}
		}
		certain = last-e.Seq < forgottenEntriesMax
		return certain, nil
	})
	return seq, certain, err
}

// lastUntil returns the latest entry up to `last` whose timestamp is at most timeMS, or 0 if there is none.
func (m *Memory) lastUntil(r fsm.Reader, last chat.Seq, timeMS int64) (_ chat.Seq, err error) {
	later := func(i int) bool {
		var e rows.Stored
		if err == nil {
			e, err = rows.ReadEntry(r, &m.Prefix, chat.Seq(i+1))
		}
		return e.TimeMS > timeMS
	}
	if later(int(last) - 1) {
		last = chat.Seq(sort.Search(int(last), later))
	}
	return last, err
}

// predates reports whether an entry's client ID is too old for the entry's timestamp, which happens when that timestamp is in the future.
// Such an ID stays in the index, because [Memory.FindForgotten] would not find it.
func predates(e *rows.Stored) bool {
	ms, timed := e.ClientID.TimeMS()
	return timed && ms < e.TimeMS-idOldMS
}
