package seglog

import (
	"crypto/rand"
	"errors"
	"fmt"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/chatnode/chatnode/shard/store"
)

// segment is one file of the log.
type segment struct {
	header segHeader
	seed   uint32
	file   File  // nil until it has one
	tail   int64 // where the next block goes

	live       int64  // bytes of entries that can be read
	stored     int64  // bytes of all entries in the file, including deleted ones
	deadAt     uint64 // block of the last record that made an entry here dead
	firstBlock uint64
	lastBlock  uint64
	readers    int // that use file without the mutex
	sealed     bool
	written    bool // the writer's own: it has the file
}

// count notes a record of n bytes in the file.
func (s *segment) count(kind recordKind, n int) {
	if kind == kindEntry || kind == kindCopy {
		s.stored += int64(n)
	}
}

const segSuffix = ".log"

func segName(number uint64) string { return fmt.Sprintf("%016x%s", number, segSuffix) }

func parseSegName(name string) (number uint64, ok bool) {
	hex, ok := strings.CutSuffix(name, segSuffix)
	if !ok || len(hex) != 16 {
		return 0, false
	}
	n, err := strconv.ParseUint(hex, 16, 64)
	return n, err == nil && segName(n) == name
}

// newSegment begins the next use of a segment file. Appends never wait for the file.
func newSegment(number uint64) *segment {
	s := &segment{header: segHeader{number: number}, tail: segHeadBytes}
	_, _ = rand.Read(s.header.salt[:]) // it does not fail, see its documentation
	s.seed = s.header.seed()
	return s
}

// prepareNext gives the segment after the current one its file and name beforehand:
// that takes two syncs, during which the writer would write nothing.
func (l *segLog) prepareNext() error {
	l.mu.Lock()
	last := l.segs[len(l.segs)-1]
	if l.next != nil || last.file == nil || len(l.spares) == 0 || l.usable() != nil {
		l.mu.Unlock()
		return nil
	}
	s := newSegment(last.header.number + 1)
	l.next, l.naming = s, s
	l.mu.Unlock()
	err := l.activate(s)
	if err != nil { // known before the writer goes on, which would try again
		err = l.fatal.Fail("prepare log segment", err)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.naming = nil
	l.synced.Broadcast()
	return err
}

// ready returns when a segment that is to be written has its file.
func (l *segLog) ready(s *segment) error {
	l.mu.Lock()
	for l.naming == s {
		l.synced.Wait()
	}
	done := s.file != nil
	l.mu.Unlock()
	s.written = true
	if err := l.fatal.Err(); err != nil || done {
		return err
	}
	return l.activate(s)
}

// activate gives a segment its file: a spare one or a new one. The header is
// durable before the file has its name, so a named file without a good header
// is damaged.
func (l *segLog) activate(s *segment) error {
	var spare string
	err := l.withRoom(func() (err error) {
		spare, err = l.takeSpare()
		return err
	})
	if err != nil {
		return err
	}
	from := filepath.Join(l.dir, spare)
	f, err := l.fs.Open(from)
	if err != nil {
		return err
	}
	if err := l.initSegment(f, s, from); err != nil {
		return errors.Join(err, f.Close())
	}
	l.mu.Lock()
	s.file = f
	l.mu.Unlock()
	l.wakeCleaner()
	return nil
}

// withRoom is for writes that may wait for space: nothing of them has been synced. A start
// that finds none fails.
func (l *segLog) withRoom(write func() error) error {
	if !l.open {
		return write()
	}
	return l.opts.Reserve.Await(l.quit, "log", write)
}

// takeSpare gives a spare file, made now where there is none. While there is no space for
// one, a cut may bring one.
func (l *segLog) takeSpare() (string, error) {
	l.mu.Lock()
	if n := len(l.spares); n > 0 {
		spare := l.spares[n-1]
		l.spares = l.spares[:n-1]
		l.mu.Unlock()
		return spare, nil
	}
	l.mu.Unlock()
	if err := l.room(); err != nil {
		return "", err
	}
	return l.makeSpare()
}

// room refuses another file that would take what the next start needs. This start may.
func (l *segLog) room() error {
	if !l.open {
		return nil
	}
	return l.opts.Reserve.Room(uint64(l.opts.SegmentBytes), store.ShareOfLogs)
}

func (l *segLog) initSegment(f File, s *segment, from string) error {
	err := l.withRoom(func() error {
		_, err := f.WriteAt(s.header.encode(), 0)
		return err
	})
	if err != nil {
		return err
	}
	if err := f.Sync(); err != nil {
		return err
	}
	err = l.withRoom(func() error { return l.fs.Rename(from, filepath.Join(l.dir, segName(s.header.number))) })
	if err != nil {
		return err
	}
	return l.fs.SyncDir(l.dir)
}
