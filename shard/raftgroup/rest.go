package raftgroup

import (
	"time"

	"github.com/chatnode/chatnode/internal/mono"
)

// A new replica receives its group's whole log at once. These limits throttle the new replica, so that it does not take
// a CPU core away from the replicas that serve clients.
const (
	restEntriesMin = appendEntriesMax / 2 // only a replica that is catching up applies this many entries at once
	restMax        = 100 * time.Millisecond
	restsMax       = 10 * time.Second // total sleep time, limited so that the replica also catches up with a busy group
)

// restWhileNew returns a function that throttles a new replica, which is one that has never been a voter. The function
// sleeps for as long as the replica has just spent working. Only one goroutine may call the function.
func (g *group) restWhileNew() func(began time.Time) {
	left := restsMax
	return func(began time.Time) {
		if g.host.deps.Watermarks == nil || g.promised.Load() || left <= 0 {
			return
		}
		rest := min(time.Since(began), restMax)
		left -= rest
		mono.Sleep(g.host.ctx, rest)
	}
}
