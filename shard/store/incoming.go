package store

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/shard"
)

// The directory incoming-GROUP keeps the tables of a snapshot across interruptions, until they are installed:
//
//	SUM-SIZE.part  the first bytes of a table
//	SUM-SIZE.sst   a verified table with the same rows, which Pebble can ingest
//	own.sst        the store's own rows
//	commit         the files to ingest, one line for each layer
//
// Overlapping tables need several ingestions. Once the commit record exists, the installation is therefore completed even after a crash.
// The first ingestion replaces the whole group, so it is safe to repeat them all.
const (
	incomingPrefix = "incoming-"
	partSuffix     = ".part"
	readySuffix    = ".sst"
	ownFile        = "own.sst"
	commitFile     = "commit"
)

// incoming guards the directory of one group.
type incoming struct {
	mu       wake.Mutex           // held by the install that uses the directory
	verified map[TableSum]keySpan // the tables that this process has verified; others may have decayed
}

func (s *State) incomingDir(g shard.GroupID) string {
	return s.fs.PathJoin(s.dir, fmt.Sprintf("%s%d", incomingPrefix, g))
}

func incomingName(t Table) string { return fmt.Sprintf("%s-%d", t.Sum, t.Size) }

// parseIncoming is the inverse of incomingName, for a name with a suffix.
func parseIncoming(name string) (t Table, suffix string, ok bool) {
	sum, rest, _ := strings.Cut(name, "-")
	size, suffix, _ := strings.Cut(rest, ".")
	raw, badSum := hex.DecodeString(sum)
	n, badSize := strconv.ParseUint(size, 10, 64)
	if badSum != nil || badSize != nil || len(raw) != len(t.Sum) {
		return t, "", false
	}
	return Table{Sum: TableSum(raw), Size: n}, "." + suffix, true
}

// incomingGroups returns the groups that have such a directory.
func (s *State) incomingGroups() (all []shard.GroupID, _ error) {
	names, err := s.fs.List(s.dir)
	for _, name := range names {
		if rest, ok := strings.CutPrefix(name, incomingPrefix); ok {
			if g, err := strconv.ParseUint(rest, 10, 32); err == nil {
				all = append(all, shard.GroupID(g))
			}
		}
	}
	slices.Sort(all)
	return all, err
}

// completeInstalls finishes the installations that a crash has interrupted after their commit record.
func (s *State) completeInstalls() error {
	groups, err := s.incomingGroups()
	if err != nil {
		return err
	}
	for _, g := range groups {
		record, err := s.readChecked(s.fs.PathJoin(s.incomingDir(g), commitFile))
		if err == nil && record != nil {
			s.log.Info("completing the installation of a snapshot that an earlier run began", "group", uint32(g))
			err = s.guard("install state", func() error { return s.ingestIncoming(g, string(record)) })
		}
		if err != nil {
			return fmt.Errorf("complete the snapshot of Raft group %d (do not remove its files; if this persists, replace the node): %w", g, err)
		}
	}
	return nil
}

// ingestIncoming carries out a commit record, and removes the directory. Nothing else may write to the group meanwhile.
func (s *State) ingestIncoming(g shard.GroupID, record string) error {
	dir, replaced := s.incomingDir(g), false
	if err := s.syncDir(dir); err != nil {
		return err
	}
	for layer := range strings.Lines(record) {
		var paths []string
		for name := range strings.FieldsSeq(layer) {
			link := s.fs.PathJoin(s.dir, fmt.Sprintf("%s%d-%d.sst", installPrefix, g, s.tables.Add(1))) // Pebble removes the name that it ingests
			if err := s.engine.await(func() error { return vfs.LinkOrCopy(s.fs, s.fs.PathJoin(dir, name), link) }); err != nil {
				return err
			}
			paths = append(paths, link)
		}
		var err error
		if replaced {
			err = s.db.Ingest(context.Background(), paths)
		} else {
			lower, upper := groupSpan(g)
			_, err = s.db.IngestAndExcise(context.Background(), paths, nil, nil, pebble.KeyRange{Start: lower, End: upper})
		}
		if err != nil {
			return err
		}
		replaced = true
	}
	// A record that reappeared after a power failure would undo later writes.
	if err := errors.Join(s.fs.Remove(s.fs.PathJoin(dir, commitFile)), s.syncDir(dir)); err != nil {
		return err
	}
	return s.fs.RemoveAll(dir)
}

func (s *State) syncDir(path string) error { return syncAndClose(s.fs.OpenDir(path)) }

func syncAndClose(f vfs.File, err error) error {
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}

// Interrupted reports whether the group has the files of a snapshot that has not been installed.
func (g *GroupState) Interrupted() bool {
	names, _ := g.s.fs.List(g.s.incomingDir(g.id)) // usually there is no directory
	return len(names) > 0
}

// discardIncoming removes the group's directory. The caller holds its lock.
func (g *GroupState) discardIncoming() error {
	if err := g.s.fatal.Err(); err != nil {
		return err // the directory may have a commit record
	}
	g.incoming.verified = nil
	return g.s.fs.RemoveAll(g.s.incomingDir(g.id))
}

// DiscardIncoming removes the tables of the interrupted snapshots that have received nothing for a time. No purge reaches these files, so
// the owner must call it well within the deadline for deleted data.
func (s *State) DiscardIncoming(idle time.Duration) error {
	groups, err := s.incomingGroups()
	for _, id := range groups {
		g, failed := s.Group(id)
		if failed == nil && g.incoming.mu.TryLock() {
			failed = g.discardIfIdle(idle)
			g.incoming.mu.Unlock()
		}
		err = errors.Join(err, failed)
	}
	return err
}

func (g *GroupState) discardIfIdle(idle time.Duration) error {
	dir := g.s.incomingDir(g.id)
	names, err := g.s.fs.List(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for _, name := range names {
		if info, err := g.s.fs.Stat(g.s.fs.PathJoin(dir, name)); err == nil && time.Since(info.ModTime()).Abs() < idle {
			return nil
		}
	}
	g.s.log.Info("discarding the table files of an interrupted snapshot", "group", uint32(g.id), "files", len(names))
	return g.discardIncoming()
}

// MakeRoom frees the disk space that copies of groups can do without: replaced tables that snapshots keep, and the tables of interrupted
// installs. It does nothing unless the disk is full.
func (s *State) MakeRoom() error {
	if s.reserve == nil || !s.reserve.Full() {
		return nil
	}
	s.mu.Lock()
	groups := slices.Collect(maps.Values(s.groups))
	s.mu.Unlock()
	err := s.DiscardIncoming(0)
	for _, g := range groups {
		err = errors.Join(err, g.revokePins())
	}
	return err
}
