package store

import (
	"time"

	"github.com/chatnode/chatnode/internal/mono"
)

// An unthrottled flush would occupy a CPU core for up to a second and delay requests. The flushed memory is not needed
// immediately, so a flush sleeps for most of its duration.
const (
	restEvery = 64 << 10 // bytes of rows written between sleeps
	restShare = 3        // ratio of sleep time to work time
	restMax   = 20 * time.Millisecond
)

// rests throttles one flush of buffered rows to disk by making the flush sleep periodically.
type rests struct {
	s     *State
	bytes int   // bytes of rows written since the last sleep
	since int64 // mono.Now time at which the last sleep ended
}

func (r *rests) wrote(bytes int) {
	if r.bytes += bytes; r.bytes < restEvery {
		return
	}
	if !r.s.mem.scarce() {
		select {
		case <-time.After(min(restShare*mono.Since(r.since), restMax)):
		case <-r.s.stop:
		}
	}
	r.bytes, r.since = 0, mono.Now()
}
