package admin

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"

	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/internal/mono"
)

// SampleEvery is the interval at which a node samples its metrics for the admin console.
const SampleEvery = 15 * time.Second

const samplesMax = 241 // samples for each time range: 240 time steps need 241 samples

// spans are the time ranges, in hours, for which samples are kept. For a range of n hours, every nth sample is kept.
var spans = []int64{1, 6, 24}

// Sample holds a node's metrics at one point in time. Counters are cumulative since the node started.
type Sample struct {
	Tick      int64    `json:"tick"` // Unix time in units of [SampleEvery]
	Appends   float64  `json:"appends"`
	Commits   []uint64 `json:"commits"` // cumulative count for each histogram bound
	Clients   float64  `json:"clients"`
	Syncs     float64  `json:"syncs"`
	SyncTime  float64  `json:"sync_seconds"`
	FreeBytes float64  `json:"free_bytes"`
	Elections float64  `json:"elections"` // elections that the node won
}

// Samples keeps one day of a node's metrics in memory.
type Samples struct {
	metrics prometheus.Gatherer
	log     *slog.Logger
	clock   *clustertime.Clock

	mu     sync.Mutex // guards the fields below
	kept   [][]Sample // indexed like spans
	bounds []float64  // bounds of the commit latency histogram, in seconds
}

// NewSamples returns an empty [Samples]. Call [Samples.Run] to start sampling.
func NewSamples(metrics prometheus.Gatherer, log *slog.Logger, clock *clustertime.Clock) *Samples {
	return &Samples{metrics: metrics, log: log, clock: clock, kept: make([][]Sample, len(spans))}
}

// Run takes samples until ctx is canceled.
func (s *Samples) Run(ctx context.Context) {
	for {
		s.take(s.clock.Now())
		next := SampleEvery - s.clock.Since(s.clock.Now().Truncate(SampleEvery))
		if !mono.Sleep(ctx, next) {
			return
		}
	}
}

func (s *Samples) take(now time.Time) {
	families, err := s.metrics.Gather()
	if err != nil {
		s.log.Debug("failed to collect some metrics", "err", err)
	}
	tick := now.Round(SampleEvery).UnixMilli() / SampleEvery.Milliseconds()
	s.mu.Lock()
	defer s.mu.Unlock()
	one := s.read(families)
	one.Tick = tick
	for i, every := range spans {
		kept := slices.DeleteFunc(s.kept[i], func(old Sample) bool { return old.Tick > tick+1 }) // taken before the clock was set back
		s.kept[i] = kept
		if tick%every != 0 || len(kept) > 0 && kept[len(kept)-1].Tick >= tick {
			continue
		}
		s.kept[i] = append(kept[max(0, len(kept)+1-samplesMax):], one)
	}
}

func (s *Samples) read(families []*dto.MetricFamily) Sample {
	var one Sample
	fields := map[string]*float64{
		"chatnode_proposed_commands_total": &one.Appends,
		"chatnode_connections":             &one.Clients,
		"chatnode_log_syncs_total":         &one.Syncs,
		"chatnode_log_sync_seconds_total":  &one.SyncTime,
		"chatnode_disk_free_bytes":         &one.FreeBytes,
		"chatnode_leaderships_won_total":   &one.Elections,
	}
	for _, f := range families {
		if len(f.GetMetric()) == 0 {
			continue
		}
		m := f.GetMetric()[0]
		if field := fields[f.GetName()]; field != nil {
			*field = m.GetCounter().GetValue() + m.GetGauge().GetValue()
		}
		if f.GetName() == "chatnode_commit_seconds" {
			s.bounds = s.bounds[:0]
			for _, b := range m.GetHistogram().GetBucket() {
				s.bounds = append(s.bounds, b.GetUpperBound())
				one.Commits = append(one.Commits, b.GetCumulativeCount())
			}
		}
	}
	return one
}

// Recent holds a node's samples for one time range.
type Recent struct {
	Samples []Sample  `json:"samples"`
	Bounds  []float64 `json:"bounds"` // bounds of the commit latency histogram, in seconds
}

// Of returns the samples of the last 1, 6 or 24 hours, oldest first.
func (s *Samples) Of(hours int64) Recent {
	s.mu.Lock()
	defer s.mu.Unlock()
	i := max(0, slices.Index(spans, hours))
	return Recent{Samples: slices.Clone(s.kept[i]), Bounds: slices.Clone(s.bounds)}
}
