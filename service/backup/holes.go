package backup

import (
	"context"
	"io"
	"strings"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// findHoles checks the tables of a chain's snapshot, and records in d those that are damaged and the slots that they may have had rows of. It
// reports whether the remaining tables are of any use.
func (e *examiner) findHoles(ctx context.Context, c *chain, d *Detour) (usable bool, _ error) {
	s, err := e.repo.openKey(c.key)
	if err != nil {
		return false, err
	}
	listing, err := e.repo.readListing(ctx, c.stream, &c.snapshot, s)
	if err != nil {
		return false, err
	}
	omitted, err := e.damagedTables(ctx, c, s, listing)
	if err != nil || len(omitted) == 0 {
		return true, err
	}
	e.omitted, d.Omitted = omitted, strings.Join(omitted, " ")
	if e.out.DamagedTables == nil && c.key == nil {
		for _, t := range listing.Tables {
			if o := c.tableObject(s, t); e.checked[o.name] != nil {
				e.out.DamagedTables = append(e.out.DamagedTables, DamagedTable{o})
			}
		}
	}
	if e.effort == WholeChains || len(omitted) == len(listing.Tables) {
		return false, nil
	}
	isDamaged := func(t store.Table) bool { return e.checked[c.tableObject(s, t).name] != nil }
	gaps, err := listing.Gaps(isDamaged, func(t store.Table) ([]byte, error) { return e.readTable(ctx, c.tableObject(s, t), s) })
	if isCorruption(err) { // a dry run has not checked the neighbors
		d.Holes, err = shard.AllSlots(), nil
	}
	for _, gap := range gaps {
		d.Holes = d.Holes.Union(fsm.SlotsIn(gap))
	}
	return true, err
}

// damagedTables returns the names of the damaged table objects of a snapshot.
func (e *examiner) damagedTables(ctx context.Context, c *chain, s salt, listing *store.Listing) (names []string, _ error) {
	var unchecked []object
	for _, t := range listing.Tables {
		o := c.tableObject(s, t)
		if _, known := e.checked[o.name]; !known {
			unchecked = append(unchecked, o)
		}
	}
	check := func(ctx context.Context, o object) (struct{}, error) {
		if e.effort == KnownDamage {
			return struct{}{}, e.catalog.damaged[o.name]
		}
		return struct{}{}, e.repo.checkTable(ctx, o, s, c.key != nil)
	}
	err := inOrder(ctx, filesInFlight, unchecked, check, func(o object, _ struct{}, err error) error {
		if err != nil && !isCorruption(err) {
			return err
		}
		e.checked[o.name] = err
		e.blame(err)
		return nil
	})
	for _, t := range listing.Tables {
		if name := c.tableObject(s, t).name; e.checked[name] != nil {
			names = append(names, name)
		}
	}
	return names, err
}

func (e *examiner) readTable(ctx context.Context, o object, s salt) ([]byte, error) {
	r, err := e.repo.openTable(ctx, o, s != nil)
	if err != nil {
		return nil, err
	}
	defer r.Close()
	return io.ReadAll(r)
}

// DamagedTable is a table object that is not encrypted, so that its intact blocks can still be read.
type DamagedTable struct{ object }

// EachReadableRow visits the rows that remain of a damaged table. They show what is lost, but are too incomplete to be restored.
func (pt *Point) EachReadableRow(ctx context.Context, t DamagedTable, visit func(key, value []byte)) {
	content, _ := pt.repo.get(ctx, t.name, 0, max(t.size-trailerBytes, 0)) // its damage has been reported
	store.EachReadableRow(content, visit)
}
