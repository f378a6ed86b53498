package store

import (
	"strconv"
	"sync"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// When a block's checksum fails, Pebble searches for a flipped bit by recomputing the checksum for every bit, which
// takes half a second for our block size. Reads of the same block are serialized, so twenty readers would wait ten
// seconds for the same error. The error is therefore cached, and later reads of the block fail immediately.

// badBlocks caches the error of each block that is known to be corrupt, keyed by blockPlace.
type badBlocks struct{ errs sync.Map }

type blockPlace struct {
	file   string
	offset int64
}

func (b *badBlocks) note(file string, err error) {
	if m := mismatch.FindStringSubmatch(err.Error()); m != nil {
		if offset, bad := strconv.ParseInt(m[1], 10, 64); bad == nil {
			b.errs.LoadOrStore(blockPlace{file, offset}, err)
		}
	}
}

// Open implements [vfs.FS].
func (f engineFS) Open(name string, opts ...vfs.OpenOption) (vfs.File, error) {
	file, err := f.FS.Open(name, opts...)
	if err != nil {
		return nil, err
	}
	return readFile{timedFile{file, &f.e.reads}, &f.e.badBlocks, name}, nil
}

// readFile wraps a file that Pebble reads, and fails reads of known corrupt blocks immediately.
type readFile struct {
	vfs.File
	bad  *badBlocks
	name string
}

// ReadAt implements [vfs.File].
func (f readFile) ReadAt(b []byte, offset int64) (int, error) {
	if err, known := f.bad.errs.Load(blockPlace{f.name, offset}); known {
		return 0, err.(error)
	}
	return f.File.ReadAt(b, offset)
}
