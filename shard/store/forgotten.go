package store

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
)

// After a read error, release 0.6.0 could remove a range from the pending list without purging it. Nothing records which one, so all keys
// are purged once whenever an earlier release has used the store.
const (
	// cursorFile contains crc32c u32 | the key at which that purge continues. Earlier releases delete files with its prefix when they open
	// the store, so the purge starts over after a downgrade.
	cursorFile = flushPrefix + "purge-cursor"
	// cursorEnd follows the keys of all Raft groups.
	cursorEnd = "\xff\xff\xff\xff"
	// forgottenStepBytes is the amount of the last level after which a step ends.
	forgottenStepBytes = 8 << 20
)

// PurgeForgotten purges the next part of the keys in which an earlier release may have left erased data, and reports whether to call it
// again. Like [GroupState.Repack], it runs at the paced rate of compactions. It continues after an error or a restart.
func (s *State) PurgeForgotten(ctx context.Context) (more bool, err error) {
	if err := s.usable(); err != nil || s.forgottenPurged.Load() {
		return false, err
	}
	err = s.inBackground(ctx, func() error {
		from, err := s.readCursor()
		if err != nil {
			return err
		}
		if string(from) == cursorEnd {
			s.forgottenPurged.Store(true)
			return nil
		}
		next, err := s.purgeFrom(ctx, from)
		if err != nil {
			return err
		}
		return s.writeCursor(next)
	})
	return !s.forgottenPurged.Load(), readError("purge", err)
}

// purgeFrom purges some keys of the first Raft group that has tables at or after the given key, and returns the key that follows them.
func (s *State) purgeFrom(ctx context.Context, from []byte) (next []byte, _ error) {
	all, err := s.tablesIn(from, []byte(cursorEnd))
	if err != nil {
		return nil, err
	}
	if len(all) == 0 {
		s.log.Info("finished purging the table files of an earlier release", "dir", s.dir)
		return []byte(cursorEnd), nil
	}
	g := shard.GroupID(binary.BigEndian.Uint32(clampLower(all[0].first, from)))
	span, next := keySpan{clampLower(from, machineLower(g)), append(groupKey(g), 0xff)}, groupKey(g+1)
	var size uint64
	for _, t := range byLevel(all)[lastLevel] {
		if size += t.bytes; size >= forgottenStepBytes && bytes.Compare(t.last, span.first) >= 0 && bytes.Compare(t.last, span.last) < 0 {
			span.last, next = t.last, t.end()
			break
		}
	}
	return next, s.compactTargets(ctx, g, []target{{rewrite: rewrite{span, noLevel}}})
}

// forgottenPurged reports whether [State.PurgeForgotten] has passed the group.
func (g *GroupState) forgottenPurged() (bool, error) {
	if g.s.forgottenPurged.Load() {
		return true, nil
	}
	cursor, err := g.s.readCursor()
	return bytes.Compare(cursor, g.upper) >= 0, err
}

// readCursor returns the first key of all if the file is missing or corrupt.
func (s *State) readCursor() ([]byte, error) {
	key, err := s.readChecked(s.fs.PathJoin(s.dir, cursorFile))
	if errors.Is(err, ErrCorrupt) || err == nil && len(key) < fsm.GroupBytes {
		return groupKey(0), nil
	}
	return key, err
}

// writeCursor leaves syncing the directory to the next flush, because a lost update only repeats work.
func (s *State) writeCursor(key []byte) error {
	return s.writeChecked(s.fs.PathJoin(s.dir, cursorFile), key)
}
