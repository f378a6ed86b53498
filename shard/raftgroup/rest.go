package raftgroup

import (
	"time"

	"github.com/chatnode/chatnode/internal/mono"
)

// A new replica gets its group's whole log at once, and would keep a processor from the replicas that clients wait for.
const (
	restEntriesMin = appendEntriesMax / 2 // that only a replica which is behind applies together
	restMax        = 100 * time.Millisecond
	restsMax       = 10 * time.Second // in all, so that it catches up with a busy group, too
)

// restWhileNew gives what makes a replica that has never voted rest for as long as it has worked. One goroutine calls that.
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
