// Package gcpace tunes the garbage collector's target percentage (GOGC) at run time, so that a busy process collects less often
// when memory is available.
package gcpace

import (
	"context"
	"runtime/debug"
	"runtime/metrics"
	"time"

	"github.com/chatnode/chatnode/internal/tuning/memlimit"
)

// Garbage collection costs CPU time and delays requests that allocate. Collections become more frequent as the load
// rises. To offset that, the heap is allowed to grow with the load, as far as the machine's memory permits. A heap
// that is cheap to collect, such as one that consists of message bytes, gains nothing from growing, and is collected more often.
const (
	intervalMax = 20 * time.Second // longest target time between collections, if memory permits
	costFactor  = 100              // the target time between collections is this multiple of the CPU time that one collection takes
	roomShare   = 16               // extra heap growth is limited to 1/roomShare of the memory
	roomMax     = 1 << 30
	percentMax  = 1000 // cap on GOGC, because the live heap may grow before the next sample
	look        = 2 * time.Second
	calm        = 10 * time.Minute // duration of lower load before GOGC is reduced; reusing released memory is slow
)

// Run adjusts GOGC until ctx is canceled. It uses the argument `percent` as the minimum value and raises GOGC under
// load.
func Run(ctx context.Context, percent int) {
	room := uint64(min(memlimit.Bytes()/roomShare, roomMax))
	samples := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}, {Name: "/gc/heap/live:bytes"}}
	var cost cycleCost
	metrics.Read(samples)
	before, now, needed := samples[0].Value.Uint64(), percent, time.Now()
	var peak uint64 // the most garbage that the load has called for since `needed`
	t := time.NewTicker(look)
	defer t.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-t.C:
		}
		metrics.Read(samples)
		allocated, live := samples[0].Value.Uint64(), samples[1].Value.Uint64()
		interval := min(costFactor*cost.latest(), intervalMax)
		next := growth(percent, uint64(float64(allocated-before)*interval.Seconds()/look.Seconds()), live, room)
		before = allocated
		if garbage := uint64(next) * live / 100; garbage >= peak || time.Since(needed) >= calm {
			peak, needed = garbage, time.Now()
		}
		next = growth(percent, peak, live, room)
		if next*4 > now*5 || next*5 < now*4 { // skip small changes, because each one briefly stops the world
			debug.SetGCPercent(next)
			now = next
		}
	}
}

// growth returns the GOGC value that lets the given amount of garbage accumulate next to the live heap, within the limits.
func growth(percent int, garbage, live, room uint64) int {
	return max(percent, min(int(100*min(garbage, room)/max(live, 1)), percentMax))
}

// cycleCost measures the CPU time of a garbage collection.
type cycleCost struct {
	cycles   uint64
	seconds  float64
	perCycle time.Duration
}

// latest returns the average cost of the collections since the previous call, or the previous result if there were none.
func (c *cycleCost) latest() time.Duration {
	samples := []metrics.Sample{{Name: "/gc/cycles/total:gc-cycles"}, {Name: "/cpu/classes/gc/total:cpu-seconds"}}
	metrics.Read(samples)
	if cycles, seconds := samples[0].Value.Uint64(), samples[1].Value.Float64(); cycles > c.cycles {
		c.perCycle = time.Duration((seconds - c.seconds) / float64(cycles-c.cycles) * float64(time.Second))
		c.cycles, c.seconds = cycles, seconds
	}
	return c.perCycle
}
