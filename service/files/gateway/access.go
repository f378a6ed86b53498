package gateway

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/internal/contain"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

// accesses batches the permission checks for attachments. In a large channel, all viewers request an image at the same time, and browsers
// do not retry after a busy error. Each conversation therefore has one read in flight, and all requests that arrive meanwhile share the
// next read. The shared read starts after all of its requests arrived, so its result is as fresh as the result of a separate read.
//
// No check falls back to a replica, because a leader that this node cannot reach may have removed the member.
type accesses struct {
	ask     func(context.Context, reads.FileQuery) ([]reads.FileAccess, error)
	running sync.WaitGroup

	mu     sync.Mutex // guards queues, and each batch until it is sent
	queues map[chat.ConvID][]*batch
}

// A waiting request counts against the node's request limit. These limits on waiting permission checks keep a conversation without a Raft
// leader from exhausting that limit.
const (
	accessTimeout = 10 * time.Second
	batchesMax    = 4 // waiting batches per conversation
)

// batch holds the permission checks that share one read.
type batch struct {
	ctx     context.Context // canceled when no request is waiting any more
	cancel  context.CancelFunc
	waiting int
	asks    []reads.FileAsk

	done    chan struct{} // closed once answers and err are set
	answers []reads.FileAccess
	err     error
}

func newAccesses(backend router.Reader) *accesses {
	return &accesses{queues: map[chat.ConvID][]*batch{}, ask: func(ctx context.Context, q reads.FileQuery) ([]reads.FileAccess, error) {
		return router.Ask(ctx, backend, q)
	}}
}

func (a *accesses) read(ctx context.Context, ref Ref) (reads.FileAccess, error) {
	b, i := a.join(ctx, ref.Conv, reads.FileAsk{User: ref.reader(), File: ref.ID})
	if b == nil {
		return reads.FileAccess{}, busy("too many requests for this conversation's files are waiting on this node; try again later")
	}
	defer a.leave(b)
	ctx, cancel := context.WithTimeout(ctx, accessTimeout)
	defer cancel()
	select {
	case <-b.done:
	case <-ctx.Done():
		return reads.FileAccess{}, router.ContextError(ctx, op)
	}
	if b.err != nil {
		return reads.FileAccess{}, b.err
	}
	return b.answers[i], nil
}

// join adds a permission check to an unsent batch, and returns the batch and the check's index in it. It returns a nil batch if
// the queue is full.
func (a *accesses) join(ctx context.Context, conv chat.ConvID, ask reads.FileAsk) (*batch, int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	queue, served := a.queues[conv]
	queue = slices.DeleteFunc(queue, func(b *batch) bool { return b.waiting == 0 })
	if n := len(queue); n == 0 || len(queue[n-1].asks) == reads.FileAsksMax {
		if n == batchesMax {
			return nil, 0
		}
		b := &batch{done: make(chan struct{})}
		b.ctx, b.cancel = context.WithCancel(context.WithoutCancel(ctx))
		queue = append(queue, b)
	}
	a.queues[conv] = queue
	if !served {
		a.running.Go(func() { a.serve(conv) })
	}
	b := queue[len(queue)-1]
	b.waiting++
	b.asks = append(b.asks, ask)
	return b, len(b.asks) - 1
}

func (a *accesses) leave(b *batch) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if b.waiting--; b.waiting == 0 {
		b.cancel()
	}
}

// serve sends the queued batches of permission checks until the queue is empty.
func (a *accesses) serve(conv chat.ConvID) {
	for b := a.next(conv); b != nil; b = a.next(conv) {
		a.send(conv, b)
	}
}

func (a *accesses) send(conv chat.ConvID, b *batch) {
	defer close(b.done)
	defer contain.Recover(nil, contain.HTTP, func(err error) { b.err = err })
	if b.err = b.ctx.Err(); b.err == nil {
		b.answers, b.err = a.ask(b.ctx, reads.FileQuery{Conv: conv, Level: wire.Linearizable, Asks: b.asks})
	}
}

func (a *accesses) next(conv chat.ConvID) *batch {
	a.mu.Lock()
	defer a.mu.Unlock()
	queue := a.queues[conv]
	if len(queue) == 0 {
		delete(a.queues, conv)
		return nil
	}
	a.queues[conv] = queue[1:]
	return queue[0]
}
