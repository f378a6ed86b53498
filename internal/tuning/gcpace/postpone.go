package gcpace

import (
	"runtime"
	"runtime/debug"
	"runtime/metrics"

	"github.com/chatnode/chatnode/internal/tuning/memlimit"
)

const postponedShare = 8 // while collections are postponed, garbage may fill 1/postponedShare of the memory

// Postpone collects garbage now, and then as rarely as the memory permits, until resume is called. The runtime still collects every two minutes.
// It is for a load generator that is about to measure. With thousands of clients in one process, a collection delays all of them for up to a
// second, which looks like a stalled server.
func Postpone() (resume func()) {
	runtime.GC()
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)
	room := uint64(memlimit.Bytes() / postponedShare)
	before := debug.SetGCPercent(growth(100, room, live[0].Value.Uint64(), room))
	return func() { debug.SetGCPercent(before) }
}
