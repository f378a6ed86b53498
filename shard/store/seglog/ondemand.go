package seglog

import (
	"errors"
	"path/filepath"
)

// filesKept is the number of most recent segments that always stay open, because most readers are near the end of the
// log.
const filesKept = 2

// onDemand is the file of a rarely read segment. The file is opened and closed again for each operation. A log with
// many groups can have more segments than the process has file descriptors.
type onDemand struct {
	fs   FS
	path string
}

func (r onDemand) with(fn func(File) error) error {
	f, err := r.fs.Open(r.path)
	if err != nil {
		return err
	}
	return errors.Join(fn(f), f.Close())
}

// ReadAt implements [File].
func (r onDemand) ReadAt(b []byte, off int64) (n int, err error) {
	err = r.with(func(f File) (err error) {
		n, err = f.ReadAt(b, off)
		return err
	})
	return n, err
}

// WriteAt implements [File].
func (r onDemand) WriteAt(b []byte, off int64) (n int, err error) {
	err = r.with(func(f File) (err error) {
		n, err = f.WriteAt(b, off)
		return err
	})
	return n, err
}

// Sync implements [File].
func (r onDemand) Sync() error { return r.with(File.Sync) }

// WriteBack implements [File]. It does nothing, because nothing is appended to an old log segment that is opened only
// on demand.
func (r onDemand) WriteBack(int64, int64) {}

// Size implements [File].
func (r onDemand) Size() (n int64, err error) {
	err = r.with(func(f File) (err error) {
		n, err = f.Size()
		return err
	})
	return n, err
}

// Close implements [File].
func (r onDemand) Close() error { return nil }

// openOnDemand returns the file of a segment that is not kept open.
func (l *segLog) openOnDemand(s *segment) onDemand {
	return onDemand{l.fs, filepath.Join(l.dir, segName(s.header.number))}
}

// closeOldSegments closes the files of the oldest segments until at most FilesMax remain open. It skips segments that a
// reader or the writer is using, and leaves them for the next call.
func (l *segLog) closeOldSegments() error {
	var files []File
	l.mu.Lock()
	for i := range len(l.segs) - l.opts.FilesMax {
		s := l.segs[i]
		if _, rests := s.file.(onDemand); rests || s.file == nil || s.readers > 0 || s.lastBlock > l.durable {
			continue
		}
		files = append(files, s.file)
		s.file = l.openOnDemand(s)
	}
	l.mu.Unlock()
	var errs []error
	for _, f := range files {
		errs = append(errs, f.Close())
	}
	return errors.Join(errs...)
}
