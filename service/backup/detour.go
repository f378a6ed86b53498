package backup

import (
	"context"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/service/backup/tail"
	"github.com/chatnode/chatnode/shard"
)

// This file finds the other chains of a Raft group than the one that a restore point has selected.

// Detour identifies the undamaged part of a chain. Restores store it in their journals.
type Detour struct {
	Snapshot string        // the directory of the chain's snapshot
	Last     uint64        // the log index at which the chain ends
	Omitted  string        `json:",omitempty"` // the damaged tables, separated by spaces
	Holes    shard.SlotSet `json:",omitzero"`  // the slots whose rows in the remaining tables are incomplete or outdated
}

// earlierPoints caches the restore points that begin at earlier full backups. Planning one reads the headers of all later increments.
type earlierPoints struct {
	mu     wake.Mutex // guards byBase; held while a point is planned
	byBase map[*Full]*Point
}

// from returns the restore point that reaches the same time from an earlier full backup, or nil if that backup has another history.
func (pt *Point) from(ctx context.Context, base *Full) (*Point, error) {
	if base == pt.Base {
		return pt, nil
	}
	cache := pt.earlier
	cache.mu.Lock()
	defer cache.mu.Unlock()
	if other, known := cache.byBase[base]; known {
		return other, nil
	}
	other, err := pt.repo.planFrom(ctx, pt.catalog, base, pt.at)
	if isCorruption(err) {
		other, err = nil, nil
	}
	if err != nil {
		return nil, err
	}
	if cache.byBase == nil {
		cache.byBase = map[*Full]*Point{}
	}
	cache.byBase[base] = other
	return other, nil
}

// bases returns the full backups from which the requested time can be restored, beginning with the restore point's own. It leaves out
// those of another history; see [Fork].
func (pt *Point) bases() (all []*Full) {
	forkedFrom := ""
	for _, f := range slices.Backward(pt.catalog.Fulls[:slices.Index(pt.catalog.Fulls, pt.Base)+1]) {
		tooLate := !pt.at.IsZero() && f.Time().After(pt.at)
		if !f.hasManifest() || tooLate {
			continue
		}
		if end := f.logEnd(); end.name != forkedFrom && !end.contradicts(pt.Base.logEnd()) {
			all, forkedFrom = append(all, f), f.ForkedFrom
		}
	}
	return all
}

// eachChain visits the chains of a Raft group, from the latest snapshot to the earliest, without the earlier full backups that `skip` rejects.
func (pt *Point) eachChain(ctx context.Context, g shard.GroupID, skip func(*Full) bool, visit func(*Full, chain) (more bool, _ error)) error {
	seen := map[string]bool{}
	for _, base := range pt.bases() {
		if base != pt.Base && skip(base) {
			continue
		}
		other, err := pt.from(ctx, base)
		if err != nil {
			return err
		}
		if other == nil || int(g) > len(other.groups) {
			continue
		}
		for c := &other.groups[g-1]; c != nil; c = c.replaced {
			if c.snapshot.Index == 0 || seen[c.stream.dir] {
				continue
			}
			seen[c.stream.dir] = true
			if more, err := visit(base, *c); err != nil || !more {
				return err
			}
		}
	}
	return nil
}

// Through returns a copy of the restore point in which Raft group g takes a detour.
func (pt *Point) Through(ctx context.Context, g shard.GroupID, d Detour) (*Point, error) {
	var found *chain
	isOther := func(f *Full) bool { return strings.HasPrefix(d.Snapshot, fullDir) && f.dir() != d.Snapshot }
	err := pt.eachChain(ctx, g, isOther, func(_ *Full, c chain) (bool, error) {
		if c.stream.dir == d.Snapshot {
			found = &c
		}
		return found == nil, nil
	})
	if err != nil {
		return nil, err
	}
	if found == nil || found.index < d.Last {
		return nil, pt.explainDamage(g, corruptf("%s or an incremental backup after it is no longer there", d.Snapshot))
	}
	if i := slices.IndexFunc(found.sections, func(s section) bool { return s.Last > d.Last }); i >= 0 {
		found.cutBefore(i)
	}
	found.broken, found.omitted = nil, map[string]bool{}
	for name := range strings.FieldsSeq(d.Omitted) {
		found.omitted[name] = true
	}
	other := *pt
	other.groups = slices.Clone(pt.groups)
	other.groups[g-1] = *found
	return &other, nil
}

// EachLater visits the readable log entries of a Raft group that follow an index, even across gaps. They must not be replayed, but show
// who is affected by a loss.
func (pt *Point) EachLater(ctx context.Context, g shard.GroupID, after uint64, visit func(tail.Entry)) error {
	c := &pt.groups[g-1]
	later := slices.DeleteFunc(slices.Concat(c.sections, c.stranded), func(s section) bool { return s.Last <= after })
	read := func(ctx context.Context, s section) (tail.Segment, error) { return pt.repo.readSegment(ctx, &s) }
	return inOrder(ctx, objectsInFlight, later, read, func(_ section, segment tail.Segment, err error) error {
		for _, e := range segment.Entries {
			if e.Index > after && (pt.at.IsZero() || e.TimeMS() <= pt.at.UnixMilli()) {
				visit(e)
			}
		}
		if isCorruption(err) {
			return nil
		}
		return err
	})
}
