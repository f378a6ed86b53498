//go:build e2e

package compat

import (
	"log/slog"
	"path/filepath"
	"testing"
	"time"

	"github.com/chatnode/chatnode/bench/chaos"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestChaosWithTwoReleases upgrades, downgrades and finalizes a cluster of the latest release under load, while leaders are killed.
func TestChaosWithTwoReleases(t *testing.T) {
	require.Extended(t)
	old := previousRelease(t)
	cfg := chaos.DefaultConfig()
	cfg.Binary, cfg.OldBinary, cfg.Dir = clustertest.Binary(t), old.binary, filepath.Join(t.TempDir(), "run")
	cfg.Seed, cfg.Faults = 1, []string{"downgrade", "finalize", "kill-leader", "upgrade"}
	cfg.Load, cfg.Calm, cfg.Clients, cfg.Rate = 20*time.Second, 300*time.Millisecond, 8, 10
	cfg.Logger = slog.New(slog.NewTextHandler(t.Output(), nil))
	res, err := chaos.Run(t.Context(), cfg)
	if err != nil || !res.OK {
		t.Fatalf("%v, failures %v\n%v\nto replay: %s", err, res.Failures, res.Check, res.Replay)
	}
	if res.Level != int(old.level) || res.Injected["upgrade"] == 0 || res.Injected["downgrade"] == 0 {
		t.Errorf("the run started at level %d and injected %v", res.Level, res.Injected)
	}
	if res.Injected["finalize"] > 0 && res.FinalLevel != int(fsm.LevelMax) { // on a slow machine, the load can end before its turn
		t.Errorf("the finalized cluster is at level %d", res.FinalLevel)
	}
}
