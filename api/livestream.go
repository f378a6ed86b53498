package api

import (
	"bytes"
	"context"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/chatnode/chatnode/service/liveview"
	"github.com/chatnode/chatnode/wire"
)

// liveStream sends a live view as server-sent events.
//
// A request in net/http holds two goroutines and three buffers, which is several times the memory of an idle WebSocket. A stream therefore takes
// its connection over if it can. One small goroutine then waits for the client to disconnect, and another runs only while there is work.
type liveStream struct {
	s    *Server
	view liveview.View
	out  eventSink
	tick *time.Timer

	mu      sync.Mutex // guards the following fields
	running bool       // a goroutine owns the view, or the stream has ended
	woken   bool
	tickDue bool
	left    bool // the client has disconnected
}

// eventSink is the connection of a stream.
type eventSink interface {
	SetWriteDeadline(time.Time) error
	Write([]byte) (int, error)
	Close() error
}

// liveStreams is the set of open streams.
type liveStreams struct {
	mu   sync.Mutex                // guards all; a stream's lock may be acquired while it is held
	all  map[*liveStream]eventSink // the sink is nil while the view is being opened
	open sync.WaitGroup
}

// add returns false if there are `most` streams already.
func (l *liveStreams) add(t *liveStream, most int) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.all) >= most {
		return false
	}
	if l.all == nil {
		l.all = make(map[*liveStream]eventSink)
	}
	l.all[t] = nil
	l.open.Add(1)
	return true
}

func (l *liveStreams) connect(t *liveStream, out eventSink) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.all[t], t.out = out, out
}

func (l *liveStreams) remove(t *liveStream) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.all, t)
	l.open.Done()
}

func (l *liveStreams) wakeAll() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for t := range l.all {
		t.wake()
	}
}

// CloseLiveViews disconnects the live views that [Server.Drain] has not ended yet, and waits for them.
func (s *Server) CloseLiveViews() {
	s.streams.mu.Lock()
	for _, out := range s.streams.all {
		if out != nil {
			_ = out.SetWriteDeadline(time.Now()) // the client may have closed it
		}
	}
	s.streams.mu.Unlock()
	s.streams.open.Wait()
}

// streamView responds with the events of the view that `open` returns. A nil view has only its first event.
func (s *Server) streamView(c *call, open func(wake func()) (liveview.View, liveview.Event, error)) error {
	if c.query.err != nil {
		return c.query.err
	}
	if s.isDraining() {
		return s.drained()
	}
	t := &liveStream{s: s, running: true}
	if !s.streams.add(t, s.cfg.LiveViewsMax) {
		return busy(s.cfg.LiveViewsMax, "live views")
	}
	view, first, err := open(t.wake)
	if err != nil {
		s.streams.remove(t)
		return ended(c.ctx(), err)
	}
	c.releaseSlot()
	t.view = view
	wait := t.connect(c)
	t.tick = time.AfterFunc(eventsRest, func() { t.signal(&t.tickDue) })
	if t.write(appendEvent(appendRetry(nil, eventsRestart), &first)) != nil || view == nil {
		t.close()
	} else {
		go t.run()
	}
	wait()
	return nil
}

// connect sends the response's header. The handler must call the result before it returns.
func (t *liveStream) connect(c *call) (wait func()) {
	h := c.Response().Header()
	setEventHeaders(h)
	control := http.NewResponseController(c.Response().Writer)
	if conn, _, err := control.Hijack(); err == nil {
		t.s.setDate(h)
		t.takeOver(conn, h)
		return func() {}
	}
	_ = control.SetReadDeadline(time.Time{}) // the read deadline would cancel the request
	c.Response().WriteHeader(http.StatusOK)
	out := &responseSink{control, c.Response(), make(chan struct{})}
	t.s.streams.connect(t, out)
	stop := context.AfterFunc(c.ctx(), func() { t.signal(&t.left) })
	return func() {
		<-out.closed
		stop()
	}
}

// takeOver begins a response that ends with its connection.
func (t *liveStream) takeOver(conn net.Conn, h http.Header) {
	t.s.streams.connect(t, conn)
	h.Set("Connection", "close")
	head := bytes.NewBufferString("HTTP/1.1 200 OK\r\n")
	_ = h.Write(head) // a buffer never fails
	head.WriteString("\r\n")
	_ = t.write(head.Bytes()) // the first event then fails too
	t.s.streams.open.Go(func() {
		var ignored [1]byte
		_, _ = conn.Read(ignored[:]) // a client sends nothing more, so any result ends the stream
		t.signal(&t.left)
	})
}

// responseSink writes to a response whose connection cannot be taken over, as with HTTP/2.
type responseSink struct {
	*http.ResponseController
	w      http.ResponseWriter
	closed chan struct{}
}

// Write implements [eventSink].
func (r *responseSink) Write(b []byte) (int, error) {
	n, err := r.w.Write(b)
	if err != nil {
		return n, err
	}
	return n, r.Flush()
}

// Close implements [eventSink].
func (r *responseSink) Close() error {
	close(r.closed)
	return nil
}

func (t *liveStream) wake() { t.signal(&t.woken) }

// signal sets one of the stream's flags, and makes sure that a goroutine acts on it.
func (t *liveStream) signal(flag *bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	*flag, t.woken = true, true
	if !t.running {
		t.running = true
		go t.run()
	}
}

var eventBuffers = sync.Pool{New: func() any { return new(bytes.Buffer) }}

// run sends events until there is nothing to do. The caller has set t.running.
func (t *liveStream) run() {
	for {
		t.mu.Lock()
		tickDue, left := t.tickDue, t.left
		t.woken, t.tickDue = false, false
		t.mu.Unlock()
		if left || !t.step(tickDue) {
			t.close()
			return
		}
		t.mu.Lock()
		again := t.woken
		t.running = again
		t.mu.Unlock()
		if !again {
			return
		}
	}
}

// step sends the next event, if any. It returns false if the stream has ended.
func (t *liveStream) step(tickDue bool) bool {
	if t.s.isDraining() {
		_, _, wait := wire.Explain(t.s.drained())
		_ = t.write(append(appendRetry(nil, wait), '\n')) // the stream ends either way
		return false
	}
	if tickDue {
		t.view.Tick(time.Now())
		t.tick.Reset(eventsRest)
	}
	e, ended := t.view.Next(context.Background())
	buf := eventBuffers.Get().(*bytes.Buffer)
	defer eventBuffers.Put(buf)
	buf.Reset()
	if !e.Empty() {
		buf.Write(appendEvent(buf.AvailableBuffer(), &e))
	} else if tickDue {
		buf.WriteString(":\n\n")
	}
	return (buf.Len() == 0 || t.write(buf.Bytes()) == nil) && !ended
}

func (t *liveStream) write(b []byte) error {
	_ = t.out.SetWriteDeadline(time.Now().Add(eventsWait)) // see limitWriting for why the error is ignored
	_, err := t.out.Write(escapeLineBreaks(b))
	return err
}

// close ends the stream. t.running stays set, so nothing runs afterward.
func (t *liveStream) close() {
	t.tick.Stop()
	t.mu.Lock()
	left := t.left
	t.mu.Unlock()
	if t.view != nil {
		t.view.Close(left)
	}
	t.s.streams.remove(t) // first, because a response must not be used after its handler has returned
	_ = t.out.Close()     // the client may have closed it
}

// appendEvent appends an event whose ID is its cursor, so that a standard client resumes without help.
func appendEvent(dst []byte, e *liveview.Event) []byte {
	dst = append(append(append(dst, "id: "...), e.Cursor...), "\ndata: "...)
	return append(e.AppendJSON(dst), "\n\n"...)
}
