package simulated

import (
	"errors"
	"log/slog"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"

	"github.com/cockroachdb/pebble/v2"

	"github.com/chatnode/chatnode/shard/store"
	"github.com/chatnode/chatnode/shard/store/seglog"
	"github.com/chatnode/chatnode/test/sim/simdisk"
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

func TestPurgeReturnsWhenTheLogFails(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var purging atomic.Bool
		disk := simdisk.New()
		disk.Hook = func(op simdisk.Op, path string) error {
			if purging.Load() && op == simdisk.Sync && strings.HasSuffix(path, ".log") {
				return syscall.EIO
			}
			return nil
		}
		log := must(seglog.Open("/log", seglog.Options{FS: seglog.On(disk)}))
		defer log.Close()
		group := must(log.Group(1))
		check(t, errors.Join(group.Append([]store.LogEntry{{Index: 1, Term: 1}}), group.WaitDurable(1)))
		synctest.Wait()
		purging.Store(true)
		if err := log.Purge(); !errors.Is(err, syscall.EIO) {
			t.Errorf("the purge returns %v", err)
		}
	})
}

func TestFailedSyncOfANewDirectoryIsAnError(t *testing.T) {
	disk := simdisk.New()
	disk.Hook = func(op simdisk.Op, path string) error {
		if op == simdisk.Sync && path == "/var" {
			return syscall.EIO
		}
		return nil
	}
	if _, err := store.OpenDir(disk.Store(), "/var/lib/chatnode"); !errors.Is(err, syscall.EIO) {
		t.Errorf("opening returns %v", err)
	}
}
