package backup

import (
	"context"
	"maps"
	"slices"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
)

// A new snapshot supersedes everything that the repository has for its Raft group, but it does not contain the slots that have moved to
// other groups. No incremental backup therefore references the snapshot until the groups that received those slots are backed up to a later
// time than the snapshot (invariant B8). While the snapshot is held back in this way, a restore uses the group's earlier state.

// held is a snapshot that is stored in the repository but not yet referenced by an incremental backup.
type held struct {
	section
	shown shard.SlotSet
}

// holdBack keeps a new snapshot out of the incremental backups for now, if its Raft group has taken part in slot moves. The snapshot lacks
// the slots that moved away, so their new groups must be backed up first. The placement map m must be newer than the snapshot.
func (r *round) holdBack(s section, h *fsm.SlotOwnership, m *shard.Map) {
	all := h.Shown()
	for _, earlier := range r.held {
		all = all.Union(earlier.shown)
	}
	maps.DeleteFunc(r.held, func(g shard.GroupID, _ held) bool { // drop a snapshot if its group has since received a slot that is in no held-back snapshot
		lacks := m.SlotsOf(g).Minus(all).Len() > 0
		if lacks {
			r.retaken++
		}
		return lacks
	})
	r.held[s.Group] = held{s, h.Shown()}
}

// release adds to the incremental backup the snapshots that were postponed because of slot moves. It does so only if all other Raft groups
// are up to date and were read after the snapshots were taken.
func (r *round) release(ctx context.Context) error {
	if r.retaken >= copyRoundsMax*len(r.Groups) {
		r.retaken, r.behind, r.failed = 0, false, errSlotsTooFast
		return nil
	}
	waits := func(s section) bool {
		_, isHeld := r.held[s.Group]
		return !isHeld && (!s.Current || s.Gap > 0)
	}
	if len(r.held) == 0 || r.copied || slices.ContainsFunc(r.Groups, waits) {
		return nil
	}
	r.behind = true // another round must fetch the logs that follow the snapshots
	for g, one := range r.held {
		left, err := r.objects.list(ctx, one.Snapshot.dir())
		if err != nil {
			return err
		}
		if len(left) < len(one.Snapshot.Parts)+len(one.Snapshot.Names) { // the snapshot was held back for so long that pruning removed it
			delete(r.held, g)
			return nil
		}
	}
	for g, one := range r.held {
		r.Groups[g-1] = one.section
	}
	r.changed, r.released = true, true
	return nil
}
