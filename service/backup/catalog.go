package backup

import (
	"cmp"
	"context"
	"errors"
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

// checkParts returns an error if a part is missing or has the wrong size.
func (f *Full) checkParts() error {
	sizes := sizesOf(f.objects)
	err := hasParts(sizes, f.dir(), f.Names)
	for i := 0; err == nil && i < len(f.Groups); i++ {
		err = hasParts(sizes, f.dir(), f.Groups[i].Parts)
	}
	return err
}

func sizesOf(list []object) map[string]int64 {
	sizes := make(map[string]int64, len(list))
	for _, o := range list {
		sizes[o.name] = o.size
	}
	return sizes
}

func hasParts(sizes map[string]int64, dir string, parts []Part) error {
	for _, p := range parts {
		if size, ok := sizes[dir+p.Name]; !ok {
			return damagef(dir+p.Name, "is missing")
		} else if size != p.Bytes {
			return damagef(dir+p.Name, "has %d bytes, but the manifest records %d bytes", size, p.Bytes)
		}
	}
	return nil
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

// readManifest loads the manifest of a full backup into f, or else its copy. Corruption is recorded in f.Fault and is not returned as an error.
func (p *Repository) readManifest(ctx context.Context, l repoConfig, f *Full) error {
	for _, name := range []string{manifestFile, manifestCopyFile} {
		o, err := p.findInFull(ctx, f, name)
		if err != nil {
			return err
		}
		if o == nil {
			continue
		}
		err = p.loadManifest(ctx, l, f, o)
		if err != nil && !isCorruption(err) {
			return err
		}
		if _, isDamage := damageIn(err); !isDamage { // the copy would be no better
			f.Fault, f.accepted = err, err == nil
			return nil
		}
		f.Fault = cmp.Or(f.Fault, err)
	}
	f.Interrupted = f.Fault == nil
	return nil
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

func (p *Repository) loadManifest(ctx context.Context, l repoConfig, f *Full, o *object) error {
	text, err := p.get(ctx, o.name, 0, min(o.size, manifestBytesMax))
	if err != nil {
		return err
	}
	f.Manifest, err = DecodeManifest(text)
	switch {
	case errors.Is(err, errManifest):
		return damagef(o.name, "is corrupt")
	case err != nil:
		return err
	case f.Cluster != l.Cluster || isEncrypted(f.Format) != l.encrypted():
		return corruptf("the backup is from cluster %s in format %d, but %s specifies cluster %s and format %d",
			f.Cluster, f.Format, configFile, l.Cluster, l.Format)
	}
	return nil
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

// firstIncrementAfter finds the first incremental backup that may contain log entries newer than the full backup f, and returns its index.
// Timestamps only give a starting point for the search, because the backups may come from machines with different clocks.
func (p *Repository) firstIncrementAfter(ctx context.Context, c *Catalog, f *Full) (int, error) {
	i, _ := slices.BinarySearchFunc(c.Increments, f.Started, func(inc Increment, t time.Time) int { return inc.Time.Compare(t) })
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
