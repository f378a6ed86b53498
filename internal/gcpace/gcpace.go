// Package gcpace tunes the garbage collector's target percentage (GOGC) at run time, so that a busy process collects less often
// when memory is available.
package gcpace

import (
	"context"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

// Garbage collection costs CPU time and delays requests that allocate. Collections become more frequent as the load
// rises. To offset that, the heap is allowed to grow with the load, as far as the machine's memory permits.
const (
	interval   = 20 * time.Second // target time between collections, if memory permits
	roomShare  = 16               // extra heap growth is limited to 1/roomShare of the memory
	roomMax    = 1 << 30
	percentMax = 1000 // cap on GOGC, because the live heap may grow before the next sample
	look       = 2 * time.Second
	calm       = 10 * time.Minute // duration of lower load before GOGC is reduced; reusing released memory is slow
)

// Run adjusts GOGC until ctx is canceled. It uses the argument `percent` as the minimum value and raises GOGC under
// load.
func Run(ctx context.Context, percent int) {
	room := min(memory()/roomShare, roomMax)
	samples := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}, {Name: "/gc/heap/live:bytes"}}
	metrics.Read(samples)
	before, now, needed := samples[0].Value.Uint64(), percent, time.Now()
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
		next := growth(percent, allocated-before, live, room)
		before = allocated
		if next >= now {
			needed = time.Now()
		} else if time.Since(needed) < calm {
			next = min(now, growth(percent, room, live, room))
		}
		if next*4 > now*5 || next*5 < now*4 { // skip small changes, because each one briefly stops the world
			debug.SetGCPercent(next)
			now = next
		}
	}
}

// growth returns the GOGC value to use, given the bytes allocated since the last sample and the size of the live heap.
func growth(percent int, allocated, live, room uint64) int {
	wanted := min(allocated*uint64(interval/look), room)
	return max(percent, min(int(100*wanted/max(live, 1)), percentMax))
}
