package backup

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"
)

// Full describes a full backup, which may be incomplete.
type Full struct {
	Name        string
	Path        string
	Manifest          // zero if the manifest could not be read
	Interrupted bool  // true if there is no manifest: the backup is in progress or was interrupted
	Fault       error // why the backup cannot be restored completely by itself, although it was completed

	objects  []object
	accepted bool // see [Full.hasManifest]
}

// Complete reports whether every part and table listed in the manifest exists, and is not known to be damaged.
func (f *Full) Complete() bool { return !f.Interrupted && f.Fault == nil }

// hasManifest reports whether the manifest has been read and is valid for the repository. The objects that it lists may be damaged.
func (f *Full) hasManifest() bool { return f.accepted }

func (f *Full) dir() string { return fullDir + f.Name + "/" }

// Time returns the earliest point in time that the backup can restore. For an incomplete backup, it returns the approximate start time.
func (f *Full) Time() time.Time {
	if !f.Ended.IsZero() {
		return f.Ended
	}
	stamp, _ := time.Parse(stampLayout, f.Name) // listFulls has validated the name
	return stamp
}

func (f *Full) stream(g *Group) stream { return stream{f.dir(), g.Parts, f.Key != nil} }

func sizesOf(list []object) map[string]int64 {
	sizes := make(map[string]int64, len(list))
	for _, o := range list {
		sizes[o.name] = o.size
	}
	return sizes
}

// listFulls returns the full backups, oldest first. It only lists objects and does not read manifests.
func (p *Repository) listFulls(ctx context.Context) (all []*Full, err error) {
	list, err := p.objects.list(ctx, fullDir)
	byName := map[string]*Full{}
	for _, o := range list {
		name, _, below := strings.Cut(o.name[len(fullDir):], "/")
		if _, err := time.Parse(stampLayout, name); err != nil || !below {
			continue
		}
		if byName[name] == nil {
			byName[name] = &Full{Name: name, Path: p.objects.locate(fullDir + name)}
			all = append(all, byName[name])
		}
		byName[name].objects = append(byName[name].objects, o)
	}
	return all, err
}

// readManifest loads the manifest of a full backup into f. Corruption is recorded in f.Fault and is not returned as an error.
func (p *Repository) readManifest(ctx context.Context, l repoConfig, f *Full) error {
	switch m, err := p.anyManifest(ctx, f); {
	case isCorruption(err):
		f.Fault = err
	case err != nil:
		return err
	case m == nil:
		f.Interrupted = true
	case m.Cluster != l.Cluster || isEncrypted(m.Format) != l.encrypted():
		f.Manifest = *m
		f.Fault = corruptf("the backup is from cluster %s in format %d, but %s specifies cluster %s and format %d",
			m.Cluster, m.Format, configFile, l.Cluster, l.Format)
	default:
		f.Manifest, f.accepted = *m, true
	}
	return nil
}

// anyManifest returns the first copy of a backup's manifest that is readable and intact, or nil if the backup has none. It reports
// corruption only if no copy has failed for another reason, because that copy may be intact.
func (p *Repository) anyManifest(ctx context.Context, f *Full) (*Manifest, error) {
	var failure, damage error
	for _, name := range []string{manifestFile, manifestCopyFile} {
		o, err := p.findInFull(ctx, f, name)
		if o != nil {
			var m Manifest
			if m, _, err = p.readManifestFile(ctx, *o); err == nil {
				return &m, nil
			}
		}
		if isCorruption(err) {
			damage = cmp.Or(damage, err)
		} else {
			failure = cmp.Or(failure, err)
		}
	}
	return nil, cmp.Or(failure, damage)
}

// findInFull returns an object in the directory of a full backup, or nil.
func (p *Repository) findInFull(ctx context.Context, f *Full, name string) (*object, error) {
	if at := slices.IndexFunc(f.objects, func(o object) bool { return o.name == f.dir()+name }); at >= 0 {
		return &f.objects[at], nil
	}
	// The listing may be incomplete, and skipping this backup would silently restore an older state.
	o, err := p.objects.stat(ctx, f.dir()+name)
	if o == nil {
		return nil, err
	}
	if f.objects, err = p.objects.list(ctx, f.dir()); err != nil { // the backup may have been completed since the first listing
		return nil, err
	}
	f.objects = append(f.objects, *o)
	return o, nil
}

// Catalog lists the backups in a repository.
type Catalog struct {
	Cluster    string
	Encrypted  bool
	Fulls      []*Full     // oldest first
	Increments []Increment // oldest first

	config repoConfig
	drafts []object // temporary files of incremental backups that were never committed

	damaged map[string]error // the objects whose damage is known without reading them; see [Repository.findDamage]
}

// List returns the catalog of the repository. It reads only manifests and object names, so it needs no secret key.
func (p *Repository) List(ctx context.Context) (*Catalog, error) {
	l, err := p.requireConfig(ctx, opRead)
	if err != nil {
		return nil, err
	}
	c, err := p.catalog(ctx, l)
	return c, p.explain(opRead, err)
}

func (p *Repository) catalog(ctx context.Context, l repoConfig) (c *Catalog, err error) {
	c = &Catalog{Cluster: l.Cluster, Encrypted: l.encrypted(), config: l}
	if c.Fulls, err = p.listFulls(ctx); err != nil {
		return nil, err
	}
	err = inOrder(ctx, objectsInFlight, c.Fulls,
		func(ctx context.Context, f *Full) (struct{}, error) { return struct{}{}, p.readManifest(ctx, l, f) },
		func(_ *Full, _ struct{}, err error) error { return err })
	if err != nil {
		return nil, err
	}
	list, err := p.objects.list(ctx, logDir)
	if err != nil {
		return nil, err
	}
	for _, o := range list {
		if inc, ok := incrementOf(o); ok {
			c.Increments = append(c.Increments, inc)
		} else if strings.HasSuffix(o.name, draftSuffix) {
			c.drafts = append(c.drafts, o)
		}
	}
	if err := p.findDamage(ctx, c); err != nil {
		return nil, err
	}
	return c, p.dropPruned(ctx, c)
}

// newest returns the latest complete full backup, or nil if there is none.
func (c *Catalog) newest() *Full {
	for _, f := range slices.Backward(c.Fulls) {
		if f.Complete() {
			return f
		}
	}
	return nil
}

// firstIncrementAt returns the index of the first incremental backup that is not older than t.
func (c *Catalog) firstIncrementAt(t time.Time) int {
	i, _ := slices.BinarySearchFunc(c.Increments, t, func(inc Increment, t time.Time) int { return inc.Time.Compare(t) })
	return i
}

// firstIncrementAfter finds the first incremental backup that may contain log entries newer than the full backup f, and returns its index.
// Timestamps only give a starting point for the search, because the backups may come from machines with different clocks.
func (p *Repository) firstIncrementAfter(ctx context.Context, c *Catalog, f *Full) (int, error) {
	i := c.firstIncrementAt(f.Started)
	for byTime := i; i > 0; i-- {
		h, err := p.readHeader(ctx, c.config, c.Increments[i-1])
		if isCorruption(err) { // if this increment is needed, the restore will detect the gap
			break
		}
		if err != nil {
			return 0, err
		}
		if h.contradicts(f) { // the cluster was rolled back before the full backup
			return byTime, nil
		}
		if !h.extends(f) {
			break
		}
	}
	return i, nil
}

// contradicts reports whether an incremental backup belongs to another history than the full backup f (ADR 0122).
func (h *header) contradicts(f *Full) bool { return logEnd{groups: h.Groups}.contradicts(f.logEnd()) }

// extends reports whether an incremental backup reaches beyond the full backup f.
func (h *header) extends(f *Full) bool {
	return slices.ContainsFunc(h.Groups, func(s section) bool { return int(s.Group) > len(f.Groups) || s.Last > f.Groups[s.Group-1].Index })
}
