package backup

import (
	"context"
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
	referenced map[string]bool // attachments, tables and snapshot directories that are still referenced
}

// Prune removes the backups that are not needed to restore any time within the retention period `keep`. If `keep` is 0, it keeps all
// backups. It then removes the attachments and tables that no backup references. None are removed if a backup cannot be read or is still in
// progress; in the second case, the error has the code `busy`.
func (p *Repository) Prune(ctx context.Context, keep time.Duration) (Pruned, error) {
	if err := p.Prunable(); err != nil {
		return Pruned{}, err
	}
	l, err := p.requireConfig(ctx, opPrune)
	if err != nil {
		return Pruned{}, err
	}
	r := &pruner{Repository: p, referenced: map[string]bool{}}
	err = r.run(ctx, l, keep)
	if isCorruption(err) {
		err = chat.Plain(opPrune, chat.Corrupt, "not everything was pruned, because "+err.Error()+": run chatnode backup verify for details", err)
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
	files, err := r.objects.list(ctx, filesDir) // list these first: later files may belong to a backup that is not visible yet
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
	if keep > 0 {
		if err := r.removeBackups(ctx, r.windowStart(r.now(), keep)); err != nil {
			return err
		}
	}
	if err := r.findReferencedByFulls(ctx); err != nil {
		return err
	}
	if err := r.removeTables(ctx, tables); err != nil {
		return err
	}
	if err := r.findReferencedByIncrements(ctx); err != nil {
		return err
	}
	if err := r.removeSnapshots(ctx); err != nil {
		return err
	}
	settled := r.settled()
	for some := range slices.Chunk(slices.DeleteFunc(files, func(o object) bool { return r.referenced[o.name] || !o.modified.Before(settled) }), 256) {
		if err := r.unchanged(ctx); err != nil {
			return err
		}
		if err := r.drop(ctx, some); err != nil {
			return err
		}
		r.out.Files += int64(len(some))
	}
	return nil
}

func (r *pruner) isAbandoned(objects []object) bool {
	return !slices.ContainsFunc(objects, func(o object) bool { return r.now().Sub(o.modified) < abandoned })
}

// hasCrashed reports whether a backup without a manifest has stopped for good. If a later backup has completed, it has probably resumed this
// one, and a shorter silence is enough. A backup of tables notices if that conclusion was wrong; see [fullBackup.checkTables].
func (r *pruner) hasCrashed(f *Full) bool {
	last := lastWrite(f.objects)
	resumed := func(later *Full) bool {
		return later.Complete() && later.Layout() == LayoutTables && later.Name > f.Name && !lastWrite(later.objects).Before(last)
	}
	return r.isAbandoned(f.objects) || r.now().Sub(last) >= superseded && slices.ContainsFunc(r.Fulls, resumed)
}

func lastWrite(objects []object) (t time.Time) {
	for _, o := range objects {
		if o.modified.After(t) {
			t = o.modified
		}
	}
	return t
}

// removeBackups keeps the latest complete full backup from before the given time, and all later backups. It removes the rest.
func (r *pruner) removeBackups(ctx context.Context, from time.Time) error {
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
	// Backups with future times were taken during or after a clock jump, and would otherwise be kept until those times.
	future := func(t time.Time) bool { return !oldest.Ended.After(from) && t.After(r.now().Add(abandoned)) }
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
		for _, name := range []string{manifestCopyFile, manifestFile} { // these go first, so that a partly removed backup never looks complete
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

func (r *pruner) add(names []string, err error) error {
	for _, name := range names {
		r.referenced[name] = true
	}
	return err
}

func (r *pruner) findReferencedByFulls(ctx context.Context) error {
	for _, f := range r.Fulls {
		switch {
		case f.Interrupted && !r.hasCrashed(f):
			return newError(opPrune, chat.Busy,
				"attachments and tables were not pruned, because the backup %s is in progress or was interrupted: wait for it to finish, or remove it", f.Path)
		case f.Fault != nil && !f.lacksTables:
			return corruptf("the backup %s is incomplete or corrupt: %v", f.Path, f.Fault)
		}
		if err := r.add(r.readNames(ctx, f.dir(), f.Names)); err != nil {
			return err
		}
		for _, table := range f.tables() {
			r.referenced[table.name] = true
		}
	}
	return nil
}

func (r *pruner) findReferencedByIncrements(ctx context.Context) error {
	return r.eachHeader(ctx, r.config, r.Increments, func(_ Increment, h *header, err error) error {
		if err != nil {
			return err
		}
		for _, s := range h.Groups {
			if snap := s.Snapshot; snap != nil && err == nil {
				r.referenced[snap.Dir] = true
				err = r.add(r.readNames(ctx, snap.dir(), snap.Names))
			}
		}
		return r.add(h.Names, err)
	})
}

// removeSnapshots removes the snapshots that no incremental backup references. A snapshot in progress is not referenced yet and may depend
// on any attachment, so pruning fails with the error code `busy` while such a snapshot exists.
func (r *pruner) removeSnapshots(ctx context.Context) error {
	list, err := r.objects.list(ctx, snapshotsDir)
	if err != nil {
		return err
	}
	unreferenced := map[string][]object{}
	for _, o := range list {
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
		passed := len(r.Increments) > 0 && began.Add(time.Second).Before(r.Increments[0].Time) &&
			slices.ContainsFunc(r.Fulls, func(f *Full) bool { return f.Complete() && f.Ended.After(began) }) // otherwise it may be [held]
		if !passed && !r.isAbandoned(unreferenced[dir]) {
			return newError(opPrune, chat.Busy, "attachments were not pruned, because %s is in progress or was interrupted", r.objects.locate(snapshotsDir+dir))
		}
		if err := r.drop(ctx, unreferenced[dir]); err != nil {
			return err
		}
	}
	return nil
}

// settled returns a cutoff time for pruning, measured by the clock of the backup destination. Attachments written after the cutoff may
// belong to an incremental backup that is still in progress.
func (r *pruner) settled() (t time.Time) {
	for _, f := range r.Fulls {
		if last := lastWrite(f.objects); last.After(t) {
			t = last
		}
	}
	if n := len(r.Increments); n > 0 && t.Sub(r.Increments[n-1].modified) < abandoned {
		return r.Increments[n-1].modified
	}
	return t
}

// unchanged fails if the set of full backups has changed, or one that seemed to have crashed has written again. It may need an attachment
// or table that pruning was about to remove as unused.
func (r *pruner) unchanged(ctx context.Context) error {
	now, err := r.listFulls(ctx)
	same := func(now, was *Full) bool {
		return now.Name == was.Name && (!was.Interrupted || lastWrite(now.objects).Equal(lastWrite(was.objects)))
	}
	if err == nil && !slices.EqualFunc(now, r.Fulls, same) {
		err = newError(opPrune, chat.Busy, "the backups in %s changed during pruning: prune again when no backup is running", r.Repository)
	}
	return err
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
