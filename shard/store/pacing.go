package store

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/net/ratelimit"
	"github.com/chatnode/chatnode/internal/tuning/cpubudget"
)

// The fractions of a core that the store's background work gets at any load.
const (
	flushMinimum      = 0.25
	compactionMinimum = 0.15
	backupMinimum     = 0.1
	copyMinimum       = 0.25
)

const (
	urgentLayers     = 24 // with this many overlapping tables, reads suffer and writes will soon be throttled (ADR 0006)
	countLayersEvery = 250 * time.Millisecond

	compactionBytesPerSec = 8 << 20 // for each concurrent compaction, because the Raft log's syncs wait behind their writes
)

// flushTask paces a flush until writes may have to wait for the memory that it frees.
func (s *State) flushTask() *cpubudget.Task {
	return s.cpu.Task(cpubudget.Flush, func() float64 {
		if s.mem.scarce() {
			return cpubudget.Blocking
		}
		return flushMinimum
	})
}

// InBackground makes the snapshot use the process's CPU budget, except while it is too slow to finish within the given time, or a late
// purge is waiting for it.
func (s *Snapshot) InBackground(within time.Duration) {
	s.task = s.g.s.backupTask(within, func() float64 { return float64(s.sent) / float64(s.header.Size) })
}

// backupTask paces a snapshot of which the function `progress` returns the finished fraction.
func (s *State) backupTask(within time.Duration, progress func() float64) *cpubudget.Task {
	began := mono.Now()
	return s.cpu.Task(cpubudget.Backup, func() float64 {
		// Nothing is due in the first half of the time, and everything at its end.
		due, u := 2*mono.Since(began).Seconds()/within.Seconds()-1, &s.urgency
		if progress() < due || u.awaitsReaders.Load() && u.purgeLate() {
			return cpubudget.Late
		}
		return backupMinimum
	})
}

// copyTask paces the sending or receiving of a replica's tables.
func (s *State) copyTask() *cpubudget.Task {
	return s.cpu.Task(cpubudget.Copy, func() float64 { return copyMinimum })
}

// pacedReader returns a reader for [State.verifyTable] that works for a task, until the function `stopped` returns an error.
func pacedReader(task *cpubudget.Task, stopped func() error) *scrubFile {
	return &scrubFile{window: make([]byte, 0, scrubReadBytes), wait: func(int) error {
		task.Pace()
		return stopped()
	}}
}

// compactionUrgency decides how much CPU time compactions need.
type compactionUrgency struct {
	countLayers       func() int // takes Pebble's mutex
	layers, countedAt atomic.Int64
	purgeLateAt       atomic.Int64 // from mono.Now; 0 while no purge is running
	awaitsReaders     atomic.Bool  // the purge is waiting for views and snapshots to be closed
}

// purging records that a purge is running until done is called, and is late after the duration d.
func (u *compactionUrgency) purging(d time.Duration) (done func()) {
	u.purgeLateAt.Store(mono.Now() + int64(d))
	return func() { u.purgeLateAt.Store(0) }
}

func (u *compactionUrgency) purgeLate() bool {
	at := u.purgeLateAt.Load()
	return at != 0 && mono.Now() >= at
}

func (u *compactionUrgency) minimum() float64 {
	if at := u.countedAt.Load(); at == 0 || mono.Since(at) >= countLayersEvery {
		u.countedAt.Store(mono.Now())
		u.layers.Store(int64(u.countLayers()))
	}
	layers := u.layers.Load()
	if layers >= urgentLayers {
		return cpubudget.Blocking
	}
	if u.purgeLate() {
		return cpubudget.Late
	}
	return max(compactionMinimum, float64(layers)/(2*urgentLayers))
}

// pacedFS is a file system in which compactions leave CPU time and disk bandwidth to users.
type pacedFS struct {
	vfs.FS
	cpu     *cpubudget.Budget
	urgency *compactionUrgency
	disk    *ratelimit.Bytes
}

// Unwrap implements [vfs.FS].
func (f pacedFS) Unwrap() vfs.FS { return f.FS }

// Create implements [vfs.FS].
func (f pacedFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	file, err := f.FS.Create(name, category)
	if err != nil || category != mergeCategory {
		return file, err
	}
	job := cpubudget.Compaction
	if f.urgency.purgeLateAt.Load() != 0 {
		job = cpubudget.Purge
	}
	return pacedFile{file, f, f.cpu.Task(job, f.urgency.minimum)}, nil
}

type pacedFile struct {
	vfs.File
	fs   pacedFS
	task *cpubudget.Task
}

// Write implements [vfs.File].
func (f pacedFile) Write(b []byte) (int, error) {
	f.task.Pace()
	if f.fs.cpu.Serving() && f.fs.urgency.minimum() < cpubudget.Late {
		_ = f.fs.disk.Wait(context.Background(), len(b)) // only a canceled context causes an error
		f.task.Resume()
	}
	return f.File.Write(b)
}
