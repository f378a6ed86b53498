package store

import (
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/chatnode/chatnode/internal/mono"
)

// Merging what much load has left behind would take a processor and the disk for
// minutes, also from the little load that comes after. It has all the time that
// there is, so it is slow, and faster the more tables lie over each other. When they are so many
// that reads suffer, it goes as fast as it can (ADR 0006).
const (
	paceBytes  = 512 << 10 // of merged tables a second, for each that lies over others
	paceLeast  = 4 << 20   // a second, however few they are
	paceBurst  = 50 * time.Millisecond
	paceLayers = 24 // from so many tables over each other on it is not paced
	paceLook   = 250 * time.Millisecond
)

// pacer spreads writes over time.
type pacer struct {
	layers func() int // how many tables lie over each other
	slots  int        // the number of compactions that may run at once, each at the usual rate
	quit   <-chan struct{}
	fatal  *Fatal

	mu     sync.Mutex // guards what follows
	free   int64      // when the bytes so far have had their time, as mono.Now
	looked int64      // when layers was asked last, as mono.Now
	pace   float64    // bytes a second as of then, 0 for no limit
	lifted int64      // the mono.Now time from which there is no limit, 0 for never
}

// liftAfter removes the limit after the duration d, until restore is called.
func (p *pacer) liftAfter(d time.Duration) (restore func()) {
	set := func(at int64) {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.lifted = at
	}
	set(mono.Now() + int64(max(d, 1)))
	return func() { set(0) }
}

// wait returns when n bytes more may be written.
func (p *pacer) wait(n int) {
	d := p.book(n, mono.Now())
	if d <= 0 {
		return
	}
	select {
	case <-time.After(d):
	case <-p.quit:
	case <-p.fatal.Failed():
	}
}

// book gives n bytes their time and says how long to wait for it.
func (p *pacer) book(n int, now int64) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	if time.Duration(now-p.looked) >= paceLook {
		p.looked, p.pace = now, paceOf(p.layers())*float64(max(p.slots, 1))
	}
	if p.pace == 0 || p.lifted != 0 && now >= p.lifted {
		p.free = now
		return 0
	}
	p.free = max(p.free, now-int64(paceBurst)) + int64(float64(n)/p.pace*float64(time.Second))
	return time.Duration(p.free - now)
}

// paceOf is how many bytes a second are merged, 0 for no limit.
func paceOf(layers int) float64 {
	if layers >= paceLayers {
		return 0
	}
	return float64(max(layers*paceBytes, paceLeast))
}

// pacedFS is a file system in which compactions write at the pacer's speed.
type pacedFS struct {
	vfs.FS
	pacer *pacer
}

// Unwrap implements [vfs.FS].
func (f pacedFS) Unwrap() vfs.FS { return f.FS }

// Create implements [vfs.FS].
func (f pacedFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	file, err := f.FS.Create(name, category)
	if err == nil && category == mergeCategory {
		file = pacedFile{file, f.pacer}
	}
	return file, err
}

type pacedFile struct {
	vfs.File
	pacer *pacer
}

// Write implements [vfs.File].
func (f pacedFile) Write(b []byte) (int, error) {
	f.pacer.wait(len(b))
	return f.File.Write(b)
}

// WriteAt implements [vfs.File].
func (f pacedFile) WriteAt(b []byte, at int64) (int, error) {
	f.pacer.wait(len(b))
	return f.File.WriteAt(b, at)
}
