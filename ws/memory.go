package ws

import (
	"runtime"
	"runtime/debug"
	"time"
)

// Establishing a connection needs more memory than keeping it open. That memory is returned to the operating system after many
// clients have connected and their number has been stable for releaseAfter.
const (
	releaseLeast = 1000 // the minimum number of new connections before memory is returned
	releaseAfter = 30 * time.Second
)

func releaseMemory() {
	runtime.GC() // twice, because each collection only halves the stacks that grew during authentication
	runtime.GC()
	debug.FreeOSMemory()
}

// released tracks when memory was last returned to the operating system.
type released struct {
	at    int // the number of connections when memory was last returned
	seen  int
	since time.Time // the time since which the number of connections has stayed close to the field `seen`
}

// due reports whether memory should be returned now, given that there are n connections.
func (r *released) due(n int, now time.Time) bool {
	r.at = min(r.at, n)
	if n > r.seen+r.seen/100 || n < r.seen-r.seen/100 {
		r.seen, r.since = n, now
		return false
	}
	if n < r.at+max(r.at/5, releaseLeast) || now.Sub(r.since) < releaseAfter {
		return false
	}
	r.at = n
	return true
}
