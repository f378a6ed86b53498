package store

import (
	"context"
	"errors"
	_ "unsafe" // for go:linkname

	"github.com/cockroachdb/pebble/v2"
)

// manualCompact is the step that [pebble.DB.Compact] repeats for every level. Pebble has no exported way to stop above the last level, and
// a purge that cannot do so rewrites old history for every recent message.
//
// The linker checks the name but not the signature, so TestLinkedPebbleSignature compares it with Pebble's source.
//
//go:linkname manualCompact github.com/cockroachdb/pebble/v2.(*DB).manualCompact
func manualCompact(db *pebble.DB, ctx context.Context, start, end []byte, level int, parallelize bool) error //nolint:revive // db is the receiver

// compactLevel compacts the tables of one level that have keys from lower to upper into the next level, whatever the load. With
// FullDepthPurges, it compacts all levels.
func (e *Engine) compactLevel(ctx context.Context, lower, upper []byte, level int) error {
	defer e.merging.hurry()()
	return e.Fatal.Outlast(func() error {
		if e.FullDepthPurges {
			return e.db.Compact(ctx, lower, upper, false)
		}
		for ctx.Err() == nil {
			if err := manualCompact(e.db, ctx, lower, upper, level, false); !errors.Is(err, pebble.ErrCancelledCompaction) {
				return err
			}
		}
		return ctx.Err()
	})
}
