package backup

import (
	"context"
	"maps"
	"slices"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
)

// A new snapshot replaces all that the place has of its group, and lacks the slots that the group has given away. So it is held
// back from the increments until the groups that have got them are saved up to a later moment (B8). Meanwhile a restore takes the
// group as it was before.

// held is a snapshot that is in the place, and in no increment yet.
type held struct {
	section
	shown shard.SlotSet
}

// holdBack keeps the snapshot of a group that has taken part in moves. m is a map from after it was taken.
func (r *round) holdBack(s section, h *fsm.SlotOwnership, m *shard.Map) {
	all := h.Shown()
	for _, earlier := range r.held {
		all = all.Union(earlier.shown)
	}
	maps.DeleteFunc(r.held, func(g shard.GroupID, _ held) bool { // it has got a slot since, which this one may have given
		lacks := m.SlotsOf(g).Minus(all).Len() > 0
		if lacks {
			r.retaken++
		}
		return lacks
	})
	r.held[s.Group] = held{s, h.Shown()}
}

// release puts the held snapshots into the increment, if all other groups were asked after them and are up to date.
func (r *round) release(ctx context.Context) error {
	if r.retaken >= copyRoundsMax*len(r.Groups) {
		r.retaken, r.behind, r.failed = 0, false, errSlotsTooFast
		return nil
	}
	waits := func(s section) bool {
		_, isHeld := r.held[s.Group]
		return !isHeld && !s.Current
	}
	if len(r.held) == 0 || r.copied || slices.ContainsFunc(r.Groups, waits) {
		return nil
	}
	r.behind = true // their logs follow
	for g, one := range r.held {
		left, err := r.objects.list(ctx, one.Snapshot.dir())
		if err != nil {
			return err
		}
		if len(left) < len(one.Snapshot.Parts)+len(one.Snapshot.Names) { // it has waited so long that it was pruned
			delete(r.held, g)
			return nil
		}
	}
	for g, one := range r.held {
		r.Groups[g-1] = one.section
	}
	r.news, r.released = true, true
	return nil
}
