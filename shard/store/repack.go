package store

import (
	"bytes"
	"context"
	"encoding/binary"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
)

// currentRows returns the key range of a group's head rows, read states, accounts and summaries. Almost every request reads a few of these
// rows at random, so their tables use the fastest compression. They consist largely of hashes, which zstd would not shrink either.
func currentRows(g shard.GroupID) (lower, upper []byte) {
	return fsm.AppendPrefix(nil, uint32(g), fsm.AreaConv+1), fsm.AppendPrefix(nil, uint32(g), fsm.AreaSummary+1)
}

func isCurrentRow(key []byte) bool {
	lower, upper := currentRows(shard.GroupID(binary.BigEndian.Uint32(key)))
	return bytes.Compare(key, lower) >= 0 && bytes.Compare(key, upper) < 0
}

// Repack rewrites two kinds of tables that early releases wrote: those that a group shares with its neighbors, and those in which its current
// rows are compressed with zstd, unless the store fits into the cache. It runs at the paced rate of compactions, and lets purges go first
// after every table.
func (g *GroupState) Repack(ctx context.Context) error {
	s := g.s
	if err := s.usable(); err != nil {
		return err
	}
	if err := g.unshare(ctx); err != nil || s.tableBytes() <= s.cache.size.Load() {
		return readError("repack", err)
	}
	lower, upper := currentRows(g.id)
	levels, err := s.db.SSTables(pebble.WithKeyRangeFilter(lower, upper), pebble.WithProperties())
	if err != nil {
		return readError("repack", err)
	}
	for _, tables := range slices.Backward(levels) { // rewriting a table also replaces the rows above it
		for i := range tables {
			t := &tables[i]
			if !strings.Contains(t.Properties.CompressionStats, "ZSTD") {
				continue
			}
			r := rewrite{keySpan{clampLower(t.Smallest.UserKey, lower), clampUpper(t.Largest.UserKey, upper)}, lastLevel}
			if err := s.inBackground(ctx, func() error { return s.repack(ctx, r, uint64(t.BackingSSTNum)) }); err != nil {
				return readError("repack", err)
			}
		}
	}
	return nil
}

// unshare rewrites the tables whose files may contain the rows of other groups, so that [GroupState.Tables] can copy all files.
func (g *GroupState) unshare(ctx context.Context) error {
	levels, err := g.s.db.SSTables(pebble.WithKeyRangeFilter(groupSpan(g.id)))
	all := slices.Concat(levels...)
	for i := 0; err == nil && i < len(all); i++ {
		if g.shares(all[i]) {
			key := clampLower(all[i].Smallest.UserKey, appliedKey(g.id))
			err = g.s.inBackground(ctx, func() error {
				return g.s.repack(ctx, rewrite{keySpan{key, key}, lastLevel}, uint64(all[i].BackingSSTNum))
			})
		}
	}
	return err
}

// inBackground runs one step of a long series of rewrites between two purges.
func (s *State) inBackground(ctx context.Context, step func() error) error {
	s.purgeMu.Lock()
	began := mono.Now()
	err := step()
	s.purgeMu.Unlock()
	if err == nil && s.layers() > mergeLayers { // ordinary compactions get half of the time
		mono.Sleep(ctx, mono.Since(began))
	}
	return err
}

// repack runs a rewrite, unless a compaction has already replaced the table with the given number.
func (s *State) repack(ctx context.Context, r rewrite, table uint64) error {
	all, err := s.tablesIn(r.first, r.end())
	if err != nil || !slices.ContainsFunc(all, func(t tableSpan) bool { return t.number == table }) {
		return err
	}
	return s.rewrite(ctx, []rewrite{r})
}
