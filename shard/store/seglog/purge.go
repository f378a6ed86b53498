package seglog

import (
	"errors"
	"path/filepath"
	"slices"

	"github.com/chatnode/chatnode/shard/store"
)

// Deleted entries stay in their segment file until it is recycled, and even then only the overwritten part is cleared.
// A purge therefore continues the log in a new zero-filled file, copies the live entries there, and removes the older
// files. It keeps full segments that contain only live entries, because the log for an absent replica can be very long.

// purge is a request to remove deleted entries from disk. The goroutine that cleans up old segments executes it.
type purge struct {
	err  error
	done chan struct{}
}

// Purge implements [store.Log].
func (l *segLog) Purge() error {
	l.purging.Lock()
	defer l.purging.Unlock()
	p := &purge{done: make(chan struct{})}
	l.mu.Lock()
	if err := l.usable(); err != nil {
		l.mu.Unlock()
		return err
	}
	l.purge = p
	l.mu.Unlock()
	l.wakeCleaner()
	select {
	case <-p.done:
		return p.err
	case <-l.cleanerDone:
		return errors.Join(l.fatal.Err(), store.ErrClosed)
	case <-l.fatal.Failed():
		return l.fatal.Err()
	}
}

// renew executes the pending request to remove deleted Raft log entries from disk, if there is one.
func (l *segLog) renew() error {
	l.mu.Lock()
	p := l.purge
	l.mu.Unlock()
	if p == nil {
		return nil
	}
	fresh, err := l.freshFile()
	if err == nil {
		if err := l.goOnIn(fresh); err != nil {
			return err
		}
		for victim := l.purgeable(0); victim != nil; victim = l.purgeable(victim.header.number) {
			if l.onlyLive(victim) {
				continue
			}
			if err := l.empty(victim); err != nil {
				return err
			}
		}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.usable() == nil { // otherwise Purge returns the failure, or returns when the cleaner exits
		l.purge, p.err = nil, err
		close(p.done)
	}
	return nil
}

// freshFile creates a spare segment file that has never contained anything but zeros.
func (l *segLog) freshFile() (string, error) {
	if err := l.room(); err != nil {
		return "", err
	}
	return l.makeSpare()
}

// goOnIn continues the Raft log in the new zero-filled file `fresh`, and removes the old segment files that were kept
// for reuse.
func (l *segLog) goOnIn(fresh string) error {
	l.mu.Lock()
	old := l.spares
	l.spares = []string{fresh}
	if l.next != nil { // the next segment already has an old file, so rotate past it
		l.rotate()
	}
	l.purged = l.segs[len(l.segs)-1].header.number
	l.rotate()
	l.mu.Unlock()
	for _, name := range old {
		if err := l.fs.Remove(filepath.Join(l.dir, name)); err != nil {
			return err
		}
	}
	return nil
}

// purgeable returns the next old segment after the given number, or nil if there is none or the log is closing.
func (l *segLog) purgeable(after uint64) *segment {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, s := range l.segs {
		if n := s.header.number; n > after && n <= l.purged && l.usable() == nil {
			return s
		}
	}
	return nil
}

// onlyLive reports whether a sealed segment is mostly full, and its file contains no deleted entries. Those of an earlier use of the
// file would follow the last block.
func (l *segLog) onlyLive(s *segment) bool {
	l.mu.Lock()
	ok := s.live == s.stored && 2*s.live > l.opts.SegmentBytes && s.lastBlock <= l.durable
	l.mu.Unlock()
	if !ok {
		return false
	}
	size, err := s.file.Size()
	if err != nil || size <= s.tail {
		return err == nil
	}
	rest := make([]byte, size-s.tail)
	_, err = s.file.ReadAt(rest, s.tail)
	return err == nil && slices.Max(rest) == 0
}

// empty copies a segment's live entries to the end of the log, waits until the segment is no longer needed, and removes
// its file.
func (l *segLog) empty(s *segment) error {
	if err := l.forward(s); err != nil {
		return err
	}
	l.mu.Lock()
	for l.usable() == nil && !l.isDead(s) {
		l.synced.Wait()
	}
	l.mu.Unlock()
	return l.dropDead()
}
