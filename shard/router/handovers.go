package router

import (
	"slices"

	"github.com/chatnode/chatnode/shard"
)

// handoversKept limits the length of a [handoverLog].
const handoversKept = 1024

// Handover records that slots have passed from one Raft group to another between two placement maps that this process has seen.
type Handover struct{ From, To shard.GroupID }

// handoverLog lists the latest handovers, oldest first. It is immutable.
type handoverLog struct {
	since   uint64 // the list is complete for all later epochs
	entries []datedHandover
}

type datedHandover struct {
	Handover
	epoch uint64 // of the first map that showed it
}

// with returns the log extended by the differences between two successive maps.
func (l handoverLog) with(old, m *shard.Map) *handoverLog {
	var added []datedHandover
	seen := make(map[Handover]bool)
	for s := range shard.Slot(shard.Slots) {
		if h := (datedHandover{Handover{old.GroupOf(s), m.GroupOf(s)}, m.Epoch}); h.From != h.To && !seen[h.Handover] {
			added, seen[h.Handover] = append(added, h), true
		}
	}
	l.entries = slices.Concat(l.entries, added)
	if n := len(l.entries) - handoversKept; n > 0 {
		l.since, l.entries = l.entries[n-1].epoch, l.entries[n:]
	}
	return &l
}

// Handovers returns the handovers between two maps that [Router.Map] has returned, given their epochs. The result `complete` is false if
// the router has forgotten some of them.
func (r *Router) Handovers(from, to uint64) (all []Handover, complete bool) {
	l := r.handovers.Load()
	for _, h := range slices.Backward(l.entries) {
		if h.epoch <= from {
			break
		}
		if h.epoch <= to {
			all = append(all, h.Handover)
		}
	}
	return all, from >= l.since
}
