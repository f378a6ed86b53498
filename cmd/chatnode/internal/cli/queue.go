package cli

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"

	"github.com/chatnode/chatnode/internal/net/stall"
)

const (
	queueBytesMax = 1 << 20
	// writeWait is how long a write to an idle queue waits for the stream. A healthy stream therefore has the last line before a crash.
	writeWait = 5 * time.Millisecond
	// readerWait is how long a blocked stream may delay a process that is about to exit.
	readerWait = 2 * time.Second
)

var errNotRead = errors.New("the output is blocked: check the program that reads it")

// QueueOutput makes a service independent of the readers of its standard output and standard error: writes no longer block or fail. When
// standard error accepts messages again after some were dropped, onDropped receives their number.
func (a *App) QueueOutput(onDropped func(messages int)) {
	signal.Ignore(syscall.SIGPIPE)
	a.Stdout = escaper{&queue{to: Raw(a.Stdout)}}
	a.QueueStderr(onDropped)
}

// QueueStderr is like [App.QueueOutput] for a command whose standard output must be complete. onDropped may be nil.
func (a *App) QueueStderr(onDropped func(messages int)) {
	a.Stderr = escaper{&queue{to: Raw(a.Stderr), onDropped: onDropped}}
}

// Flush waits briefly until the streams have written what is queued. It fails if one is blocked, or if its last write failed.
func Flush(streams ...io.Writer) (err error) {
	ctx, watchdog := stall.Watch(context.Background(), readerWait, errNotRead)
	defer watchdog.Stop()
	for _, w := range streams {
		if q, ok := Raw(w).(*queue); ok {
			err = errors.Join(err, q.flush(ctx))
		}
	}
	return err
}

// queue writes messages to a stream in the background. When it is full it drops the oldest, because the newest explain why a process exits.
type queue struct {
	to        io.Writer
	onDropped func(messages int)

	mu       sync.Mutex // guards the fields below
	messages [][]byte
	size     int
	dropped  int
	err      error         // of the last write
	drained  chan struct{} // closed when drain returns; nil while it is not running
}

// Write implements [io.Writer].
func (q *queue) Write(p []byte) (int, error) {
	q.mu.Lock()
	for len(q.messages) > 0 && q.size+len(p) > queueBytesMax {
		q.popLocked()
		q.dropped++
	}
	q.messages, q.size = append(q.messages, bytes.Clone(p)), q.size+len(p)
	if q.drained != nil {
		q.mu.Unlock()
		return len(p), nil
	}
	drained := make(chan struct{})
	q.drained = drained
	q.mu.Unlock()
	go q.drain()
	select {
	case <-drained:
	case <-time.After(writeWait):
	}
	return len(p), nil
}

func (q *queue) popLocked() []byte {
	p := q.messages[0]
	q.messages[0] = nil
	q.messages, q.size = q.messages[1:], q.size-len(p)
	return p
}

func (q *queue) drain() {
	q.mu.Lock()
	defer q.mu.Unlock()
	for len(q.messages) > 0 {
		p := q.popLocked()
		q.mu.Unlock()
		_, err := q.to.Write(p)
		q.mu.Lock()
		q.err = err
		if err != nil {
			q.dropped++
		} else if n := q.dropped; n > 0 && q.size < queueBytesMax/2 && q.onDropped != nil { // the notice needs room in the queue
			q.dropped = 0
			q.mu.Unlock()
			q.onDropped(n)
			q.mu.Lock()
		}
	}
	close(q.drained)
	q.drained = nil
}

func (q *queue) flush(ctx context.Context) error {
	q.mu.Lock()
	drained := q.drained
	q.mu.Unlock()
	if drained != nil {
		select {
		case <-drained:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.err
}

// InterruptOutput makes a blocked write to a pipe or socket fail once ctx has ended, so that a signal stops a command whose reader hangs.
// Until then, the reader may take as long as it likes, as a pager does.
func (a *App) InterruptOutput(ctx context.Context) {
	for _, w := range []*io.Writer{&a.Stdout, &a.Stderr} {
		if f, ok := Raw(*w).(*os.File); ok {
			if info, err := f.Stat(); err == nil && info.Mode()&(os.ModeNamedPipe|os.ModeSocket) != 0 {
				*w = escaper{newInterruptible(ctx, f)}
			}
		}
	}
}

type interruptible struct {
	to        io.Writer
	calls     stall.Caller[int]
	command   context.Context
	abandoned context.Context // ends with the first write that is given up, so that later ones neither wait nor leave a gap
	abandon   context.CancelCauseFunc
}

func newInterruptible(ctx context.Context, to io.Writer) *interruptible {
	abandoned, abandon := context.WithCancelCause(context.WithoutCancel(ctx))
	return &interruptible{to: to, calls: stall.NewCaller[int](), command: ctx, abandoned: abandoned, abandon: abandon}
}

// Write implements [io.Writer].
func (w *interruptible) Write(p []byte) (int, error) {
	if err := context.Cause(w.abandoned); err != nil {
		return 0, err
	}
	done := make(chan struct{})
	defer close(done)
	defer context.AfterFunc(w.command, func() {
		select {
		case <-done:
		case <-time.After(readerWait):
			w.abandon(errNotRead)
		}
	})()
	p = bytes.Clone(p) // the write may outlive this call
	return w.calls.Do(w.abandoned, func() (int, error) { return w.to.Write(p) })
}
