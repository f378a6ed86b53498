package rtt

import (
	"slices"
	"sync"
	"time"
)

// Filter estimates the round-trip time to one peer as the lowest of the last three samples. Distance delays every ping, whereas a pause
// of either process delays only those in flight, and must not extend timeouts. It is safe for concurrent use.
type Filter struct {
	Estimate

	mu      sync.Mutex // guards the fields below
	samples [3]time.Duration
	count   uint64
}

// Observe adds a sample. It reports whether the estimate is in doubt, in which case the caller should take another sample at once.
func (f *Filter) Observe(sample time.Duration) (again bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	const size = uint64(len(f.samples))
	f.samples[f.count%size] = sample
	f.count++
	lowest := slices.Min(f.samples[:min(f.count, size)])
	f.Set(lowest)
	return sample >= lanMax && (f.count < size || sample > lowest*3/2)
}
