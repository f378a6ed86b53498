package store

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"

	"github.com/chatnode/chatnode/chat"
)

// pinnedPrefix begins the name of a directory with the hard links of one [TableSnapshot].
const pinnedPrefix = "pinned-"

// ErrRowsOnly means that a group's table files cannot be copied at present. [GroupState.Snapshot] still works.
var ErrRowsOnly = errors.New("the table files cannot be copied")

var errRevoked = chat.E("snapshot", chat.Unavailable, "the snapshot was closed for a purge or to free disk space; the copy resumes with a newer one", nil)

// TableSnapshot is the state of a group at one moment, as a list of table files. Hard links keep the files, so it delays neither the purges
// of other groups nor the removal of their tables. A purge of its own group revokes it.
type TableSnapshot struct {
	g       *GroupState
	dir     string
	listing Listing
	tables  []pinned // the lowest layer first
	revoked atomic.Bool

	ranges [][2][]byte
	it     *pebble.Iterator // nil once no rows remain to be read
	turn   uint32           // see readers
}

// pinned is a table of a [TableSnapshot].
type pinned struct {
	Table
	number   uint64
	verified bool
}

// Tables takes a snapshot, which the caller must close. Its stream also contains the rows of the given key ranges, which must be sorted and
// exclude their upper bounds.
func (g *GroupState) Tables(rows ...[2][]byte) (*TableSnapshot, error) {
	if err := g.copiesTables(); err != nil {
		return nil, err
	}
	for {
		t := &TableSnapshot{g: g, ranges: rows, dir: g.s.fs.PathJoin(g.s.dir, fmt.Sprintf("%s%d-%d", pinnedPrefix, g.id, g.s.tables.Add(1)))}
		err := t.capture()
		if err == nil {
			err = t.link()
		}
		if err == nil && len(rows) == 0 {
			err = t.closeRows()
		}
		if err == nil {
			return t, nil
		}
		if err = errors.Join(err, t.Close()); !errors.Is(err, errReplaced) && !errors.Is(err, errRevoked) {
			return nil, err
		}
	}
}

func (g *GroupState) copiesTables() error {
	if err := g.s.usable(); err != nil {
		return err
	}
	if g.s.copyRows {
		return fmt.Errorf("%w: storage.copy_rows is set", ErrRowsOnly)
	}
	if purged, err := g.forgottenPurged(); err != nil || purged {
		return err
	}
	return fmt.Errorf("%w: the tables of an earlier release are still being purged", ErrRowsOnly)
}

// capture flushes the group and lists its tables.
func (t *TableSnapshot) capture() (err error) {
	g, s := t.g, t.g.s
	s.flushMu.Lock()
	defer s.flushMu.Unlock()
	if err := s.fatal.Err(); err != nil {
		return err
	}
	if err := g.flush(); err != nil {
		return err
	}
	g.mu.Lock()
	g.pins = append(g.pins, t) // before the tables are listed, so that no purge can miss it
	compacted := g.compacted
	g.mu.Unlock()
	own, err := g.readOwn()
	if err != nil {
		return err
	}
	lower, upper := groupSpan(g.id)
	if t.turn, err = s.enterReader(); err != nil {
		return err
	}
	if t.it, err = s.db.NewIter(&pebble.IterOptions{LowerBound: lower, UpperBound: upper}); err != nil { // keeps the files until they are linked
		s.readers.leave(t.turn)
		return readError("snapshot", err)
	}
	levels, err := s.db.SSTables(pebble.WithKeyRangeFilter(lower, upper))
	if err != nil {
		return readError("snapshot", err)
	}
	if slices.ContainsFunc(slices.Concat(levels...), g.shares) {
		return fmt.Errorf("%w: the tables of an earlier release are still being split by Raft group", ErrRowsOnly)
	}
	t.listing = Listing{
		Header: Header{Group: g.id, Index: own.pos.index, Term: own.pos.term, ConfigurationIndex: own.cfg.index, Configuration: own.cfg.data, Tables: true},
		rows:   own.pos.rows, bytes: own.pos.bytes,
		erased: slices.DeleteFunc(own.erased, func(e erased) bool { return e.index < compacted }),
	}
	tables := layered(levels)
	for i := range tables {
		t.listing.Size += tables[i].Size
	}
	g.mu.Lock()
	t.tables = tables
	g.mu.Unlock()
	return nil
}

// shares reports whether the file of a table may contain rows that are not the group's. Only early releases wrote such files.
func (g *GroupState) shares(t pebble.SSTableInfo) bool {
	return t.Virtual || !bytes.HasPrefix(t.Smallest.UserKey, groupKey(g.id)) || !bytes.HasPrefix(t.Largest.UserKey, groupKey(g.id))
}

// layered assigns each level a layer, except that a table of level 0 lies one layer above the older tables that it overlaps.
func layered(levels [][]pebble.SSTableInfo) (all []pinned) {
	slices.SortFunc(levels[0], func(a, b pebble.SSTableInfo) int {
		return cmp.Or(cmp.Compare(a.LargestSeqNum, b.LargestSeqNum), cmp.Compare(a.SmallestSeqNum, b.SmallestSeqNum))
	})
	for level, tables := range slices.Backward(levels) {
		first := len(all)
		for i := range tables {
			t, layer := &tables[i], uint32(lastLevel-level)
			for j := 0; level == 0 && j < i; j++ {
				if bytes.Compare(tables[j].Smallest.UserKey, t.Largest.UserKey) <= 0 && bytes.Compare(t.Smallest.UserKey, tables[j].Largest.UserKey) <= 0 {
					layer = max(layer, all[first+j].Layer+1)
				}
			}
			all = append(all, pinned{Table: Table{Size: t.Size, Layer: layer, Uniform: t.SmallestSeqNum == t.LargestSeqNum}, number: uint64(t.BackingSSTNum)})
		}
	}
	return all
}

func (t *TableSnapshot) path(p *pinned) string {
	return t.g.s.fs.PathJoin(t.dir, fmt.Sprintf("%06d.sst", p.number))
}

func (t *TableSnapshot) link() error {
	s := t.g.s
	if err := s.fs.MkdirAll(t.dir, 0o700); err != nil {
		return err
	}
	for i := range t.tables {
		switch err := s.fs.Link(s.tablePath(t.tables[i].number), t.path(&t.tables[i])); {
		case t.revoked.Load():
			return errRevoked
		case errors.Is(err, fs.ErrNotExist):
			return s.tableError(t.tables[i].number, err)
		case IsNoSpace(err): // rows would make the receiver discard its tables
			return err
		case err != nil:
			return fmt.Errorf("%w: %w", ErrRowsOnly, err)
		}
	}
	return nil
}

// Header returns the header of the snapshot's stream.
func (t *TableSnapshot) Header() Header { return t.listing.Header }

func (t *TableSnapshot) closeRows() error {
	if t.it == nil {
		return nil
	}
	defer t.g.s.readers.leave(t.turn)
	it := t.it
	t.it = nil
	return readError("snapshot", it.Close())
}

// Close releases the snapshot's files.
func (t *TableSnapshot) Close() error {
	t.g.s.saveSums()
	if err := errors.Join(t.closeRows(), t.g.s.fs.RemoveAll(t.dir)); err != nil {
		return err // the next purge tries again
	}
	t.g.mu.Lock()
	defer t.g.mu.Unlock()
	t.g.pins = slices.DeleteFunc(slices.Clone(t.g.pins), func(other *TableSnapshot) bool { return other == t })
	return nil
}

// revokePins removes the files of the group's open snapshots that keep a table which the database no longer uses.
func (g *GroupState) revokePins() (err error) {
	g.mu.Lock()
	pins := map[*TableSnapshot][]pinned{}
	for _, t := range g.pins {
		pins[t] = t.tables
	}
	g.mu.Unlock()
	if len(pins) == 0 {
		return nil
	}
	used := g.s.tableNumbers()
	for t, tables := range pins {
		current := len(tables) > 0 // otherwise they are being listed
		for i := range tables {
			current = current && used[tables[i].number]
		}
		if !current {
			t.revoked.Store(true)
			err = errors.Join(err, g.s.fs.RemoveAll(t.dir))
		}
	}
	return err
}

// tableNumbers returns the numbers of the files that the database uses.
func (s *State) tableNumbers() map[uint64]bool {
	used := map[uint64]bool{}
	for _, t := range s.tablesInUse() {
		used[t.number] = true
	}
	return used
}
