package everyday

import (
	"context"
	"fmt"
	"io"
	"sync"
	"sync/atomic"
)

// link is the part of a client that does not depend on the protocol.
type link struct {
	user     *user
	socket   io.Closer
	asking   atomic.Bool
	response chan error    // to the request that is being asked
	done     chan struct{} // closed when the connection has ended

	mu    sync.Mutex // serializes the writes
	write func([]byte) error
}

func newLink(u *user, socket io.Closer, write func([]byte) error) *link {
	return &link{user: u, socket: socket, write: write, response: make(chan error, 1), done: make(chan struct{})}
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
	case <-l.done:
		return fmt.Errorf("the server has closed the connection of %s", l.user.name)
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
func (l *link) ended() {
	l.user.load.failed("disconnected") // no result is reported after the load has closed its connections
	close(l.done)
}

func (l *link) close() { _ = l.socket.Close() } // it may be closed already
