package raftgroup

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// OfflineState describes the progress of a stopped replica, including uncommitted log entries.
type OfflineState struct {
	Index, Term uint64         // of the last readable log entry
	Time        time.Time      // when the leader appended that entry; zero if the log does not have it
	Voters      []shard.NodeID // according to the replica's latest Raft configuration
	TailBytes   uint64         // size of the log entries that have not been applied to the state
	Damage      error          // set if the log is corrupt, in which case the replica may have had more entries

	LastCommand uint64 // no later entry holds commands
	Diverged    string // see [Divergence]
	history     history
}

// PortableState is an [OfflineState] that can be sent to another process as JSON. It omits the field Damage.
type PortableState struct {
	OfflineState
	Committed uint64
	Terms     []termStart
}

// Portable converts the state for another process.
func (r *OfflineState) Portable() PortableState {
	p := PortableState{*r, r.history.committed, r.history.terms}
	p.Damage = nil
	return p
}

// Offline is the inverse of [OfflineState.Portable].
func (p *PortableState) Offline() OfflineState {
	r := p.OfflineState
	r.history = history{p.Committed, p.Terms}
	return r
}

// Conflict describes why two replicas cannot belong to one correct Raft group. It returns "" if they can.
func (r *OfflineState) Conflict(other *OfflineState) string {
	return r.history.conflict(&other.history)
}

// Shared returns the last index up to which two logs have the same entries. A log that ends before the known part of the other is
// assumed to be a prefix of it.
func (r *OfflineState) Shared(other *OfflineState) (index uint64, assumed bool) {
	own, others := r.history.terms, other.history.terms
	for i, t := range slices.Backward(own) {
		if j := slices.IndexFunc(others, func(o termStart) bool { return o.Term == t.Term && !o.contradicts(t) }); j >= 0 {
			return min(r.endOfTerm(i), other.endOfTerm(j)), false
		}
	}
	if shorter := min(r.Index, other.Index); r.history.termAt(shorter) == 0 || other.history.termAt(shorter) == 0 {
		return shorter, true
	}
	return 0, false
}

// endOfTerm returns the last index of the term at a position in the history.
func (r *OfflineState) endOfTerm(position int) uint64 {
	if later := r.history.terms[position+1:]; len(later) > 0 {
		return min(r.Index, later[0].Index-1)
	}
	return r.Index
}

// Compare orders replicas by term and then by index, as a Raft election does. Unless a node was rolled back, the greatest
// of a majority has every committed entry.
func (r *OfflineState) Compare(other *OfflineState) int {
	return cmp.Or(cmp.Compare(r.Term, other.Term), cmp.Compare(r.Index, other.Index))
}

// Examine reads the log of a stopped replica up to its end or its first corrupt entry. It modifies nothing.
func Examine(log store.GroupLog, state *store.GroupState, promise store.Watermark) (r OfflineState, err error) {
	r.Damage = CheckLog(log, state, promise)
	r.Index, r.Term = state.Applied()
	members, _ := state.Configuration()
	last, _ := usable(log, state) // 0 after an error, which is in Damage
	var e store.LogEntry
	for r.Index < last && log.Entry(r.Index+1, &e) == nil {
		r.Index, r.Term, r.TailBytes = e.Index, e.Term, r.TailBytes+uint64(len(e.Data))
		if raft.LogType(e.Type) == raft.LogConfiguration {
			members = e.Data
		}
	}
	if log.Entry(r.Index, &e) == nil && e.Term == r.Term && e.AppendedAtNS > 0 {
		r.Time = time.Unix(0, e.AppendedAtNS).UTC()
	}
	for r.LastCommand = r.Index; log.Entry(r.LastCommand, &e) == nil && raft.LogType(e.Type) != raft.LogCommand; {
		r.LastCommand--
	}
	r.Diverged = Divergence(log)
	if r.history, err = readHistory(log, state, min(last, r.Index)); err != nil {
		r.history, r.Damage = history{}, cmp.Or(r.Damage, err)
	}
	if members == nil {
		return r, nil
	}
	c, err := decodeConfiguration(members)
	for _, s := range c.Servers {
		if s.Suffrage == raft.Voter {
			r.Voters = append(r.Voters, shard.NodeID(s.ID))
		}
	}
	return r, err
}

// EachEntry calls fn for each log entry whose index is greater than `after` and at most `last`. The batch passed to fn
// is nil for an entry that holds no commands.
func EachEntry(log store.GroupLog, after, last uint64, fn func(index, term uint64, batch []byte) error) error {
	var e store.LogEntry
	for i := after + 1; i <= last; i++ {
		if err := log.Entry(i, &e); err != nil {
			return fmt.Errorf("read Raft log entry %d: %w", i, err)
		}
		var batch []byte
		if raft.LogType(e.Type) == raft.LogCommand {
			batch = e.Data
		}
		if err := fn(e.Index, e.Term, batch); err != nil {
			return err
		}
	}
	return nil
}
