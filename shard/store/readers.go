package store

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
)

// The polling interval and the timeout with which a purge of deleted data waits for open views and snapshots to close.
const (
	readersPoll = 10 * time.Millisecond
	readersWait = time.Minute
)

// readersWaitAtClose is how long closing the state waits for readers, such as a request that has outlived the node's shutdown timeout.
const readersWaitAtClose = 5 * time.Second

// readers counts the open views and snapshots in two counters, called generations. A purge of deleted data directs new
// readers to the other counter, and then waits for the readers that were opened before the purge, because each of them
// keeps the old tables of every Raft group on disk.
type readers struct {
	turn atomic.Uint32
	open [2]atomic.Int64
}

// enter registers a reader and returns the generation (one of two reader counters) in which the reader is counted. Pass
// that value to the method leave. The reader must call enter before accessing any table.
func (r *readers) enter() uint32 {
	turn := r.turn.Load() & 1
	r.open[turn].Add(1)
	return turn
}

func (r *readers) leave(turn uint32) { r.open[turn].Add(-1) }

// wait blocks until all readers that are currently open have been closed. Only one purge may wait at a time.
func (r *readers) wait(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, readersWait)
	defer cancel()
	for range r.open { // wait for both generations, because an earlier purge may have timed out on one
		turn := r.turn.Add(1) & 1
		for r.open[turn^1].Load() > 0 {
			if !mono.Sleep(ctx, readersPoll) {
				return chat.E("purge", chat.Busy, "cannot finish purging deleted data, because readers are still using an older view of the state", nil)
			}
		}
	}
	return nil
}

// enterReader calls [readers.enter] unless the state is closed. It checks that afterwards, so that either the reader sees the closing, or
// [State.awaitReaders] sees the reader.
func (s *State) enterReader() (turn uint32, _ error) {
	turn = s.readers.enter()
	if err := s.usable(); err != nil {
		s.readers.leave(turn)
		return 0, err
	}
	return turn, nil
}

// awaitReaders lets the open readers of a closed state finish, because Pebble panics if it is closed under an iterator.
func (s *State) awaitReaders() {
	ctx, cancel := context.WithTimeout(context.Background(), readersWaitAtClose)
	defer cancel()
	for s.readers.open[0].Load()+s.readers.open[1].Load() > 0 {
		if !mono.Sleep(ctx, readersPoll) {
			return
		}
	}
}
