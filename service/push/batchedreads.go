package push

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

const (
	batchGather   = 2 * time.Millisecond   // how long the first read of a batch waits for others
	batchWait     = 100 * time.Millisecond // how long a batch waits for the slowest Raft group on a LAN
	batchReadsMax = 512
)

// batchedReads combines the concurrent reads from leaders into one request per node. Users are notified in bursts, and a request costs more
// than the rows that it reads. Callers repeat on their own what a batch has left unanswered, so a read that fails delays the others only briefly.
type batchedReads struct {
	Router

	mu   sync.Mutex // guards next, and its reads until it is replaced
	next *readBatch // nil if no batch is being gathered
}

type readBatch struct {
	reads []router.GroupRead
	done  chan struct{} // closed when the reads have their responses
}

// Read implements [router.Reader].
func (r *batchedReads) Read(ctx context.Context, req []byte) ([]byte, error) {
	h, _, err := fsm.CutReadHeader(req)
	if m := r.Map(); err == nil && m != nil && h.Level == wire.Leader && h.Key != "" {
		one := []router.GroupRead{{Group: m.GroupOfKey(h.Key), Request: req}}
		if r.try(ctx, one) {
			return one[0].Answer, nil
		}
	}
	return r.Router.Read(ctx, req)
}

// ReadEach implements [router.GroupReader].
func (r *batchedReads) ReadEach(ctx context.Context, reads []router.GroupRead, wait time.Duration) error {
	if len(reads) == 0 || r.try(ctx, reads) {
		return nil
	}
	return r.Router.ReadEach(ctx, reads, wait) // it skips the reads that have been answered
}

// try executes reads as part of a batch, and reports whether all of them have been answered.
func (r *batchedReads) try(ctx context.Context, reads []router.GroupRead) bool {
	r.mu.Lock()
	first := r.next == nil || len(r.next.reads)+len(reads) > batchReadsMax
	if first {
		r.next = &readBatch{done: make(chan struct{})}
	}
	b, at := r.next, len(r.next.reads)
	b.reads = append(b.reads, reads...)
	r.mu.Unlock()
	if first {
		r.run(ctx, b)
	}
	<-b.done
	copy(reads, b.reads[at:])
	return !slices.ContainsFunc(reads, func(q router.GroupRead) bool { return !q.Answered })
}

func (r *batchedReads) run(ctx context.Context, b *readBatch) {
	defer close(b.done)
	mono.Sleep(ctx, batchGather)
	r.mu.Lock()
	if r.next == b {
		r.next = nil
	}
	r.mu.Unlock()
	ctx, cancel := context.WithTimeout(ctx, feedWait/2) // ReadEach would keep trying if no Raft group responds
	defer cancel()
	_ = r.Router.ReadEach(ctx, b.reads, batchWait) // the caller whose read has failed gets the error when it repeats the read
}
