package raftgroup

import (
	"context"
	"errors"
	"math"
	"time"

	"github.com/hashicorp/raft"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// A continuous backup reads the Raft logs, so nodes keep log entries for the backup as they do for a lagging replica,
// within the same limits (ADR 0064). A backup counts as offline if it has not reported its progress for the duration
// archiveAway. After the duration archiveGone, log entries are no longer kept for that backup.
const (
	archiveAway = 2 * time.Minute
	archiveGone = 26 * time.Hour
)

// Archive is the progress of a continuous backup through the Raft logs.
type Archive struct {
	Indexes []uint64  `json:"indexes"` // the last log index that the backup has, for each group starting with group 1
	Heard   time.Time `json:"heard"`
}

// Gone reports whether the backup has been offline so long that logs are no longer kept for it.
func (a Archive) Gone(expiry time.Time) bool { return expiry.Sub(a.Heard) > archiveGone }

// KeepLogsFor sets the backups for which Raft logs are kept. The caller must not modify the slice afterward.
func (h *Host) KeepLogsFor(archives []Archive) { h.archives.Store(&archives) }

// archives yields, for each backup, the last log index of this Raft group that the backup has stored, and whether the
// backup is online.
func (g *group) archives(yield func(has uint64, follows bool) bool) {
	all := g.host.archives.Load()
	if all == nil || g.id == shard.Meta {
		return
	}
	clock := g.host.deps.Clock
	for _, a := range *all {
		var has uint64 // the backup lists a new group only after it has copied the group's snapshot
		if int(g.id) <= len(a.Indexes) {
			has = a.Indexes[g.id-1]
		}
		if !a.Gone(clock.Expiry()) && !yield(has, clock.Since(a.Heard).Abs() < archiveAway) {
			return
		}
	}
}

// archiveFloor returns the first log entry that truncation should keep for backups. The minimum is higher on the leader,
// as long as it has free disk space.
func (g *group) archiveFloor(leads bool) uint64 {
	first := uint64(math.MaxUint64)
	for has, follows := range g.archives {
		keep := g.host.cfg.LogBytesMax / 2
		if reserve := g.host.deps.Reserve; leads && follows && (reserve == nil || !reserve.Full()) {
			keep = chaseTimes * g.host.cfg.LogBytesMax
		}
		first = min(first, g.backlogFloor(has, keep))
	}
	return first
}

// Mark identifies a Raft log entry by its index and term.
type Mark struct {
	Index, Term uint64
	TermNS      int64 // the timestamp of the term's first entry, which tells two leaders of one term apart; 0 if unknown
}

var (
	errLogCut = chat.E("read log", chat.Expired, "the requested entries have been truncated from the Raft log", nil)

	// ErrForked rejects the position of a backup that belongs to another history.
	ErrForked = chat.E("read log", chat.Conflict, "the backup contains Raft log entries that this cluster does not have, "+
		"so a data directory must have been rolled back or cloned: use a new backup destination, or take a full backup if this cluster is the real one", nil)
)

// EndsBefore reports whether this node leads g, and its log ends before an index. No replica of this history has applied that index then.
// Comparing applied indexes would not prove that, because a snapshot advances a replica's index past entries without commands.
func (h *Host) EndsBefore(ctx context.Context, g shard.GroupID, index uint64) bool {
	gr := h.group(g)
	if gr == nil || h.ReadIndex(ctx, g) != nil {
		return false
	}
	r := gr.raft.Load()
	return r != nil && r.LastIndex() < index
}

// ReadLog calls the function `visit` for each batch that the local replica of g has applied after the given entry. It
// stops when `visit` returns false. The function `visit` may retain the batch. The result `last` is the last entry that
// was read, and the result `all` reports whether that entry is the last applied one. An error with the code `expired`
// means that the requested entries have been truncated, and `conflict` that the given entry belongs to another history. If `visit` is nil,
// ReadLog only checks that entry and completes its mark.
func (h *Host) ReadLog(g shard.GroupID, after Mark, visit func(at Mark, batch []byte) bool) (last Mark, all bool, err error) {
	gr := h.group(g)
	if gr == nil {
		return after, false, errNoGroup
	}
	read := func(index uint64) (e store.LogEntry, err error) {
		if err = gr.logs.log.Entry(index, &e); errors.Is(err, store.ErrNotFound) {
			err = errLogCut
		}
		return e, err
	}
	applied, term := gr.machine.state.Applied()
	known := gr.logs.history.get()
	if known.excludes(after) {
		return after, false, ErrForked
	}
	after.TermNS = known.startOf(after.Term)
	if all = applied <= after.Index; all || visit == nil {
		return after, all, nil
	}
	// Right after a snapshot was installed, the log may still contain entries that were never committed. If the log
	// contains the last entry that was applied to the state, then all earlier log entries match the state too.
	if e, err := read(applied); err != nil || e.Term != term {
		return after, false, errLogCut
	}
	if e, err := read(after.Index); err == nil && e.Term != after.Term {
		return after, false, ErrForked
	}
	last = after
	for more := true; more && last.Index < applied; {
		e, err := read(last.Index + 1)
		if err != nil {
			return after, false, err
		}
		last = Mark{e.Index, e.Term, known.startOf(e.Term)}
		if raft.LogType(e.Type) == raft.LogCommand {
			more = visit(last, e.Data)
		}
	}
	return last, last.Index == applied, nil
}
