package bench

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/chatnode/chatnode/client"
)

// twinStartup is the longest wait for the cluster of the other binary.
const twinStartup = 2 * time.Minute

// twin returns a run on a second cluster with the same configuration and another binary. The caller must close its target.
func (r *Run) twin(ctx context.Context, binary string) (*Run, error) {
	ctx, cancel := context.WithTimeout(ctx, twinStartup)
	defer cancel()
	t, err := r.Target.Twin(ctx, binary)
	if err != nil {
		return nil, fmt.Errorf("against: %w", err)
	}
	return &Run{Target: t, Progress: r.Progress, Seed: r.Seed}, nil
}

// searched is one of two clusters with the same messages.
type searched struct {
	*Run
	client  *client.Client
	written time.Time
}

// inTurns measures each kind of query on the cluster and on a second cluster that runs w.Against. Queries alternate between the
// clusters, so that background load affects both equally.
func (w Search) inTurns(ctx context.Context, r *Run) (err error) {
	twin, err := r.twin(ctx, w.Against)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, twin.Target.Close()) }()
	both := [2]searched{{Run: r}, {Run: twin}}
	for i := range both {
		s := &both[i]
		clients, err := s.dial(ctx, 1, nil)
		if err != nil {
			return err
		}
		defer closeAll(clients)
		s.client = clients[0]
		if s.written, err = w.write(ctx, s.Run, s.client, newLanguage(r.Seed)); err != nil {
			return err
		}
	}
	for _, s := range both {
		if err := w.awaitIndex(ctx, s.Run, s.written); err != nil {
			return err
		}
	}
	// A compaction would count as the CPU time of searches.
	if err := each(len(both), len(both), func(i int) error { _, err := both[i].awaitStableFiles(ctx); return err }); err != nil {
		return err
	}
	for _, kind := range newLanguage(r.Seed).queries() {
		if !kind.supportedBy(both[0].client) || kind.operators && !kind.supportedBy(both[1].client) {
			continue
		}
		if err := w.pointInTurns(ctx, both, kind); err != nil {
			return err
		}
	}
	return nil
}

// pointInTurns queries the second cluster with whole words if it does not support prefixes.
func (w Search) pointInTurns(ctx context.Context, both [2]searched, kind queryKind) error {
	res := both[0].result(ctx, "search", kind.label, map[string]any{
		"messages": w.Messages, "conversations": w.Conversations, "samples": w.Samples, "against": both[1].systemVersion(ctx),
	})
	times, hits, begin := [2]*Histogram{NewHistogram(), NewHistogram()}, [2]int{}, time.Now()
	before := [2]time.Duration{both[0].Target.Usage().CPU, both[1].Target.Usage().CPU}
	samples := 0
	for ; samples < w.Samples && time.Since(begin) < kindLong; samples++ {
		words := kind.words()
		queries := [2]client.SearchQuery{kind.query(words), kind.query(words)}
		if !kind.supportedBy(both[1].client) {
			queries[1] = client.SearchQuery{Text: words}
		}
		for _, i := range [2]int{samples % 2, 1 - samples%2} { // each is the first in every other turn
			asked := time.Now()
			found, err := fillPage(ctx, both[i].client, queries[i])
			if err != nil {
				return fmt.Errorf("%s: %w", kind.label, err)
			}
			times[i].Record(time.Since(asked))
			hits[i] += found
		}
	}
	res.count(int64(2*samples), time.Since(begin))
	cpuMS := func(i int) float64 {
		return (both[i].Target.Usage().CPU - before[i]).Seconds() * 1000 / float64(samples)
	}
	cpu, cpuAgainst := cpuMS(0), cpuMS(1)
	res.Values["cpu_ms"], res.Values["cpu_ms_against"] = cpu, cpuAgainst
	if cpuAgainst > 0 { // a short run may end before the next clock tick
		res.Values["cpu_ratio"] = cpu / cpuAgainst
	}
	ours, theirs := times[0].Latency(), times[1].Latency()
	res.Latency["search"], res.Latency["against"] = ours, theirs
	res.Values["hits"], res.Values["hits_against"] = float64(hits[0])/float64(samples), float64(hits[1])/float64(samples)
	res.Values["p50_ratio"], res.Values["p99_ratio"] = ours.P50/theirs.P50, ours.P99/theirs.P99
	return both[0].Sink.Add(res)
}
