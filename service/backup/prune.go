package backup

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/chatnode/chatnode/chat"
)

// Pruned counts what [Repository.Prune] removed.
type Pruned struct {
	Backups    int   `json:"backups"`
	Increments int   `json:"increments"`
	Files      int64 `json:"files"` // previews included
	Tables     int64 `json:"tables"`
	Bytes      int64 `json:"bytes"` // total size of everything removed
}

// pruner is one run of [Repository.Prune].
type pruner struct {
	*Repository
	*Catalog   // the backups that are kept
	out        Pruned
	referenced map[string]bool // tables and snapshot directories that are still referenced
	files      prunedFiles

	destinationNow time.Time            // the time of the destination's clock when the run began
	snapshotTimes  map[string]time.Time // modification times of the snapshots' objects; nil until they have been listed

	// damage is the first reason why the references of a kept backup are unknown. Whatever that backup might reference must stay, because
	// it may yet be repaired.
	damage error
}

// Prune removes the backups that are not needed to restore any time within the retention period `keep`. If `keep` is 0, it keeps all
// backups. It then removes the attachments, tables and snapshots that no backup references. None are removed while a backup is in
// progress, in which case the error has the code `busy`, or while a damaged backup might reference them.
func (p *Repository) Prune(ctx context.Context, keep time.Duration) (Pruned, error) {
	if err := p.Prunable(); err != nil {
		return Pruned{}, err
	}
	l, err := p.requireConfig(ctx, opPrune)
	if err != nil {
		return Pruned{}, err
	}
	r := &pruner{Repository: p, referenced: map[string]bool{}, files: p.temp.newPrunedFiles()}
	defer r.files.close()
	err = r.run(ctx, l, keep)
	if isCorruption(err) {
		err = chat.Plain(opPrune, chat.Corrupt, fmt.Sprintf("not everything was pruned, because %v; what that backup might reference is kept "+
			"until it has left the --keep period: run chatnode backup verify for details", err), err)
	}
	return r.out, p.explain(opPrune, err)
}

// Prunable returns an error if the repository does not support removing objects.
func (p *Repository) Prunable() error {
	if _, is := p.objects.(*tarFile); is {
		return errOnlyFull(p.String())
	}
	return nil
}

func (r *pruner) run(ctx context.Context, l repoConfig, keep time.Duration) error {
	r.destinationNow = r.destinationTime(ctx) // before the listings, so that no object seems older than it is
	err := r.listFiles(ctx)                   // list these first: later files may belong to a backup that is not visible yet
	if err != nil {
		return err
	}
	var tables []object
	if l.allowsTables() {
		if tables, err = r.objects.list(ctx, tablesDir); err != nil {
			return err
		}
	}
	if r.Catalog, err = r.catalog(ctx, l); err != nil {
		return err
	}
	if r.destinationNow.IsZero() { // a destination that accepts no more objects must still be pruned
		r.destinationNow = r.latestWrite()
	}
	if keep > 0 {
		if err := r.removeBackups(ctx, keep); err != nil {
			return err
		}
	}
	err = r.removeUnreferenced(ctx, tables)
	if err == nil && r.damage != nil {
		err = r.unlessPruned(ctx, r.damage)
	}
	// Neither a running backup nor damage prevents the rest. The markers of tables go together with their tables.
	markers, errMarkers := r.objects.list(ctx, damagedDir)
	return cmp.Or(err, errMarkers, r.removeStaleMarkers(ctx, markers), r.removeExpiredLeases(ctx))
}

// removeUnreferenced removes each kind of shared object, provided that all references to that kind are known.
func (r *pruner) removeUnreferenced(ctx context.Context, tables []object) error {
	if err := r.findReferencedByManifests(); err != nil {
		return err
	}
	if r.damage == nil {
		if err := r.removeTables(ctx, tables); err != nil {
			return err
		}
	}
	allRead, err := r.findReferencedByIncrements(ctx)
	if err != nil || !allRead {
		return err
	}
	if err := r.removeSnapshots(ctx); err != nil {
		return err
	}
	if err := r.findFilesOfFulls(ctx); err != nil || r.damage != nil {
		return err
	}
	return r.removeFiles(ctx)
}

// noteDamage records a corruption error in the field `damage`. It returns any other error.
func (r *pruner) noteDamage(err error) error {
	if !isCorruption(err) {
		return err
	}
	r.damage = cmp.Or(r.damage, err)
	return nil
}

// unlessPruned returns the damage, unless it may only be the work of another pruning.
func (r *pruner) unlessPruned(ctx context.Context, damage error) error {
	shrunk, err := r.hasShrunk(ctx, r.Catalog)
	if err == nil && shrunk {
		return newError(opPrune, chat.Busy, "another command is pruning %s: prune again when it has finished", r.Repository)
	}
	return cmp.Or(err, damage)
}

func (r *pruner) isAbandoned(objects []object) bool {
	return r.destinationNow.Sub(lastWrite(objects)) >= abandoned
}

// hasCrashed reports whether a backup without a manifest has stopped for good. If a later backup has completed, it has probably resumed this
// one, and a shorter silence is enough. A backup of tables notices if that conclusion was wrong; see [fullBackup.checkTables].
func (r *pruner) hasCrashed(f *Full) bool {
	last := lastWrite(f.objects)
	resumed := func(later *Full) bool {
		return later.Complete() && later.Layout() == LayoutTables && later.Name > f.Name && !lastWrite(later.objects).Before(last)
	}
	return r.isAbandoned(f.objects) || r.destinationNow.Sub(last) >= superseded && slices.ContainsFunc(r.Fulls, resumed)
}

// removeBackups keeps the latest complete full backup from before the retention period, and all later backups. It removes the rest.
func (r *pruner) removeBackups(ctx context.Context, keep time.Duration) error {
	now := r.clusterTime()
	from := r.windowStart(now, keep)
	var oldest *Full
	for _, f := range r.Fulls {
		if f.Complete() && (oldest == nil || !f.Ended.After(from)) {
			oldest = f
		}
	}
	if oldest == nil {
		return nil
	}
	// If two full backups ran concurrently, the incremental backups may continue only from the earlier one, so keep the earlier full backup
	// too.
	if i := slices.IndexFunc(r.Fulls, func(f *Full) bool { return f.Complete() && f.Ended.After(oldest.Started) && !f.Ended.After(from) }); i >= 0 {
		oldest = r.Fulls[i]
	}
	first, err := r.firstIncrementAfter(ctx, r.Catalog, oldest)
	if err != nil {
		return err
	}
	// Without a complete backup from before the period, its beginning depends on damaged ones. They may be repaired, and a restore can take
	// from one what another lacks.
	wasCompleted := func(f *Full) bool { return !f.Interrupted }
	if earliest := r.Fulls[slices.IndexFunc(r.Fulls, wasCompleted)]; oldest.Ended.After(from) && earliest.Fault != nil {
		if earliest.Time().Before(from) {
			r.o.Note(fmt.Sprintf("warning: old backups are kept beyond the --keep period, because %s is damaged: %v", earliest.Name, earliest.Fault))
		}
		oldest, first = earliest, 0
	}
	if f := r.lastGivenUp(now, keep); f != nil && f.Name > oldest.Name {
		oldest, first = f, r.firstIncrementAt(cmp.Or(f.Started, f.Time()))
	}
	// Backups with future times were taken during or after a clock jump, and would otherwise be kept until those times.
	coversStart := oldest.Complete() && !oldest.Ended.After(from)
	future := func(t time.Time) bool { return coversStart && t.After(now.Add(abandoned)) }
	for ; first < len(r.Increments) && future(r.Increments[first].Time); first++ {
		if h, err := r.readHeader(ctx, r.config, r.Increments[first]); err != nil || h.extends(oldest) { // findReferencedByIncrements reports the error
			break
		}
	}
	var kept []*Full
	for _, f := range r.Fulls {
		old := f.Name < oldest.Name && (f.Time().Before(from) || future(f.Time()))
		if f.Interrupted && !r.hasCrashed(f) || !f.Interrupted && !old {
			kept = append(kept, f)
			continue
		}
		// The manifests go first, so that a partly removed backup never looks complete. A backup may replace the copy while the other exists.
		for _, name := range []string{manifestCopyFile, manifestFile, manifestCopyFile} {
			if err := r.objects.remove(ctx, f.dir()+name); err != nil {
				return err
			}
		}
		if err := r.drop(ctx, f.objects); err != nil {
			return err
		}
		r.out.Backups++
	}
	old := slices.DeleteFunc(r.drafts, func(o object) bool { return !r.isAbandoned([]object{o}) })
	for _, inc := range r.Increments[:first] {
		old = append(old, inc.object)
	}
	r.Fulls, r.Increments, r.out.Increments = kept, r.Increments[first:], first
	return r.drop(ctx, old)
}

// lastGivenUp returns the latest damaged backup that has had enough time to be repaired, and that an intact one follows, or nil. It no longer
// protects earlier backups, because a rule that archives all old backups would otherwise keep deleted messages forever.
func (r *pruner) lastGivenUp(now time.Time, keep time.Duration) (last *Full) {
	deadline := r.windowStart(now, keep).Add(-max(keep, day))
	for _, f := range r.Fulls[:slices.Index(r.Fulls, r.newest())] {
		if f.Fault != nil && f.Time().Before(deadline) {
			last = f
		}
	}
	return last
}

func (r *pruner) findReferencedByManifests() error {
	for _, f := range r.Fulls {
		if f.Interrupted && !r.hasCrashed(f) {
			return newError(opPrune, chat.Busy,
				"attachments and tables were not pruned, because the backup %s is in progress or was interrupted: wait for it to finish, or remove it", f.Path)
		}
		if !f.Interrupted && !f.hasManifest() {
			_ = r.noteDamage(corruptf("the backup %s is incomplete or corrupt: %v", f.Path, f.Fault))
		}
		for _, table := range f.tables() {
			r.referenced[table.name] = true
		}
	}
	return nil
}

func (r *pruner) findFilesOfFulls(ctx context.Context) error {
	for _, f := range r.Fulls {
		if err := r.noteDamage(r.eachName(ctx, f.dir(), f.Names, r.referenceFile)); err != nil {
			return err
		}
	}
	return nil
}

// findReferencedByIncrements reports whether it could read all headers, and therefore knows which snapshots are in use.
func (r *pruner) findReferencedByIncrements(ctx context.Context) (allRead bool, err error) {
	allRead = true
	err = r.eachHeader(ctx, r.config, r.Increments, func(_ Increment, h *header, err error) error {
		if err != nil {
			allRead = false
			return r.noteDamage(err)
		}
		for _, name := range h.Names {
			if err := r.referenceFile(name); err != nil {
				return err
			}
		}
		for _, s := range h.Groups {
			if s.Snapshot == nil {
				continue
			}
			r.referenced[s.Snapshot.Dir] = true
			if err := r.noteDamage(r.eachName(ctx, s.Snapshot.dir(), s.Snapshot.Names, r.referenceFile)); err != nil {
				return err
			}
		}
		return nil
	})
	return allRead, err
}

// removeSnapshots removes the snapshots that no incremental backup references. A snapshot in progress is not referenced yet and may depend
// on any attachment, so pruning fails with the error code `busy` while such a snapshot exists.
func (r *pruner) removeSnapshots(ctx context.Context) error {
	list, err := r.objects.list(ctx, snapshotsDir)
	if err != nil {
		return err
	}
	r.snapshotTimes = make(map[string]time.Time, len(list))
	unreferenced := map[string][]object{}
	for _, o := range list {
		r.snapshotTimes[o.name] = o.modified
		if dir, _, _ := strings.Cut(o.name[len(snapshotsDir):], "/"); !r.referenced[dir] {
			unreferenced[dir] = append(unreferenced[dir], o)
		}
	}
	for _, dir := range slices.Sorted(maps.Keys(unreferenced)) {
		stamp, _, _ := strings.Cut(dir, "-")
		began, err := time.Parse(stampLayout, stamp)
		if err != nil {
			continue // not created by chatnode
		}
		if !r.isPassed(began, unreferenced[dir]) && !r.isAbandoned(unreferenced[dir]) {
			return newError(opPrune, chat.Busy, "attachments were not pruned, because %s is in progress or was interrupted", r.objects.locate(snapshotsDir+dir))
		}
		for some := range slices.Chunk(unreferenced[dir], objectsPerLease) {
			if err := r.dropWithLease(ctx, some); err != nil {
				return err
			}
		}
	}
	return nil
}

// isPassed reports whether a snapshot is older than all kept incremental backups, by the clocks of both the cluster and the destination.
func (r *pruner) isPassed(began time.Time, snapshot []object) bool {
	if len(r.Increments) == 0 {
		return false
	}
	first := r.Increments[0]
	isOlder := began.Add(time.Second).Before(first.Time) && !lastWrite(snapshot).After(first.modified)
	return isOlder && slices.ContainsFunc(r.Fulls, func(f *Full) bool { return f.Complete() && f.Ended.After(began) }) // otherwise it may be [held]
}

// settled returns a cutoff time for pruning, measured by the clock of the backup destination. Attachments written after the cutoff may
// belong to an incremental backup that is still in progress.
func (r *pruner) settled() (t time.Time) {
	for _, f := range r.Fulls {
		t = latest(t, lastWrite(f.objects))
	}
	if n := len(r.Increments); n > 0 {
		return latest(r.Increments[n-1].modified, t.Add(-abandoned))
	}
	return t
}

func (r *pruner) drop(ctx context.Context, list []object) error {
	for _, o := range list {
		r.out.Bytes += o.size
	}
	return r.removeAll(ctx, list)
}

func (p *Repository) removeAll(ctx context.Context, list []object) error {
	return inOrder(ctx, objectsInFlight, list,
		func(ctx context.Context, o object) (struct{}, error) {
			return struct{}{}, p.objects.remove(ctx, o.name)
		},
		func(_ object, _ struct{}, err error) error { return err })
}

func (p *Repository) removeBelow(ctx context.Context, dir string) error {
	list, err := p.objects.list(ctx, dir)
	if err != nil {
		return err
	}
	return p.removeAll(ctx, list)
}
