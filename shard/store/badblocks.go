package store

import (
	"regexp"
	"strconv"
	"sync"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// When the checksum of a block fails, Pebble searches for the flipped bit by computing it again for
// every bit: half a second for one of our blocks. Readers of one block take turns, so that twenty of
// them would wait ten seconds to learn the same. A block that has failed once therefore fails at once.

// badBlocks has the error of each block that is known to be damaged, by its blockPlace.
type badBlocks struct{ errs sync.Map }

type blockPlace struct {
	file   string
	offset int64
}

// mismatch finds the offset of a block in Pebble's error, which has no field for it.
var mismatch = regexp.MustCompile(`block (\d+)/\d+: \w+ checksum mismatch`)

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
	return readFile{file, &f.e.badBlocks, name}, nil
}

// readFile is a file that Pebble reads.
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
