//go:build e2e

package crash

import (
	"errors"
	"log/slog"
	"path/filepath"
	"testing"
	"time"

	"github.com/chatnode/chatnode/bench/chaos"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestChaosWithLimits kills nodes that have little memory and few descriptors, and briefly takes the remaining descriptors away.
func TestChaosWithLimits(t *testing.T) {
	require.Extended(t)
	cfg := chaos.DefaultConfig()
	cfg.Binary, cfg.Dir = clustertest.Binary(t), filepath.Join(t.TempDir(), "run")
	cfg.MemoryMiB, cfg.Descriptors, cfg.Faults = 256, 256, []string{"descriptors", "kill"}
	cfg.Load, cfg.Calm, cfg.Clients, cfg.Rate = 12*time.Second, 300*time.Millisecond, 8, 10
	cfg.Logger = slog.New(slog.NewTextHandler(t.Output(), nil))
	res, err := chaos.Run(t.Context(), cfg)
	if errors.Is(err, chaos.ErrMeans) {
		require.Missing(t, "root")
	}
	if err != nil || !res.OK {
		t.Fatalf("%v, failures %v\n%v\nto replay: %s", err, res.Failures, res.Check, res.Replay)
	}
	if res.Injected["descriptors"] == 0 || res.Check.Acked == 0 {
		t.Errorf("nothing was tested: injected %v, %s", res.Injected, res.Check)
	}
}
