package store

import (
	"encoding/binary"
	"maps"
	"slices"
	"sync"

	"github.com/cockroachdb/pebble/v2"

	"github.com/chatnode/chatnode/shard"
)

// Damage describes a corrupt table file of a Raft group.
type Damage struct {
	File     string
	Blocking bool // the corruption blocks compaction or the applying of log entries
}

// damages records the corrupt tables that have been found so far.
type damages struct {
	tell func() // notifies the owner; nil if the owner does not repair corruption

	mu       sync.Mutex      // guards blocking; acquired while Pebble's locks are held
	blocking map[string]bool // by file
}

// note records a corrupt table, and reports whether the corruption is newly found or has just started to block
// compaction or the applying of log entries.
func (d *damages) note(found Damage) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	was, known := d.blocking[found.File]
	if known && (was || !found.Blocking) {
		return false
	}
	if d.blocking == nil {
		d.blocking = make(map[string]bool)
	}
	d.blocking[found.File] = found.Blocking
	if d.tell != nil {
		d.tell()
	}
	return true
}

// found records a corrupt table and logs it once, no matter how many reads hit it.
func (e *Engine) found(file string, cause error) {
	e.badBlocks.note(file, cause)
	if e.damages.note(Damage{File: file}) {
		e.Logger.Error("stored data is corrupt", "of", e.Name, "file", file, "err", cause.Error()) // omit the stack trace
	}
}

// leaveToRepair reports whether err was caused by a corrupt table that the store's owner (the node) will repair. If so,
// it sets [Damage.Blocking] for that table.
func (e *Engine) leaveToRepair(err error) bool {
	info := pebble.ExtractDataCorruptionInfo(err)
	if info == nil || e.OnDamage == nil {
		return false
	}
	e.damages.note(Damage{File: info.Path, Blocking: true})
	return true
}

// LeaveToRepair classifies an error that has halted a group. If a corrupt table caused the error and the store's owner
// (the node) repairs such tables, LeaveToRepair sets [Damage.Blocking] for the table and returns true. The other groups
// can then keep running.
func (s *State) LeaveToRepair(err error) bool { return s.engine.leaveToRepair(err) }

// Damaged returns the Raft groups that use a table in which corruption was found.
func (s *State) Damaged() map[shard.GroupID]Damage {
	d := &s.engine.damages
	d.mu.Lock()
	files := maps.Clone(d.blocking)
	d.mu.Unlock()
	if len(files) == 0 {
		return nil
	}
	groups := make(map[shard.GroupID]Damage)
	for _, t := range s.tablesInUse() {
		if blocking, ok := files[t.file]; ok && !groups[t.group].Blocking {
			groups[t.group] = Damage{File: t.file, Blocking: blocking}
		}
	}
	return groups
}

type tableInUse struct {
	file   string
	number uint64 // of the file
	group  shard.GroupID
	bytes  uint64
}

func (s *State) tablesInUse() (all []tableInUse) {
	if s.usable() != nil {
		return nil
	}
	levels, _ := s.db.SSTables() // fails only with options that read files
	for _, t := range slices.Concat(levels...) {
		all = append(all, tableInUse{
			file:   s.tablePath(uint64(t.BackingSSTNum)),
			number: uint64(t.BackingSSTNum),
			group:  shard.GroupID(binary.BigEndian.Uint32(t.Smallest.UserKey)),
			bytes:  t.Size,
		})
	}
	return all
}
