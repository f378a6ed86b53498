package store

import (
	"context"
	"errors"
	"log/slog"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/chatnode/chatnode/internal/testkit/wait"
)

// abandonCompaction returns an engine that has picked a compaction but not started it, and whose caller has stopped waiting.
func abandonCompaction(t *testing.T) *Engine {
	t.Helper()
	e := NewEngine(EngineOptions{FS: vfs.NewMem(), Logger: slog.New(slog.DiscardHandler), Fatal: NewFatal(nil)})
	opts := &pebble.Options{DisableAutomaticCompactions: true}
	e.Configure(opts)
	db, err := e.Open("", opts)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(db.Set([]byte("b"), nil, nil), db.Flush()); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error)
	go func() { done <- e.compactLevel(ctx, []byte("a"), []byte("c"), 0) }()
	wait.True(t, "the compaction is picked", func() bool { picked, _ := db.GetWaitingCompaction(); return picked })
	cancel()
	if err := <-done; !errors.Is(err, context.Canceled) {
		t.Fatalf("the canceled compaction returned %v", err)
	}
	return e
}

func TestCompactionIsCanceledWhileItWaits(t *testing.T) {
	e := abandonCompaction(t)
	defer e.Close()
	e.Begin()
	if err := e.Compact(t.Context(), []byte("a"), []byte("c")); err != nil || e.db.Metrics().Levels[0].TablesCount != 0 {
		t.Errorf("the next compaction returned %v, and left these tables:\n%s", err, e.db.Metrics())
	}
}

func TestCloseEndsAbandonedCompaction(t *testing.T) {
	if err := abandonCompaction(t).Close(); err != nil {
		t.Error(err)
	}
}
