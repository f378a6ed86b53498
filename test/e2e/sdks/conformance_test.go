//go:build e2e

package sdks

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/bench/conformance"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// conform runs the suite for adapters by name, and returns the results of each.
func conform(t *testing.T, adapters map[string]string, patience time.Duration) map[string][]conformance.Result {
	t.Helper()
	names, results := slices.Sorted(maps.Keys(adapters)), map[string][]conformance.Result{}
	cfg := conformance.Config{Binary: clustertest.Binary(t), Patience: patience}
	for _, name := range names {
		cfg.Adapters = append(cfg.Adapters, adapters[name])
	}
	cfg.Report = func(r conformance.Result) { results[names[r.Adapter]] = append(results[names[r.Adapter]], r) }
	if err := conformance.Run(t.Context(), cfg); err != nil {
		t.Fatal(err)
	}
	return results
}

// TestConformance takes all SDKs through the suite on one cluster, so that they share its waits.
func TestConformance(t *testing.T) {
	adapters := map[string]string{}
	for language, build := range map[string]func(*testing.T) map[string]string{"python": pythonAdapters, "kotlin": kotlinAdapters, "dart": dartAdapters} {
		// In a subtest, a missing tool skips only its own language.
		t.Run("build "+language, func(t *testing.T) { maps.Copy(adapters, build(t)) })
	}
	if len(adapters) == 0 {
		t.Skip("no SDK has been built")
	}
	t.Parallel() // only now, so that the builds have the cores, and the other tests run while the suite waits
	for name, results := range conform(t, adapters, conformance.DefaultPatience) {
		var skipped, phoneSteps []string
		for _, r := range results {
			if r.Err != nil {
				t.Errorf("%s fails the step %q: %v", name, r.Step, r.Err)
			}
			if r.Skipped {
				skipped = append(skipped, r.Step)
			}
		}
		if strings.HasPrefix(name, "python") {
			phoneSteps = []string{"background", "offline start"}
		}
		if !t.Failed() && !slices.Equal(skipped, phoneSteps) {
			t.Errorf("%s skips the steps %q, want %q", name, skipped, phoneSteps)
		}
	}
}
