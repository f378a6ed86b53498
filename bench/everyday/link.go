package everyday

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"sync/atomic"
)

// link is the part of a client that does not depend on the protocol.
type link struct {
	user     *user
	socket   io.Closer
	closed   atomic.Bool
	asking   atomic.Bool
	response chan error // to the request that is being asked

	mu    sync.Mutex // serializes the writes
	write func([]byte) error
}

func newLink(u *user, socket io.Closer, write func([]byte) error) *link {
	return &link{user: u, socket: socket, write: write, response: make(chan error, 1)}
}

// say sends a request without waiting for its response.
func (l *link) say(format string, args ...any) {
	l.mu.Lock()
	defer l.mu.Unlock()
	_ = l.write(fmt.Appendf(nil, format, args...)) // the reading goroutine reports a broken connection
}

// ask sends a request, and waits for [link.respond].
func (l *link) ask(ctx context.Context, format string, args ...any) error {
	l.asking.Store(true)
	l.say(format, args...)
	select {
	case err := <-l.response:
		return err
	case <-ctx.Done():
		return fmt.Errorf("%s got no response: %w", l.user.name, ctx.Err())
	}
}

// respond ends the waiting request, and reports whether there was one.
func (l *link) respond(err error) bool {
	waiting := l.asking.CompareAndSwap(true, false)
	if waiting {
		l.response <- err
	}
	return waiting
}

// rejected reports an error that the server has sent.
func (l *link) rejected(text []byte) {
	if !l.respond(fmt.Errorf("the server has responded to %s with %.300q", l.user.name, text)) {
		l.user.load.failed("rejected")
	}
}

// ended reports the end of the connection.
func (l *link) ended(cause error) {
	if !l.respond(errors.Join(errors.New("the connection has ended"), cause)) && !l.closed.Load() {
		l.user.load.failed("disconnected")
	}
}

func (l *link) close() {
	l.closed.Store(true)
	_ = l.socket.Close() // it may be closed already
}
