package pebblelog

import (
	"context"
	"fmt"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/chatnode/chatnode/shard/store"
)

// stopWrites is the maximum number of memtables. Pebble keeps stopWrites+1 write-ahead log files for recycling.
const stopWrites = 4

// Purge implements [store.Log].
func (l *pebbleLog) Purge() error {
	if err := l.open(); err != nil {
		return err
	}
	l.purging.Lock()
	defer l.purging.Unlock()
	l.fs.fresh.Store(true)
	defer l.fs.fresh.Store(false)
	for range stopWrites + 3 { // each flush starts a new file; cycle through the recycled files, the current one and their successors
		if err := l.fatal.Outlast(l.db.Flush); err != nil {
			return fmt.Errorf("purge deleted entries from the Raft log files: %w", err)
		}
	}
	return l.engine.Compact(context.Background(), nil, []byte{0xff})
}

// freshFS is a file system that makes Pebble create new files instead of recycling old ones while the field `fresh` is
// set. A recycled file would keep stale data past the part that is overwritten.
type freshFS struct {
	vfs.FS
	fresh *atomic.Bool
}

// Unwrap implements [vfs.FS].
func (f freshFS) Unwrap() vfs.FS { return f.FS }

// ReuseForWrite implements [vfs.FS].
func (f freshFS) ReuseForWrite(from, to string, category vfs.DiskWriteCategory) (vfs.File, error) {
	if !f.fresh.Load() {
		return f.FS.ReuseForWrite(from, to, category)
	}
	file, err := f.Create(to, category)
	if err != nil {
		return nil, err
	}
	return file, f.Remove(from)
}

var _ store.Log = (*pebbleLog)(nil)
