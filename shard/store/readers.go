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
