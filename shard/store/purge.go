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
// earlier views and snapshots of rows are closed, and revokes snapshots of tables, because they keep the old tables on disk.
//
// The purge stays within the CPU budget only for the duration `paced`. So does a compaction that it waits for.
func (g *GroupState) PurgePaced(ctx context.Context, index uint64, paced time.Duration) error {
	g.s.purgeMu.Lock()
	defer g.s.purgeMu.Unlock()
	defer g.s.urgency.purging(paced)()
	g.mu.Lock()
	spans, loads := g.uncompacted(index), g.loads
	g.mu.Unlock()
	err := g.compactErased(ctx, spans)
	if err == nil {
		err = g.revokePins()
	}
	if err != nil {
		return err
	}
	g.s.urgency.awaitsReaders.Store(true)
	defer g.s.urgency.awaitsReaders.Store(false)
	if err := g.s.readers.wait(ctx); err != nil {
		return err
	}
	g.mu.Lock()
	if g.loads == loads { // otherwise a snapshot has brought other tables, and their pending purges
		g.erased = slices.DeleteFunc(slices.Clone(g.erased), func(e erased) bool { return e.index <= index })
		g.dirty = true
	}
	g.mu.Unlock()
	return g.Barrier()
}

// CompactErased does the compactions of the pending purges early, so that a [TableSnapshot] taken afterwards contains nothing that was erased
// before the call. The purges stay pending, because the Raft log still has the data. It can fail with [ErrRowsOnly].
func (g *GroupState) CompactErased(ctx context.Context, paced time.Duration) error {
	if err := g.copiesTables(); err != nil {
		return err
	}
	g.mu.Lock()
	index, loads := g.pos.index, g.loads
	spans := g.uncompacted(index) // now, because they may soon be merged with later ones
	g.mu.Unlock()
	if len(spans) == 0 {
		return nil
	}
	if err := g.s.lockPurges(ctx); err != nil {
		return err
	}
	defer g.s.purgeMu.Unlock()
	defer g.s.urgency.purging(paced)()
	if err := g.compactErased(ctx, spans); err != nil {
		return err
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.loads != loads {
		return errRevoked
	}
	g.compacted = max(g.compacted, index+1)
	return nil
}

// lockPurges acquires purgeMu, which another purge may hold for an hour, unless ctx ends first. Its goroutine ends with that purge.
func (s *State) lockPurges(ctx context.Context) error {
	locked := make(chan struct{})
	go func() {
		s.purgeMu.Lock()
		select {
		case locked <- struct{}{}:
		case <-ctx.Done():
			s.purgeMu.Unlock()
		}
	}()
	select {
	case <-locked:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// uncompacted returns the ranges that were erased up to the given log index and may still be in a table. The caller holds g.mu.
func (g *GroupState) uncompacted(index uint64) (spans []target) {
	for _, e := range g.erased {
		if e.index <= index && e.index >= g.compacted {
			span := keySpan{append(groupKey(g.id), e.first...), append(groupKey(g.id), e.last...)}
			spans = append(spans, target{rewrite{span, noLevel}, e.contains})
		}
	}
	return spans
}

// compactErased removes the old rows of the ranges from the group's tables. The caller holds purgeMu.
func (g *GroupState) compactErased(ctx context.Context, spans []target) error {
	if err := g.Barrier(); err != nil { // flush first, or the rows that replace the data would still be only in memory
		return err
	}
	return readError("purge", g.s.compactTargets(ctx, g.id, spans))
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
