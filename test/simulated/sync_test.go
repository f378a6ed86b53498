package simulated

import (
	"errors"
	"log/slog"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2"

	"github.com/chatnode/chatnode/internal/testkit/sim/simdisk"
	"github.com/chatnode/chatnode/shard/store"
)

func TestFailedDirectorySyncWhileOpeningIsAnError(t *testing.T) {
	used := simdisk.New()
	state := must(store.OpenState("/state", store.StateOptions{FS: used.Store().Pebble}))
	check(t, state.Close())
	for failing := int64(1); ; failing++ {
		var syncs atomic.Int64
		disk := used.Clone()
		disk.Hook = func(op simdisk.Op, path string) error {
			if op == simdisk.Sync && path == "/state" && syncs.Add(1) == failing {
				return syscall.EIO
			}
			return nil
		}
		state, err := store.OpenState("/state", store.StateOptions{FS: disk.Store().Pebble})
		if err == nil && syncs.Load() < failing && failing > 1 {
			disk.Hook = nil
			check(t, state.Close())
			return
		}
		if !errors.Is(err, syscall.EIO) {
			t.Fatalf("sync %d of the directory fails, but opening returns %v", failing, err)
		}
	}
}

// A store closes its engine again if the disk turns out to be full during the first attempt.
func TestEngineClosesTwice(t *testing.T) {
	engine := store.NewEngine(store.EngineOptions{FS: simdisk.New().Store().Pebble, Logger: slog.New(slog.DiscardHandler), Fatal: store.NewFatal(nil)})
	var options pebble.Options
	engine.Configure(&options)
	must(engine.Open("/state", &options))
	check(t, errors.Join(engine.Close(), engine.Close()))
}
