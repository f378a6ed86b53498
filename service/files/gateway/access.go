package gateway

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

// accesses reads what users may do with files. A picture in a large channel is asked for by all viewers at once, and a browser
// does not try again after busy. So each conversation has one read under way, and all who come meanwhile share the next. That
// one begins after they have asked, and is as fresh as a read of their own.
type accesses struct {
	ask     func(context.Context, reads.FileQuery) ([]reads.FileAccess, error)
	running sync.WaitGroup

	mu     sync.Mutex // guards queues, and the batches until they are sent
	queues map[queueKey][]*batch
}

// Who waits holds a place among the node's requests, and a conversation without a leader must not take all of them.
const (
	accessWait = 10 * time.Second
	batchesMax = 4 // that wait, of one conversation
)

type queueKey struct {
	conv  chat.ConvID
	level wire.Level
}

// batch is the questions of one read.
type batch struct {
	ctx     context.Context // ends when nobody waits any more
	cancel  context.CancelFunc
	waiting int
	asks    []reads.FileAsk

	done    chan struct{} // closed when what follows is set
	answers []reads.FileAccess
	err     error
}

func newAccesses(backend router.Reader) *accesses {
	return &accesses{queues: map[queueKey][]*batch{}, ask: func(ctx context.Context, q reads.FileQuery) ([]reads.FileAccess, error) {
		return router.Ask(ctx, backend, q)
	}}
}

func (a *accesses) read(ctx context.Context, ref Ref, level wire.Level) (reads.FileAccess, error) {
	b, i := a.join(ctx, queueKey{ref.Conv, level}, reads.FileAsk{User: ref.User, File: ref.ID})
	if b == nil {
		return reads.FileAccess{}, busy("too many requests for this conversation's files are waiting on this node; try again later")
	}
	defer a.leave(b)
	ctx, cancel := context.WithTimeout(ctx, accessWait)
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

// join adds a question to a batch that is not sent yet, and returns its place there. The batch is nil if there is no room.
func (a *accesses) join(ctx context.Context, key queueKey, ask reads.FileAsk) (*batch, int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	queue, served := a.queues[key]
	queue = slices.DeleteFunc(queue, func(b *batch) bool { return b.waiting == 0 })
	if n := len(queue); n == 0 || len(queue[n-1].asks) == reads.FileAsksMax {
		if n == batchesMax {
			return nil, 0
		}
		b := &batch{done: make(chan struct{})}
		b.ctx, b.cancel = context.WithCancel(context.WithoutCancel(ctx))
		queue = append(queue, b)
	}
	a.queues[key] = queue
	if !served {
		a.running.Go(func() { a.serve(key) })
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

// serve sends the batches of a queue until it is empty.
func (a *accesses) serve(key queueKey) {
	for b := a.next(key); b != nil; b = a.next(key) {
		if b.err = b.ctx.Err(); b.err == nil {
			b.answers, b.err = a.ask(b.ctx, reads.FileQuery{Conv: key.conv, Level: key.level, Asks: b.asks})
		}
		close(b.done)
	}
}

func (a *accesses) next(key queueKey) *batch {
	a.mu.Lock()
	defer a.mu.Unlock()
	queue := a.queues[key]
	if len(queue) == 0 {
		delete(a.queues, key)
		return nil
	}
	a.queues[key] = queue[1:]
	return queue[0]
}
