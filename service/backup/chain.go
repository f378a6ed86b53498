package backup

import (
	"cmp"
	"slices"
	"time"

	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// chain is one way to restore a Raft group: a snapshot, and the log entries that follow it without a gap (invariant B5).
type chain struct {
	snapshot Group
	stream   stream
	key      *Key
	sections []section
	index    uint64    // last log index that the snapshot and the incremental backups cover
	until    time.Time // like Point.Until, for this group
	done     bool      // true if later incremental backups are not needed for this group

	// broken is why the chain ends before writes that were, or may have been, backed up. The sections after the break are stranded, and
	// reach the index `wanted`.
	broken   error
	stranded []section
	wanted   uint64

	replaced *chain          // the chain that came before, if the snapshot is that of an incremental backup
	omitted  map[string]bool // the table objects that a [Detour] leaves out
}

// chain returns the chain that consists of the backup's snapshot of a Raft group.
func (f *Full) chain(g shard.GroupID) chain {
	snapshot := &f.Groups[g-1]
	return chain{snapshot: *snapshot, stream: f.stream(snapshot), key: f.Key, index: snapshot.Index, until: f.Started}
}

// extend appends a section that continues the chain.
func (c *chain) extend(s section) {
	c.index = s.Last
	if s.Bytes > 0 {
		s.before = c.until
		c.sections = append(c.sections, s)
	}
}

// restart begins a new chain with the snapshot of an incremental backup.
func (c *chain) restart(snap *snapshot, k *Key) {
	old := *c
	c.snapshot, c.stream, c.key = snap.Group, stream{snap.dir(), snap.Parts, k != nil}, k
	c.sections, c.index, c.replaced = nil, snap.Index, &old
}

// breakOff records that an incremental backup cannot be read, so the chain may lack entries.
func (c *chain) breakOff(why error) {
	if !c.done {
		c.broken = cmp.Or(c.broken, why)
	}
}

// strand records a section that does not continue the chain.
func (c *chain) strand(s section, why error) {
	c.breakOff(why)
	c.wanted = max(c.wanted, s.Last)
	if s.Bytes > 0 {
		c.stranded = append(c.stranded, s)
	}
}

// mend clears a break if the chain lacks nothing after all. Call it after a section that has left no gap. A second continuous backup or a
// later snapshot may have supplied the entries, or there were none.
func (c *chain) mend() {
	if c.index >= c.wanted {
		c.broken, c.stranded = nil, nil
	}
}

// reach records that the restored state of this Raft group includes every write acknowledged before the incremental backup with the header
// h started.
func (c *chain) reach(h *header, at time.Time) {
	if !c.done && h.Started.After(c.until) {
		c.until, c.done = h.Started, !at.IsZero() && h.Started.After(at)
	}
}

// cutBefore ends the chain before the section at an index of its sections.
func (c *chain) cutBefore(i int) {
	first := c.sections[i]
	c.index, c.until, c.sections = max(first.After, c.snapshot.Index), first.before, slices.Clip(c.sections[:i])
	if i > 0 { // sections may overlap
		c.index = max(c.index, c.sections[i-1].Last)
	}
}

// tableObject returns the object that stores a table of the chain's snapshot.
func (c *chain) tableObject(s salt, t store.Table) object {
	name := s.nameOfTable(t)
	return object{name: tableDir(c.snapshot.Group, c.key) + name, size: c.snapshot.Tables.Objects[name]}
}
