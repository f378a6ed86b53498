package main

import (
	"fmt"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/test/sim"
	"github.com/chatnode/chatnode/test/sim/simdisk"
)

const (
	diskFaultMax = 6 * time.Second
	failStopMax  = 30 * time.Second // from a failed write of the Raft log or the state to the exit
)

// harm allows the running process to exit soon, because its disk has failed. The next process must start normally.
func (p *place) harm() *sim.Process {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.harmed, p.harmedAt = p.Process(), time.Now()
	return p.harmed
}

// isPebbleLog reports whether a file is the write-ahead log of the state or the search index. It must not fail, because Pebble would then
// wait with its mutex locked.
func isPebbleLog(path string) bool { return strings.HasSuffix(path, ".log") && !sim.IsLog(path) }

func failSync(x *injection, p *place) error  { return x.failOnce(p, simdisk.Sync, "", func() {}) }
func tearWrite(x *injection, p *place) error { return x.failOnce(p, simdisk.Write, "", func() {}) }

// failedIndex is the process whose search index has had a disk error. It stops indexing, and asks the operator for a restart.
type failedIndex struct{ atomic.Pointer[sim.Process] }

func (f *failedIndex) note(p *place, path string) {
	if strings.HasPrefix(path, sim.DataDir+"/search") {
		f.Store(p.Process())
	}
}

func (f *failedIndex) restart(x *injection, p *place) {
	if f.Load() == p.Process() && p.available() {
		_ = restart(x, p) // idle if the process has just exited
	}
}

// failOnce calls begin, and fails one operation on a path with the given prefix with EIO. If that was in the Raft log or the state, the
// process must exit (G10).
func (x *injection) failOnce(p *place, kind simdisk.Op, prefix string, begin func()) error {
	var left atomic.Int64
	left.Store(x.rnd.Int64N(20))
	var doomed atomic.Pointer[sim.Process]
	var index failedIndex
	defer index.restart(x, p)
	remove := p.Intercept(func(op simdisk.Op, path string) error {
		if op != kind || !strings.HasPrefix(path, prefix) || isPebbleLog(path) || left.Add(-1) != -1 {
			return nil
		}
		x.note("%s: %s %s fails", p.ID(), op, path)
		index.note(p, path)
		process := p.harm()
		harmless := strings.Contains(path, "/spare-") || strings.Contains(path, "purge-cursor") || strings.Contains(path, "table-sums") // no entries or rows
		if !harmless && (sim.IsLog(path) || strings.HasPrefix(path, sim.DataDir+"/state")) {
			doomed.Store(process)
		}
		return syscall.EIO
	})
	begin()
	mono.Sleep(x.active, diskFaultMax)
	remove()
	if left.Load() >= 0 {
		return errIdle
	}
	if process := doomed.Load(); process != nil {
		select {
		case <-process.Exited():
		case <-time.After(failStopMax):
			return fmt.Errorf("%s still runs %v after a failed %s", p.ID(), failStopMax, kind)
		}
	}
	return nil
}

// failRead fails one read of a table or of the Raft log with EIO. The process may exit, but must not take the error for missing data.
func failRead(x *injection, p *place) error {
	var left atomic.Int64
	left.Store(x.rnd.Int64N(pick[int64](x.rnd, 5, 100)))
	var index failedIndex
	defer index.restart(x, p)
	var damaged atomic.Bool
	disk := p.Disk()
	hook := func(path string) error {
		if !strings.HasSuffix(path, ".sst") && !sim.IsLog(path) || disk != p.Disk() || left.Add(-1) != -1 {
			return nil
		}
		x.note("%s: read %s fails", p.ID(), path)
		index.note(p, path)
		p.harm()
		if sim.IsLog(path) { // a node treats an unreadable entry as corrupt
			damaged.Store(true)
			p.allowFailure(true)
		}
		return syscall.EIO
	}
	if p == x.spare || !p.Serving() || !disk.ReadHook.CompareAndSwap(nil, &hook) {
		return errIdle
	}
	defer disk.ReadHook.Store(nil)
	mono.Sleep(x.active, diskFaultMax)
	if left.Load() >= 0 {
		return errIdle
	}
	if damaged.Load() {
		return x.awaitRepair(p)
	}
	return nil
}

// during intercepts the disk operations of a place for a while. The fault is idle unless the hook reports that it has acted.
func (x *injection) during(p *place, hook func(op simdisk.Op, path string) (acted bool, err error)) error {
	var injected atomic.Bool
	remove := p.Intercept(func(op simdisk.Op, path string) error {
		acted, err := hook(op, path)
		injected.CompareAndSwap(false, acted)
		return err
	})
	x.last(diskFaultMax)
	remove()
	x.note("the disk of %s works again", p.ID())
	if !injected.Load() {
		return errIdle
	}
	return nil
}

// noSpace acts like an exhausted quota, which the free space does not show.
func noSpace(x *injection, p *place) error {
	x.note("the writes of %s fail with ENOSPC", p.ID())
	x.lackedSpace.Store(true)
	return x.during(p, func(op simdisk.Op, path string) (bool, error) {
		if op != simdisk.Write || isPebbleLog(path) {
			return false, nil
		}
		p.harm()
		return true, syscall.ENOSPC
	})
}

func full(x *injection, p *place) error {
	defer x.fillDisk(p, pick[int64](x.rnd, 1<<20, 20<<20, 100<<20))()
	mono.Sleep(x.repair, time.Second) // until the node has looked
	x.last(diskFaultMax)
	return nil
}

func (x *injection) fillDisk(p *place, free int64) (heal func()) {
	x.note("the disk of %s has %d bytes free", p.ID(), free)
	x.lackedSpace.Store(true)
	p.change(func() { p.fillers++ })
	p.Disk().SetFree(free)
	return func() {
		x.note("the disk of %s has space again", p.ID())
		p.Disk().SetFree(simdisk.Capacity)
		p.harm()
		p.change(func() { p.fillers-- })
	}
}

func slowDisk(x *injection, p *place) error {
	d := x.between(50*time.Millisecond, pick(x.rnd, 500*time.Millisecond, time.Second)).Round(time.Millisecond)
	return x.hold(diskFaultMax, p.SlowSyncs(d), "a sync of %s takes %v", p.ID(), d)
}

func slowReads(x *injection, p *place) error {
	d := x.between(10*time.Millisecond, 500*time.Millisecond).Round(time.Millisecond)
	return x.hold(diskFaultMax, p.SlowReads(d), "a table read of %s takes %v", p.ID(), d)
}

func stallDisk(x *injection, p *place) error {
	d := x.between(time.Second, 10*time.Second).Round(time.Millisecond)
	x.note("the next log sync of %s takes %v", p.ID(), d)
	var stalled atomic.Bool
	err := x.during(p, func(op simdisk.Op, path string) (bool, error) {
		if op == simdisk.Sync && sim.IsLog(path) && !stalled.Swap(true) {
			p.harm() // several stalls together can exceed what the node tolerates
			mono.Sleep(x.active, d)
		}
		return false, nil
	})
	if stalled.Load() {
		return nil
	}
	return err
}
