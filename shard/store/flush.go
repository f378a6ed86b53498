package store

import (
	"context"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store/rowbuf"
)

// flushPrefix begins the names of the tables that a flush writes, as installPrefix.
const flushPrefix = "flush-"

// flusher writes layers while there is too much in memory.
func (s *State) flusher() {
	for {
		select {
		case <-s.stop:
			return
		case <-s.fatal.Failed():
			return
		case <-s.mem.kick:
		}
		for s.mem.used.Load() > s.mem.flushAt {
			g := s.largest()
			if g == nil {
				break
			}
			if err := g.Barrier(); err != nil {
				return // it was told as fatal
			}
			if !s.waitForMerges() {
				return
			}
		}
	}
}

// largest gives the group with the most in its active layer.
func (s *State) largest() *GroupState {
	s.mu.Lock()
	defer s.mu.Unlock()
	var most int64
	var largest *GroupState
	for _, g := range s.groups {
		if n := g.activeBytes(); n > most {
			most, largest = n, g
		}
	}
	return largest
}

func (g *GroupState) activeBytes() int64 {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.active == nil {
		return 0
	}
	return g.active.buf.Bytes()
}

// Barrier returns when everything committed before the call is durable.
func (g *GroupState) Barrier() error {
	if err := g.s.usable(); err != nil {
		return err
	}
	return g.barrier()
}

func (g *GroupState) barrier() error {
	g.s.flushMu.Lock()
	defer g.s.flushMu.Unlock()
	if err := g.s.fatal.Err(); err != nil {
		return err
	}
	return g.flush()
}

// flush makes a table of what the group has in memory. The caller holds flushMu.
//
// Position, configuration and rows become visible and durable together, since
// they are ingested together: what a crash leaves is the result of a prefix.
func (g *GroupState) flush() error {
	l, own, seq, ok := g.freeze()
	if !ok {
		return nil
	}
	err := g.s.guard("flush state", func() error {
		all, err := g.s.tablesIn(groupSpan(g.id))
		if err != nil {
			return err
		}
		t := g.s.flushTables(g.id, l.bytes())
		t.splits = columnSplits(g.id, all, l.bytes())
		if len(t.splits) > len(fixedSplits(g.id)) { // there are columns, so split further only where rows are concentrated
			t.limit *= 3
		}
		if err := t.putLayer(l, own); err != nil {
			return err
		}
		g.mu.Lock()
		g.ingestSeq = seq
		g.mu.Unlock()
		if l != nil && l.buf.Bytes() >= loadBytes {
			g.s.loaded.Store(mono.Now())
		}
		g.s.engine.merging.flushing(g.s.mergeIn(l))
		return g.s.db.Ingest(context.Background(), t.paths)
	})
	if err != nil {
		return err
	}
	g.mu.Lock()
	g.frozen = nil
	g.mu.Unlock()
	g.s.release(l)
	g.s.cache.fit(g.s.tableBytes())
	return nil
}

// flushTables returns a writer for rows that take `size` bytes of memory. They take about a third of that on disk.
func (s *State) flushTables(g shard.GroupID, size uint64) *tables {
	t := &tables{s: s, fs: patientFS{s.fs, s.engine}, prefix: flushPrefix, group: g, level: 0, limit: max(columnBytesMin, size/(2*columnsMax))}
	t.room = func() error {
		t.room = nil // one check covers all the tables
		return s.engine.await(func() error { return s.reserve.Room(size, ShareOfFlushes) })
	}
	return t
}

// guard calls fn, which writes to the engine, and makes an error of it the failure.
func (s *State) guard(op string, fn func() error) error {
	return s.fatal.Outlast(func() error { return s.fatal.Guard(op, fn) })
}

// freeze takes the active layer away from the batches. l is nil when batches
// have changed nothing but the position; ok is false when there is nothing new.
func (g *GroupState) freeze() (l *layer, own storeRows, seq uint64, ok bool) {
	g.writeMu.Lock()
	defer g.writeMu.Unlock()
	g.mu.Lock()
	defer g.mu.Unlock()
	if !g.dirty {
		return nil, own, 0, false
	}
	if l = g.active; l != nil {
		l.end = g.end
	}
	g.frozen, g.active, g.end, g.dirty = l, nil, 0, false
	g.frozenSeq++
	own = storeRows{pos: g.pos, cfg: g.cfg, erased: g.erased, purged: g.noted && len(g.erased) == 0}
	g.noted = len(g.erased) > 0
	return l, own, g.frozenSeq, true
}

// putLayer writes the store's rows, which come before all others, and those of l.
func (t *tables) putLayer(l *layer, own storeRows) error {
	if err := t.putOwn(own); err != nil {
		return err
	}
	if l != nil {
		lower, upper := groupSpan(t.group)
		snap := l.buf.At(l.end)
		task := t.s.flushTask()
		var c rowbuf.Cursor
		for c.Reset(&snap, lower, upper, false); c.Valid(); c.Next() {
			val, deleted := c.Val()
			if err := t.put(c.Key(), val, deleted); err != nil {
				return err
			}
			task.Row()
		}
	}
	return t.close()
}
