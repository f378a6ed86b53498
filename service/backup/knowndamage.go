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
		if f.Fault, err = p.firstDamage(ctx, c, f.parts(), byName(f.objects)); err != nil {
			return err
		}
		inTables, err := p.firstDamage(ctx, c, f.tables(), listedTables)
		if err != nil {
			return err
		}
		f.Fault = cmp.Or(f.Fault, inTables)
	}
	for i := range c.Increments {
		inc := &c.Increments[i]
		want := object{name: inc.name, size: inc.Bytes}
		if inc.Fault, err = p.damageOf(ctx, c, want, inc.object); err != nil {
			return err
		}
	}
	return nil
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

// firstDamage calls [Repository.damageOf] for each wanted object, and returns the first damage.
func (p *Repository) firstDamage(ctx context.Context, c *Catalog, wanted []object, listed map[string]object) (first, _ error) {
	for _, want := range wanted {
		damage, err := p.damageOf(ctx, c, want, listed[want.name])
		if err != nil {
			return nil, err
		}
		first = cmp.Or(first, damage)
	}
	return first, nil
}

// damageOf compares an object with its entry in a listing, which is zero if it has none. It adds any damage to the catalog.
func (p *Repository) damageOf(ctx context.Context, c *Catalog, want, listed object) (damage, _ error) {
	if known := c.damaged[want.name]; known != nil || listed.size == want.size && !listed.archived {
		return known, nil
	}
	// A listing may be incomplete, and may not show that an archived object has been restored.
	o, err := p.objects.stat(ctx, want.name)
	switch {
	case err != nil:
		return nil, err
	case o == nil:
		damage = damagef(want.name, "is missing")
	case o.size != want.size:
		damage = damagef(want.name, "has %d bytes instead of %d", o.size, want.size)
	case listed.archived:
		if _, damage = p.get(ctx, want.name, 0, 1); damage != nil && !isCorruption(damage) {
			return nil, damage
		}
	}
	if damage != nil {
		c.damaged[want.name] = damage
	}
	return damage, nil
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
