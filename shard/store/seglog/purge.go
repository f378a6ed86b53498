package seglog

import (
	"errors"
	"path/filepath"

	"github.com/chatnode/chatnode/shard/store"
)

// Deleted entries stay in their segment until it is used again, and what the new entries do
// not reach of it stays for longer. To purge the log is to go on in a file of zeros, to copy
// what still counts there, and to remove all files of before.

// purge is a request to the cleaner, whose goroutine does it.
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
	}
}

// renew does what Purge asks for.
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
		for victim := l.purgeable(); victim != nil; victim = l.purgeable() {
			if err := l.empty(victim); err != nil {
				return err
			}
		}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.usable() == nil { // else Purge sees the end of the cleaner
		l.purge, p.err = nil, err
		close(p.done)
	}
	return nil
}

// freshFile makes a spare file that never had anything but zeros.
func (l *segLog) freshFile() (string, error) {
	if err := l.room(); err != nil {
		return "", err
	}
	return l.makeSpare()
}

// goOnIn makes appends go to a fresh file, and removes the spare ones.
func (l *segLog) goOnIn(fresh string) error {
	l.mu.Lock()
	old := l.spares
	l.spares = []string{fresh}
	if l.next != nil { // it has a file already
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

// purgeable gives a segment that has to go, nil when there is none, or the log ends.
func (l *segLog) purgeable() *segment {
	l.mu.Lock()
	defer l.mu.Unlock()
	if s := l.segs[0]; s.header.number <= l.purged && l.usable() == nil {
		return s
	}
	return nil
}

// empty copies what counts of a segment to the end of the log, waits until nobody needs the
// file, and removes it.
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
