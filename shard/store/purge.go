package store

import (
	"context"
	"slices"
	"time"

	"github.com/chatnode/chatnode/shard"
)

// Purge is [GroupState.PurgePaced] at full speed.
func (g *GroupState) Purge(ctx context.Context, index uint64) error {
	return g.PurgePaced(ctx, index, 0)
}

// PurgePaced compacts the tables that contain data erased up to the given log index, and then removes those ranges from the
// pending list. The caller must first truncate the Raft log past that index and purge the log. It waits until
// earlier views and snapshots are closed, because they keep the old tables on disk.
//
// The purge stays within the CPU budget only for the duration `paced`. So does a compaction that it waits for.
func (g *GroupState) PurgePaced(ctx context.Context, index uint64, paced time.Duration) error {
	g.s.purgeMu.Lock()
	defer g.s.purgeMu.Unlock()
	defer g.s.urgency.purging(paced)()
	if err := g.Barrier(); err != nil { // flush first, or the rows that replace the data would still be only in memory
		return err
	}
	if err := g.compactErased(ctx, index); err != nil {
		return readError("purge", err)
	}
	g.s.urgency.awaitsReaders.Store(true)
	defer g.s.urgency.awaitsReaders.Store(false)
	if err := g.s.readers.wait(ctx); err != nil {
		return err
	}
	g.mu.Lock()
	g.erased = slices.DeleteFunc(slices.Clone(g.erased), func(e erased) bool { return e.index <= index })
	g.dirty = true
	g.mu.Unlock()
	return g.Barrier()
}

// compactErased compacts the ranges that were erased up to the given log index.
func (g *GroupState) compactErased(ctx context.Context, index uint64) error {
	var spans []target
	g.mu.Lock()
	for _, e := range g.erased {
		if e.index <= index {
			span := keySpan{append(groupKey(g.id), e.first...), append(groupKey(g.id), e.last...)}
			spans = append(spans, target{rewrite{span, noLevel}, e.contains})
		}
	}
	g.mu.Unlock()
	return g.s.compactTargets(ctx, g.id, spans)
}

// compactTargets compacts each range down to the deepest level that has an old version of its rows. Another compaction may move
// an old version deeper in the meantime, so every range is probed again until it needs no deeper compaction than it has had.
func (s *State) compactTargets(ctx context.Context, g shard.GroupID, spans []target) (err error) {
	for len(spans) > 0 {
		if spans, err = s.deepen(ctx, spans); err != nil {
			return err
		}
		all, err := s.tablesIn(groupSpan(g))
		if err != nil {
			return err
		}
		if err := s.rewrite(ctx, byLevel(all).plan(spans, groupKey(g))); err != nil {
			return err
		}
	}
	return nil
}
