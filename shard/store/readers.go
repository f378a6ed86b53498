package store

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
)

// How a purge waits for readers.
const (
	readersPoll = 10 * time.Millisecond
	readersWait = time.Minute
)

// readers counts the open views and snapshots of a group in turns, so that a purge can wait for those that were
// opened before it: they keep old tables on disk.
type readers struct {
	turn atomic.Uint32
	open [2]atomic.Int64
}

// enter counts a reader, which leaves by the number that it gets. It looks at the tables only after that.
func (r *readers) enter() uint32 {
	turn := r.turn.Load() & 1
	r.open[turn].Add(1)
	return turn
}

func (r *readers) leave(turn uint32) { r.open[turn].Add(-1) }

// wait returns when the readers of now are gone. One purge waits at a time.
func (r *readers) wait(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, readersWait)
	defer cancel()
	for range r.open { // first those whom a purge before has not waited for
		turn := r.turn.Add(1) & 1
		for r.open[turn^1].Load() > 0 {
			if !mono.Sleep(ctx, readersPoll) {
				return chat.E("purge", chat.Busy, "readers are still using an older view of the state", nil)
			}
		}
	}
	return nil
}
