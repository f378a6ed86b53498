package store

import (
	"time"

	"github.com/chatnode/chatnode/internal/mono"
)

// A flush would keep a processor busy for up to a second, while requests wait for it. There is
// time until the memory is needed, so it rests most of that.
const (
	restEvery = 64 << 10 // bytes of rows
	restShare = 3        // times as long as it has worked
	restMax   = 20 * time.Millisecond
)

// rests are those of one flush.
type rests struct {
	s     *State
	bytes int   // of rows since the last one
	since int64 // which ended then, as mono.Now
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
