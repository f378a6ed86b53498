package raftgroup

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"sort"
	"sync"

	"github.com/chatnode/chatnode/shard/store"
)

// historyKey is the stable value that holds the committed part of a replica's history. The state alone would not do: after a crash it
// can be an hour behind the log.
var historyKey = []byte("chatnode/history")

// senderKey is the stable value that holds the history of the leader that last sent a snapshot. It is stored before the snapshot is installed.
var senderKey = []byte("chatnode/sender")

const historyTermsMax = 32

// termStart identifies a term by its first log entry. Raft assumes that a term has one leader, but nodes that were rolled back forget
// their votes and can elect a second one.
type termStart struct {
	Term, Index uint64
	AppendedNS  int64 // the leader's timestamp; 0 if the term may have begun before Index
}

func (t termStart) contradicts(other termStart) bool {
	return t.Term == other.Term && t.AppendedNS != 0 && other.AppendedNS != 0 && t != other
}

// history summarizes a Raft log, including entries that have been truncated (ADR 0122).
type history struct {
	committed uint64      // the last index that is known to be committed
	terms     []termStart // the latest terms that have entries, oldest first
}

// termAt returns the term of an entry, or 0 if the entry is older than the listed terms.
func (h *history) termAt(index uint64) uint64 {
	for _, t := range slices.Backward(h.terms) {
		if t.Index <= index {
			return t.Term
		}
	}
	return 0
}

// startOf returns the timestamp of a term's first entry, or 0 if that is unknown.
func (h *history) startOf(term uint64) int64 {
	if i := slices.IndexFunc(h.terms, func(t termStart) bool { return t.Term == term }); i >= 0 {
		return h.terms[i].AppendedNS
	}
	return 0
}

// excludes reports whether a committed entry must belong to another history.
func (h *history) excludes(m Mark) bool {
	term, start := h.termAt(m.Index), h.startOf(m.Term)
	return m.Index <= h.committed && term != 0 && term != m.Term || start != 0 && m.TermNS != 0 && start != m.TermNS
}

// conflict describes why two replicas cannot belong to one correct Raft group. It returns "" if they can.
func (h *history) conflict(other *history) string {
	for _, t := range h.terms {
		if slices.ContainsFunc(other.terms, t.contradicts) {
			return fmt.Sprintf("two leaders were elected in term %d", t.Term)
		}
	}
	index := min(h.committed, other.committed)
	if a, b := h.termAt(index), other.termAt(index); a != 0 && b != 0 && a != b {
		return fmt.Sprintf("log entry %d was committed in both term %d and term %d", index, min(a, b), max(a, b))
	}
	return ""
}

// append records the next entry of the log.
func (h *history) append(e *store.LogEntry) {
	if n := len(h.terms); n == 0 || e.Term > h.terms[n-1].Term {
		h.terms = append(h.terms[max(0, n+1-historyTermsMax):], termStart{e.Term, e.Index, max(e.AppendedAtNS, 0)})
	}
}

// commit records a committed entry. It reports whether the terms before that entry are now unknown, because it came with a snapshot.
func (h *history) commit(index, term uint64) (skipped bool) {
	if index <= h.committed {
		return false
	}
	h.committed = index
	if skipped = h.termAt(index) != term; skipped {
		h.terms = []termStart{{Term: term, Index: index}}
	}
	return skipped
}

// inherit completes the beginning of the history from a leader's, and reports whether that added anything. Two logs that have entries of
// one term are equal up to the start of that term.
func (h *history) inherit(leader *history) bool {
	if len(h.terms) == 0 || h.terms[0].Index > h.committed || h.conflict(leader) != "" {
		return false
	}
	first := h.terms[0]
	i := slices.IndexFunc(leader.terms, func(t termStart) bool { return t.Term == first.Term && t.Index <= first.Index })
	if i < 0 || first.AppendedNS != 0 && leader.terms[i] != first {
		return false
	}
	all := slices.Concat(leader.terms[:i+1], h.terms[1:])
	h.terms = all[max(0, len(all)-historyTermsMax):]
	return h.terms[0] != first
}

// truncate forgets the uncommitted entries from an index on.
func (h *history) truncate(from uint64) {
	h.terms = slices.DeleteFunc(h.terms, func(t termStart) bool { return t.Index >= from && t.Index > h.committed })
}

// encode appends: committed u64 ‖ { term u64 ‖ index u64 ‖ appended i64 }.
func (h *history) encode(dst []byte) []byte {
	dst, _ = binary.Append(binary.BigEndian.AppendUint64(dst, h.committed), binary.BigEndian, h.terms) // the type has a fixed size
	return dst
}

func decodeHistory(b []byte) (h history, ok bool) {
	if len(b) < 8 {
		return h, false
	}
	h.committed = binary.BigEndian.Uint64(b)
	h.terms, ok = decodeList[termStart](b[8:], historyTermsMax)
	return h, ok
}

// decodeList decodes at most limit values of a fixed size.
func decodeList[T any](b []byte, limit int) ([]T, bool) {
	list := make([]T, min(len(b)/binary.Size(new(T)), limit))
	n, err := binary.Decode(b, binary.BigEndian, list)
	return list, err == nil && n == len(b)
}

// storedHistory reads a history from a stable value. It is empty if there is none.
func storedHistory(log store.GroupLog, key []byte) (history, error) {
	stored, err := log.Get(key)
	if errors.Is(err, store.ErrNotFound) {
		return history{}, nil
	}
	h, ok := decodeHistory(stored)
	if err == nil && !ok {
		return history{}, store.Corrupt("the summary of a Raft log has an invalid size", nil)
	}
	return h, err
}

// readHistory completes the stored history from the state, and from the log up to the index last.
func readHistory(log store.GroupLog, state *store.GroupState, last uint64) (history, error) {
	h, err := storedHistory(log, historyKey)
	if err != nil {
		return h, err
	}
	sender, err := storedHistory(log, senderKey)
	if err != nil {
		return h, err
	}
	applied, appliedTerm := state.Applied()
	var e store.LogEntry
	if first := log.FirstIndex(); last > 0 && first < applied {
		if err := log.Entry(first, &e); err != nil {
			return h, err
		}
		h.commit(first, e.Term)
	} else {
		h.commit(applied, appliedTerm)
	}
	for at := h.committed; at < last; at = e.Index {
		term := h.termAt(at)
		next := at + 1 + uint64(sort.Search(int(last-at), func(i int) bool {
			err = errors.Join(err, log.Entry(at+1+uint64(i), &e))
			return e.Term > term
		}))
		if next > last {
			break
		}
		if err = errors.Join(err, log.Entry(next, &e)); err != nil {
			break
		}
		h.append(&e)
	}
	h.commit(applied, appliedTerm)
	h.inherit(&sender)
	return h, err
}

// liveHistory is the history of a running replica.
type liveHistory struct {
	mu     sync.Mutex
	h      history
	leader history // the latest one that a leader has sent
}

// follow records a leader's history, and reports whether it had earlier terms for this one.
func (l *liveHistory) follow(leader history) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.leader = leader
	return l.h.inherit(&leader)
}

// saveSender stores the leader's history, from which a replica learns the terms within a snapshot even if it crashes after installing it.
func (l *liveHistory) saveSender(log store.GroupLog) error {
	l.mu.Lock()
	encoded := l.leader.encode(nil)
	l.mu.Unlock()
	return log.Set(senderKey, encoded)
}

func (l *liveHistory) get() history {
	l.mu.Lock()
	defer l.mu.Unlock()
	return history{l.h.committed, slices.Clone(l.h.terms)}
}

func (l *liveHistory) committed() uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.h.committed
}

func (l *liveHistory) append(entries []store.LogEntry) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for i := range entries {
		l.h.append(&entries[i])
	}
}

func (l *liveHistory) commit(index, term uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.h.commit(index, term) {
		l.h.inherit(&l.leader)
	}
}

func (l *liveHistory) truncate(from uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.h.truncate(from)
}
