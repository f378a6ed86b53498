package store

import (
	"encoding/binary"
	"errors"
	"io"
	"io/fs"
	"maps"
	"slices"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/chatnode/chatnode/internal/wake"
)

// sumsFile contains { file number u64 | sum } … for the tables that have been copied, so that a daily backup reads only new tables. Pebble
// never reuses the number of a table. Losing the file only repeats work.
const sumsFile = flushPrefix + "table-sums"

// tableSums is the content of sumsFile.
type tableSums struct {
	mu      wake.Mutex
	known   map[uint64]TableSum // nil until the file has been read
	changed bool
}

func (s *State) sumOf(number uint64) (TableSum, bool) {
	s.sums.mu.Lock()
	defer s.sums.mu.Unlock()
	if s.sums.known == nil {
		s.sums.known = map[uint64]TableSum{}
		b, _ := s.readChecked(s.fs.PathJoin(s.dir, sumsFile)) // without the file, the sums are computed again
		for entry := range slices.Chunk(b, 8+len(TableSum{})) {
			if len(entry) == 8+len(TableSum{}) {
				s.sums.known[binary.BigEndian.Uint64(entry)] = TableSum(entry[8:])
			}
		}
	}
	sum, ok := s.sums.known[number]
	return sum, ok
}

// rememberSum must follow a call of sumOf.
func (s *State) rememberSum(number uint64, sum TableSum) {
	s.sums.mu.Lock()
	defer s.sums.mu.Unlock()
	s.sums.known[number], s.sums.changed = sum, true
}

// saveSums stores the sums of the tables that are in use, and forgets the others.
func (s *State) saveSums() {
	s.sums.mu.Lock()
	defer s.sums.mu.Unlock()
	if !s.sums.changed || s.usable() != nil || s.fatal.Err() != nil {
		return
	}
	used := s.tableNumbers()
	maps.DeleteFunc(s.sums.known, func(number uint64, _ TableSum) bool { return !used[number] })
	var b []byte
	for _, number := range slices.Sorted(maps.Keys(s.sums.known)) {
		sum := s.sums.known[number]
		b = append(binary.BigEndian.AppendUint64(b, number), sum[:]...)
	}
	err := s.writeChecked(s.fs.PathJoin(s.dir, sumsFile), b)
	s.sums.changed = err != nil
	if err != nil {
		s.log.Info("failed to store the checksums of table files; they will be computed again after a restart", "err", err)
	}
}

// writeChecked replaces a small file with crc32c u32 | content. The new file is durable once its directory has been synced.
func (s *State) writeChecked(path string, content []byte) error {
	f, err := s.fs.Create(path+".new", vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	_, err = f.Write(append(binary.BigEndian.AppendUint32(nil, crcOf(content)), content...))
	if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	return s.fs.Rename(path+".new", path)
}

// readChecked returns the content that writeChecked has stored, or nil if there is no such file.
func (s *State) readChecked(path string) ([]byte, error) {
	f, err := s.fs.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	b, err := io.ReadAll(f)
	if err := errors.Join(err, f.Close()); err != nil {
		return nil, err
	}
	if len(b) < 4 || binary.BigEndian.Uint32(b) != crcOf(b[4:]) {
		return nil, Corrupt(path, nil)
	}
	return b[4:], nil
}
