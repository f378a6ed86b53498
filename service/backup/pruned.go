package backup

import (
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
)

// Commands that only read take no lease, because they may lack the permission to write. Pruning can therefore remove what they are reading.
// It removes a backup's manifests before anything that the backup needs, so a reader that misses an object can tell pruning from damage.

// isPruned reports whether a full backup that had a manifest no longer has one.
func (p *Repository) isPruned(ctx context.Context, f *Full) (bool, error) {
	for _, name := range []string{manifestFile, manifestCopyFile} {
		if o, err := p.objects.stat(ctx, f.dir()+name); err != nil || o != nil {
			return false, err
		}
	}
	return true, nil
}

// hasShrunk reports whether a full or incremental backup in the catalog has been removed since it was listed.
func (p *Repository) hasShrunk(ctx context.Context, c *Catalog) (bool, error) {
	fulls, err := p.listFulls(ctx)
	if err != nil {
		return false, err
	}
	for _, was := range c.Fulls {
		remains := func(f *Full) bool { return f.Name == was.Name && len(f.manifests()) > 0 }
		if len(was.manifests()) > 0 && !slices.ContainsFunc(fulls, remains) {
			return true, nil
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

// dropPruned removes the backups from the catalog that seem damaged only because they were pruned while it was being read.
func (p *Repository) dropPruned(ctx context.Context, c *Catalog) error {
	var kept []*Full
	for _, f := range c.Fulls {
		if f.Fault != nil {
			pruned, err := p.isPruned(ctx, f)
			if err != nil {
				return err
			}
			if pruned {
				continue
			}
		}
		kept = append(kept, f)
	}
	c.Fulls = kept
	return nil
}

// needsLog reports whether any full backup may need a Raft group's log entry. Pruning removes the earlier incremental backups concurrently,
// so a gap among those is not damage.
func (c *Catalog) needsLog(g shard.GroupID, index uint64) bool {
	return slices.ContainsFunc(c.Fulls, func(f *Full) bool {
		return !f.Interrupted && (int(g) > len(f.Groups) || f.Groups[g-1].Index < index)
	})
}

// replaceManifest stores one copy of a manifest again, and reports whether it has. It does not revive a backup that is being pruned.
func (p *Repository) replaceManifest(ctx context.Context, f *Full, name string, text []byte) (replaced bool) {
	if p.put(ctx, f.dir()+name, text) != nil {
		return false
	}
	other := manifestFile
	if name == manifestFile {
		other = manifestCopyFile
	}
	if o, err := p.objects.stat(ctx, f.dir()+other); err == nil && o == nil {
		_ = p.objects.remove(ctx, f.dir()+name) // on failure, the next pruning removes it
		return false
	}
	return true
}

// requireKept fails if a full backup has been pruned.
func (p *Repository) requireKept(ctx context.Context, f *Full) error {
	pruned, err := p.isPruned(ctx, f)
	if err != nil || !pruned {
		return err
	}
	return newError(opRead, chat.Conflict, "the backup %s was pruned while it was being read: "+
		"stop the backups that prune this destination or lengthen their --keep, then start again with a backup that remains", f.Path)
}

// readerOf returns a view of the repository for reading a restore point that begins with the full backup `base`. Once that has been
// pruned, a missing object is reported as pruned, and not as damage that a restore would work around or accept as a loss.
func (p *Repository) readerOf(base *Full) *Repository {
	view := *p
	view.objects = guardedObjects{p.objects, func(ctx context.Context) error { return p.requireKept(ctx, base) }}
	return &view
}

// guardedObjects calls a function when an object is missing, and returns its error instead, if any.
type guardedObjects struct {
	objects
	onMissing func(context.Context) error
}

func (g guardedObjects) open(ctx context.Context, name string, offset, length int64) (io.ReadCloser, error) {
	r, err := g.objects.open(ctx, name, offset, length)
	if errors.Is(err, os.ErrNotExist) {
		return nil, cmp.Or(g.onMissing(ctx), err)
	}
	return r, err
}

func (g guardedObjects) stat(ctx context.Context, name string) (*object, error) {
	o, err := g.objects.stat(ctx, name)
	if o == nil && err == nil {
		return nil, g.onMissing(ctx)
	}
	return o, err
}
