//go:build e2e

package crash

import (
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/chatnode/chatnode/bench/chaos"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestKill: kill -9 under load of any node, of leaders, of a majority and of all
// nodes at once. The clients are plain SDK clients and get no help; afterwards
// every replica is read in full and the state hashes are compared.
func TestKill(t *testing.T) {
	t.Parallel()
	tests := []struct {
		name   string
		seed   uint64
		faults []string
		inCI   bool
	}{
		{"any node", 1, []string{"kill"}, false},
		{"the leader", 2, []string{"kill-leader"}, true},
		{"a majority", 3, []string{"kill-two"}, false},
		{"all at once", 4, []string{"kill-all"}, true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if !tt.inCI {
				require.Extended(t)
			}
			t.Parallel()
			cfg := chaos.DefaultConfig()
			cfg.Binary, cfg.Dir = clustertest.Binary(t), filepath.Join(t.TempDir(), "run")
			cfg.Seed, cfg.Faults = tt.seed, tt.faults
			cfg.Load, cfg.Calm = 10*time.Second, time.Second
			cfg.Clients, cfg.Conversations, cfg.Rate = 10, 6, 15
			cfg.Logger = slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelError}))
			res, err := chaos.Run(t.Context(), cfg)
			if err != nil {
				t.Fatalf("%v: failures %v\nagain: %s", err, res.Failures, res.Replay)
			}
			if !res.OK {
				t.Errorf("failures %v\n%s\nagain: %s", res.Failures, res.Check, res.Replay)
			}
			if res.Injected[tt.faults[0]] == 0 || res.Check.Acked == 0 || res.Check.Hashes == 0 {
				t.Errorf("nothing was tested: injected %v, %s", res.Injected, res.Check)
			}
		})
	}
}
