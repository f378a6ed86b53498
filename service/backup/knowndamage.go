package backup

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/shard"
)

// findDamage records the damage that shows without reading any data: objects that are missing, have the wrong size, are archived, or have a
// damage marker. It sets the faults of the catalog's backups.
func (p *Repository) findDamage(ctx context.Context, c *Catalog) (err error) {
	var tables []object
	if slices.ContainsFunc(c.Fulls, func(f *Full) bool { return f.hasManifest() && f.Layout() == LayoutTables }) {
		if tables, err = p.objects.list(ctx, tablesDir); err != nil {
			return err
		}
	}
	marked, err := p.markedDamage(ctx, tables)
	if err != nil {
		return err
	}
	c.damaged = map[string]error{}
	for name := range marked {
		c.damaged[name] = damagef(name, "was found to be damaged by a verification")
	}
	listedTables := byName(tables)
	for _, f := range c.Fulls {
		if !f.hasManifest() {
			continue
		}
		if err := p.probeAll(ctx, c, f.parts(), byName(f.objects)); err != nil {
			return err
		}
		if err := p.probeAll(ctx, c, f.tables(), listedTables); err != nil {
			return err
		}
		for _, o := range append(f.parts(), f.tables()...) {
			f.Fault = cmp.Or(f.Fault, c.damaged[o.name])
		}
	}
	var wanted []object
	listed := make(map[string]object, len(c.Increments))
	for _, inc := range c.Increments {
		wanted = append(wanted, object{name: inc.name, size: inc.Bytes})
		listed[inc.name] = inc.object
	}
	err = p.probeAll(ctx, c, wanted, listed)
	for i, inc := range c.Increments {
		c.Increments[i].Fault = c.damaged[inc.name]
	}
	return err
}

func byName(list []object) map[string]object {
	all := make(map[string]object, len(list))
	for _, o := range list {
		all[o.name] = o
	}
	return all
}

// parts returns the objects that the manifest lists in the backup's own directory.
func (f *Full) parts() (all []object) {
	add := func(parts []Part) {
		for _, part := range parts {
			all = append(all, object{name: f.dir() + part.Name, size: part.Bytes})
		}
	}
	for i := range f.Groups {
		add(f.Groups[i].Parts)
	}
	add(f.Names)
	return all
}

// probeAll adds the damage of the wanted objects to the catalog. It confirms what the listing shows, because a listing may be incomplete,
// and may not show that an archived object has been restored.
func (p *Repository) probeAll(ctx context.Context, c *Catalog, wanted []object, listed map[string]object) error {
	suspects := slices.DeleteFunc(wanted, func(want object) bool {
		o := listed[want.name]
		return c.damaged[want.name] != nil || o.size == want.size && !o.archived
	})
	return inOrder(ctx, smallObjectsInFlight, suspects, func(ctx context.Context, want object) (_ struct{}, err error) {
		if listed[want.name].size != want.size {
			_, err = p.require(ctx, want)
		}
		if err == nil && listed[want.name].archived {
			_, err = p.get(ctx, want.name, 0, 1)
		}
		return struct{}{}, err
	}, func(want object, _ struct{}, err error) error {
		if !isCorruption(err) {
			return err
		}
		c.damaged[want.name] = err
		return nil
	})
}

// require returns an object without relying on a listing. It reports damage if the object is missing or has another size than the wanted
// one, unless that is 0.
func (p *Repository) require(ctx context.Context, want object) (*object, error) {
	o, err := p.objects.stat(ctx, want.name)
	switch {
	case err != nil:
		return nil, err
	case o == nil:
		return nil, damagef(want.name, "is missing")
	case want.size > 0 && o.size != want.size:
		return nil, damagef(want.name, "has %d bytes instead of %d", o.size, want.size)
	}
	return o, nil
}

// requireAll calls [Repository.require] for the wanted objects that a listing does not confirm.
func (p *Repository) requireAll(ctx context.Context, wanted []object, listed map[string]object) error {
	for _, want := range wanted {
		if listed[want.name].size == want.size {
			continue
		}
		if _, err := p.require(ctx, want); err != nil {
			return err
		}
	}
	return nil
}

// KnownToBeDamaged reports whether the catalog or the headers show damage in the chain of a Raft group.
func (pt *Point) KnownToBeDamaged(g shard.GroupID) bool {
	c := &pt.groups[g-1]
	if c.broken != nil || len(pt.catalog.damaged) == 0 {
		return c.broken != nil
	}
	var names []string
	for _, part := range c.stream.parts {
		names = append(names, c.stream.dir+part.Name)
	}
	if c.snapshot.Tables != nil {
		for name := range c.snapshot.Tables.Objects {
			names = append(names, tableDir(g, c.key)+name)
		}
	}
	for _, s := range c.sections {
		names = append(names, s.at.name)
	}
	return slices.ContainsFunc(names, func(name string) bool { return pt.catalog.damaged[name] != nil })
}

// DamagedFiles returns the number of attachments and previews that have a damage marker.
func (c *Catalog) DamagedFiles() (n int) {
	for name := range c.damaged {
		if strings.HasPrefix(name, filesDir) {
			n++
		}
	}
	return n
}
