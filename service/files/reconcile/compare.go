package reconcile

import (
	"context"
	"slices"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/sabotage"
	"github.com/chatnode/chatnode/service/files"
	"github.com/chatnode/chatnode/shard"
)

// round performs the pending reconciliation work for one Raft group.
func (rc *Reconciler) round(ctx context.Context, m *shard.Map, id shard.GroupID) error {
	if !rc.deps.Holds(id) {
		return rc.clear(m, id)
	}
	var events fileSet
	var resets int
	var all bool
	rc.with(id, func(g *group) {
		events, g.events, g.cleared = g.events, fileSet{}, false
		resets, all = g.resets, g.compared != g.resets+1 || g.assignment != assignmentOf(m, id) || mono.Since(g.at) >= compareInterval
	})
	if !all && len(events) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, catchUpTimeout)
	defer cancel()
	err := rc.deps.CatchUp(ctx, id)
	if err == nil {
		err = rc.follow(id, events, resets)
	}
	if err == nil && all {
		err = rc.compare(m, id, resets)
	}
	if err != nil {
		rc.with(id, func(g *group) {
			for key := range events {
				g.add(key)
			}
		})
	}
	return err
}

// read runs fn on a read-only view of the Raft group's state. It fails if the replica's rows were replaced after the replica was last
// confirmed to be up to date, because no file may be deleted on the basis of stale rows (invariant K1).
func (rc *Reconciler) read(id shard.GroupID, resets int, fn func(fsm.View) error) error {
	v, err := rc.deps.View(id)
	if err != nil {
		return err
	}
	defer v.Close() //nolint:errcheck // closing a read-only view cannot lose data
	err = fn(v)
	rc.with(id, func(g *group) {
		if err == nil && g.resets != resets {
			err = context.Canceled
		}
	})
	return err
}

// follow reconciles the individual files that the set `events` lists as changed.
func (rc *Reconciler) follow(id shard.GroupID, events fileSet, resets int) error {
	found, erased := map[rows.FileKey]*rows.File{}, map[rows.FileKey]bool{}
	err := rc.read(id, resets, func(v fsm.View) error {
		for key := range events {
			f, ok, err := rows.ReadFile(v, uint32(id), key)
			if ok {
				found[key] = &f
			} else if err == nil {
				erased[key], err = rows.FileErased(v, uint32(id), key)
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	keep, stale := map[files.Name]bool{}, map[uint16]bool{}
	for key := range events {
		f := found[key]
		if erased[key] || f != nil && f.Where != rows.OnNodes {
			stale[key.Slot()] = true
		}
		rc.settle(id, key, f, erased[key], keep)
	}
	for slot := range stale {
		_, err := rc.prune(id, slot, func(n files.Name) bool {
			_, concerned := events[n.FileKey]
			return keep[n] || !concerned
		})
		rc.report(err)
		if err == nil {
			continue
		}
		rc.with(id, func(g *group) { // the directory could not be listed, for example for lack of descriptors, so the next round retries
			for key := range events {
				if key.Slot() == slot {
					g.add(key)
				}
			}
		})
	}
	return nil
}

// settle obtains each copy that the attachment row f references, either from a local upload or by scheduling a fetch, and adds the copies
// to the set `keep`. It also removes uploads that are no longer needed. If the file has no row, f is nil.
func (rc *Reconciler) settle(id shard.GroupID, key rows.FileKey, f *rows.File, erased bool, keep map[files.Name]bool) {
	var copies []files.Copy
	if f != nil {
		copies = files.Wanted(f)
	}
	for _, preview := range [...]bool{false, true} {
		upload := files.Key{FileKey: key, Preview: preview}
		if i := slices.IndexFunc(copies, func(c files.Copy) bool { return c.Key == upload }); i >= 0 {
			keep[copies[i].Name()] = true
			rc.obtain(id, copies[i], f.TimeMS)
			continue
		}
		rc.with(id, func(g *group) { delete(g.missing, upload) })
		if erased || f != nil {
			rc.report(rc.dir.Drop(upload))
		} else {
			rc.report(rc.dir.DropIdle(upload, rc.deps.Clock.Expiry().Add(-files.UnsentTTL)))
		}
	}
}

// obtain makes sure that this node gets the file c. It renames a matching local upload to its final name, or schedules a fetch from another
// replica if there is no such upload.
func (rc *Reconciler) obtain(id shard.GroupID, c files.Copy, timeMS int64) {
	has, err := rc.dir.Adopt(c)
	rc.report(err)
	if !has {
		rc.want(id, c, timeMS, false)
		return
	}
	rc.report(rc.dir.Drop(c.Key))
	rc.with(id, func(g *group) {
		if w := g.missing[c.Key]; w != nil && (!w.damaged || w.Copy != c) {
			delete(g.missing, c.Key)
		}
	})
}

// prune deletes each stored copy of a slot unless the function `keep` returns true for that copy. It returns the remaining copies.
func (rc *Reconciler) prune(id shard.GroupID, slot uint16, keep func(files.Name) bool) (kept []files.Name, err error) {
	names, err := rc.dir.Stored(slot)
	for _, n := range names {
		if keep(n) || sabotage.FileStays() {
			kept = append(kept, n)
		} else if err := rc.dir.Remove(n); err != nil {
			rc.report(err)
			rc.with(id, func(g *group) { g.add(n.FileKey) }) // for the next round
		}
	}
	return kept, err
}

// pruneGroup deletes the stored files of a Raft group for which the function `keep` returns false. It skips slots that are being moved.
func (rc *Reconciler) pruneGroup(m *shard.Map, id shard.GroupID, keep func(files.Name) bool) (kept []files.Name, err error) {
	slots, err := rc.dir.Slots()
	for _, slot := range slots {
		if err == nil && settled(m, id, shard.Slot(slot)) {
			var names []files.Name
			names, err = rc.prune(id, slot, keep)
			kept = append(kept, names...)
		}
	}
	return kept, err
}

// compare reconciles all files of a Raft group with the directory.
func (rc *Reconciler) compare(m *shard.Map, id shard.GroupID, resets int) error {
	named := map[files.Name]wanted{}
	var h *fsm.SlotOwnership
	err := rc.read(id, resets, func(v fsm.View) (err error) {
		if h, err = fsm.ReadHolding(v, uint32(id)); err != nil {
			return err
		}
		return rows.ScanFiles(v, uint32(id), rows.FileKey{}, func(f rows.File) bool {
			for _, c := range files.Wanted(&f) {
				named[c.Name()] = wanted{Copy: c, timeMS: f.TimeMS}
			}
			return true
		})
	})
	if err != nil {
		return err
	}
	isNamed := func(n files.Name) bool { return named[n].Copy != files.Copy{} }
	stored, err := rc.pruneGroup(m, id, func(n files.Name) bool { return isNamed(n) || !h.Serves(shard.Slot(n.Slot())) }) // the map may be stale
	if err != nil {
		return err
	}
	rc.with(id, func(g *group) {
		for key, w := range g.missing {
			if !isNamed(w.Name()) {
				delete(g.missing, key)
			}
		}
	})
	for _, n := range stored {
		delete(named, n)
	}
	for _, w := range named {
		rc.obtain(id, w.Copy, w.timeMS)
	}
	for _, key := range rc.dir.Unsent() {
		if m.GroupOf(shard.Slot(key.Slot())) == id { // the file may have been sent and then deleted while this node was down
			rc.schedule(id, key.FileKey)
		}
	}
	rc.with(id, func(g *group) { g.compared, g.at, g.assignment = resets+1, mono.Now(), assignmentOf(m, id) })
	return nil
}

// clear deletes the files of a Raft group that has no replica on this node, including the files of slots that have moved to that group.
func (rc *Reconciler) clear(m *shard.Map, id shard.GroupID) (err error) {
	var done bool
	rc.with(id, func(g *group) {
		done = g.cleared && len(g.events) == 0 && g.assignment == assignmentOf(m, id)
		g.compared, g.events, g.missing = 0, fileSet{}, map[files.Key]*wanted{}
	})
	if !done {
		_, err = rc.pruneGroup(m, id, func(files.Name) bool { return false })
		rc.with(id, func(g *group) { g.cleared, g.assignment = err == nil, assignmentOf(m, id) })
	}
	return err
}
