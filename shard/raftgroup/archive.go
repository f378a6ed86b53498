package raftgroup

import (
	"errors"
	"math"
	"time"

	"github.com/hashicorp/raft"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// A backup that follows reads the logs, so it counts as one more member that lags, within the same bounds
// (docs/adr/0064). It is away when it has not been heard of for archiveAway, and is waited for no more after archiveGone.
const (
	archiveAway = 2 * time.Minute
	archiveGone = 26 * time.Hour
)

// Archive is how far a backup has read the logs.
type Archive struct {
	Indexes []uint64  `json:"indexes"` // of the last entry that it has, for each group from 1 on
	Heard   time.Time `json:"heard"`
}

// Gone reports whether logs are no longer kept for it.
func (a Archive) Gone() bool { return time.Since(a.Heard) > archiveGone }

// KeepLogsFor replaces the backups that logs are kept for. The caller does not change the list afterwards.
func (h *Host) KeepLogsFor(archives []Archive) { h.archives.Store(&archives) }

// archives visits the last entry that each backup has of this group, and whether that backup is following now.
func (g *group) archives(yield func(has uint64, follows bool) bool) {
	all := g.host.archives.Load()
	if all == nil || g.id == shard.Meta {
		return
	}
	for _, a := range *all {
		if int(g.id) <= len(a.Indexes) && !a.Gone() && !yield(a.Indexes[g.id-1], time.Since(a.Heard) < archiveAway) {
			return
		}
	}
}

// archived gives the last entry that all backups have.
func (g *group) archived() uint64 {
	all := uint64(math.MaxUint64)
	for has := range g.archives {
		all = min(all, has)
	}
	return all
}

// archiveFloor gives the first entry that a compaction should leave for backups. Only the leader keeps much, and only
// while its disk has room.
func (g *group) archiveFloor(leads bool) uint64 {
	first := uint64(math.MaxUint64)
	for has, follows := range g.archives {
		keep := g.host.cfg.LogBytesMax / 2
		if reserve := g.host.deps.Reserve; leads && follows && (reserve == nil || !reserve.Full()) {
			keep = chaseTimes * g.host.cfg.LogBytesMax
		}
		first = min(first, max(has, g.logs.size.newest(keep)))
	}
	return first
}

// Mark names an entry of a log.
type Mark struct{ Index, Term uint64 }

var errLogCut = chat.E("read log", chat.Expired, "the requested entries have been truncated from the Raft log", nil)

// ReadLog visits the batches that the local replica of g has applied behind an entry, until visit returns false. It
// may keep them. last is the entry up to which the log was read, and all says whether that is all that was applied.
// The code expired says that the log was cut.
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
	if applied <= after.Index {
		return after, true, nil
	}
	// Right after a snapshot was installed, the log may still have entries that lost. One that has the last entry of
	// the state agrees with it in all before.
	if e, err := read(applied); err != nil || e.Term != term {
		return after, false, errLogCut
	}
	if e, err := read(after.Index); err == nil && e.Term != after.Term {
		return after, false, chat.E("read log", chat.Conflict, "the backup contains Raft log entries that this cluster does not have, "+
			"so a data directory must have been rolled back: use a new backup destination", nil)
	}
	last = after
	for more := true; more && last.Index < applied; {
		e, err := read(last.Index + 1)
		if err != nil {
			return after, false, err
		}
		last = Mark{e.Index, e.Term}
		if raft.LogType(e.Type) == raft.LogCommand {
			more = visit(last, e.Data)
		}
	}
	return last, last.Index == applied, nil
}
