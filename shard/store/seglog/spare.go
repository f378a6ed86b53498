package seglog

import (
	"errors"
	"path/filepath"
	"strconv"
)

const sparePrefix = "spare-"

// zeroBytes is how much is written at once. The system's cache keeps what one
// write brought as one piece, and accounts all of it as written again whenever a
// part changes.
const zeroBytes = 16 << 10

// spareSpeed is how many bytes a spare grows for each byte of the log, from the
// middle of a segment on: it is ready before the segment is full.
const spareSpeed = 3

// spareFile is a file of zeros that is to become a segment. Zeros that were
// written, not merely allocated, are what makes later syncs cheap: overwriting
// them changes no metadata of the file system.
type spareFile struct {
	name string
	path string
	file File
	size int64
}

func (l *segLog) newSpare() (*spareFile, error) {
	l.mu.Lock()
	l.spareNo++
	name := sparePrefix + strconv.FormatUint(l.spareNo, 10)
	l.mu.Unlock()
	path := filepath.Join(l.dir, name)
	f, err := l.fs.Create(path)
	if err != nil {
		return nil, err
	}
	return &spareFile{name: name, path: path, file: f}, nil
}

// grow writes zeros up to size.
func (s *spareFile) grow(size int64) error {
	zeros := make([]byte, zeroBytes)
	from := s.size
	for s.size < size {
		n := min(int64(len(zeros)), size-s.size)
		if _, err := s.file.WriteAt(zeros[:n], s.size); err != nil {
			return err
		}
		s.size += n
	}
	s.file.WriteBack(from, size-from)
	return nil
}

// finish makes the file durable.
func (s *spareFile) finish() error { return errors.Join(s.file.Sync(), s.file.Close()) }

// makeSpare makes a whole one at once.
func (l *segLog) makeSpare() (name string, err error) {
	s, err := l.newSpare()
	if err != nil {
		return "", err
	}
	if err := s.grow(l.opts.SegmentBytes); err != nil {
		return "", errors.Join(err, s.file.Close(), l.fs.Remove(s.path))
	}
	if err := s.finish(); err != nil {
		return "", errors.Join(err, l.fs.Remove(s.path))
	}
	return s.name, nil
}

// prepareSpare makes the next segment's file beforehand, in step with the current
// one: what is written at once keeps the disk from the log's own syncs, for tens
// of milliseconds. When there is no space the writer will try again; that it
// fails then is what ends the process.
func (l *segLog) prepareSpare() {
	l.mu.Lock()
	ready := l.next != nil || len(l.spares) > 0 || l.usable() != nil
	size := min(l.spareSize(), l.opts.SegmentBytes)
	l.mu.Unlock()
	if ready {
		l.dropGrowing()
		return
	}
	err := l.growSpare(size)
	if err != nil {
		if !l.lacking { // once, not with every write
			l.log.Warn("failed to preallocate a Raft log segment", "err", err)
		}
		l.dropGrowing()
	}
	l.lacking = err != nil
}

// spareSize is how large the next segment's file should be by now; mu is held.
func (l *segLog) spareSize() int64 {
	return spareSpeed * (l.segs[len(l.segs)-1].tail - l.opts.SegmentBytes/2)
}

func (l *segLog) growSpare(size int64) (err error) {
	if size <= 0 {
		return nil
	}
	if l.growing == nil {
		if err := l.room(); err != nil {
			return err
		}
		if l.growing, err = l.newSpare(); err != nil {
			return err
		}
	}
	s := l.growing
	if size > s.size {
		if err := s.grow(size); err != nil {
			return err
		}
	}
	if s.size < l.opts.SegmentBytes {
		return nil
	}
	l.growing = nil
	if err := s.finish(); err != nil {
		return errors.Join(err, l.fs.Remove(s.path))
	}
	l.mu.Lock()
	l.spares = append(l.spares, s.name)
	l.mu.Unlock()
	return nil
}

// dropGrowing gives up a spare that is not complete.
func (l *segLog) dropGrowing() {
	s := l.growing
	if s == nil {
		return
	}
	l.growing = nil
	// What stays is removed at the next start, which finds it too small.
	if err := errors.Join(s.file.Close(), l.fs.Remove(s.path)); err != nil {
		l.log.Warn("failed to remove an incomplete Raft log segment", "file", s.path, "err", err)
	}
}
