package bench

import (
	"context"
	"slices"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
)

const indexLagMetric = "chatnode_search_index_behind_seconds"

// backlogMetrics show whether the nodes' background work keeps up with the load. The keys are the names of their maxima in a result.
var backlogMetrics = map[string]string{
	"index_lag_max_seconds": indexLagMetric,
	"state_layers_max":      "chatnode_state_layers", // grows while compactions fall behind
}

// watchBacklog samples the [backlogMetrics] of every node each second. The returned function stops the sampling and returns the maxima.
func (r *Run) watchBacklog(ctx context.Context) (stop func() map[string]float64) {
	ctx, cancel := context.WithCancel(ctx)
	result := make(chan map[string]float64, 1)
	go func() {
		most := make(map[string]float64)
		for range mono.Ticks(ctx, time.Second) {
			for name, metric := range backlogMetrics {
				// The workload itself reports a node that is down. A metric that no node shows must not become a 0.
				if values, err := r.Target.Metric(ctx, metric); err == nil && len(values) > 0 {
					most[name] = slices.Max(append(values, most[name]))
				}
			}
		}
		result <- most
	}()
	return func() map[string]float64 {
		cancel()
		return <-result
	}
}
