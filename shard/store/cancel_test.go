package store

import (
	"context"
	"errors"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

func TestCompactionIsCanceledWhileItWaits(t *testing.T) {
	s, opts := newScheduler(1), &pebble.Options{FS: vfs.NewMem(), DisableAutomaticCompactions: true}
	opts.Experimental.CompactionScheduler = s
	db, err := pebble.Open("", opts)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	if err := errors.Join(db.Set([]byte("b"), nil, nil), db.Flush()); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := manualCompact(db, ctx, []byte("a"), []byte("c"), 0, false); !errors.Is(err, context.Canceled) {
		t.Fatalf("the canceled compaction returned %v", err)
	}
	s.begin()
	if err := db.Compact(t.Context(), []byte("a"), []byte("c"), false); err != nil || db.Metrics().Levels[0].TablesCount != 0 {
		t.Errorf("the next compaction returned %v, and left these tables:\n%s", err, db.Metrics())
	}
}
