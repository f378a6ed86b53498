package backup

import (
	"context"
	"slices"
)

// Commands that only read take no lease, because they may lack the permission to write. Pruning can therefore remove what they are reading.
// It removes a backup's manifests before anything that the backup needs, so a reader that misses an object can tell pruning from damage.

// isPruned reports whether a full backup that had a manifest no longer has one.
func (p *Repository) isPruned(ctx context.Context, f *Full) (bool, error) {
	if f.Interrupted {
		return false, nil
	}
	for _, name := range []string{manifestFile, manifestCopyFile} {
		if o, err := p.objects.stat(ctx, f.dir()+name); err != nil || o != nil {
			return false, err
		}
	}
	return true, nil
}

// hasShrunk reports whether a full or incremental backup in the catalog has been removed since it was listed.
func (p *Repository) hasShrunk(ctx context.Context, c *Catalog) (bool, error) {
	for _, f := range c.Fulls {
		if pruned, err := p.isPruned(ctx, f); err != nil || pruned {
			return pruned, err
		}
	}
	list, err := p.objects.list(ctx, logDir)
	if err != nil {
		return false, err
	}
	sizes := sizesOf(list)
	return slices.ContainsFunc(c.Increments, func(inc Increment) bool {
		_, exists := sizes[inc.name]
		return !exists
	}), nil
}
