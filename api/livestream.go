package api

import (
	"bytes"
	"context"
	"net"
	"net/http"
	"runtime"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/connlimit"
	"github.com/chatnode/chatnode/service/liveview"
	"github.com/chatnode/chatnode/wire"
)

// liveStream sends a live view as server-sent events.
//
// A request in net/http holds two goroutines and three buffers, which is several times the memory of an idle WebSocket. A stream therefore takes
// its connection over, which requires HTTP/1, the only version that the client port speaks. One small goroutine then waits for the client to
// disconnect, and another runs only while there is work.
type liveStream struct {
	s    *Server
	view liveview.View
	out  net.Conn
	tick *time.Timer

	wroteAt time.Time // accessed only by the goroutine that owns the view

	mu      sync.Mutex // guards the following fields
	running bool       // a goroutine owns the view, or the stream has ended
	woken   bool
	tickDue bool
	left    bool // the client has disconnected
}

// liveStreams is the set of open streams.
type liveStreams struct {
	mu   sync.Mutex               // guards all; a stream's lock may be acquired while it is held
	all  map[*liveStream]net.Conn // the connection is nil while the view is being opened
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
		l.all = make(map[*liveStream]net.Conn)
	}
	l.all[t] = nil
	l.open.Add(1)
	return true
}

func (l *liveStreams) connect(t *liveStream, out net.Conn) {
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

// LiveViews returns the number of open live views.
func (s *Server) LiveViews() int {
	s.streams.mu.Lock()
	defer s.streams.mu.Unlock()
	return len(s.streams.all)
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
	c.releaseSlot() // a slow client must not hold it
	t.view = view
	t.tick = time.AfterFunc(eventsRest, func() { t.signal(&t.tickDue) })
	conn, _, err := http.NewResponseController(c.Response().Writer).Hijack()
	if err != nil {
		t.release()
		return chat.E("live", chat.Internal, "", err)
	}
	t.takeOver(conn)
	if t.write(appendEvent(s.responseHead(c.Response().Header()), &first)) != nil || view == nil {
		t.close()
	} else {
		go t.run()
	}
	return nil
}

// responseHead returns everything before the first event of a response that ends with its connection.
func (s *Server) responseHead(h http.Header) []byte {
	setEventHeaders(h)
	s.setDate(h)
	h.Set("Connection", "close")
	head := bytes.NewBufferString("HTTP/1.1 200 OK\r\n")
	_ = h.Write(head) // a buffer never fails
	head.WriteString("\r\n")
	return appendRetry(head.Bytes(), eventsRestart)
}

// takeOver makes the stream the owner of a connection.
func (t *liveStream) takeOver(conn net.Conn) {
	t.s.streams.connect(t, conn)
	connlimit.CloseIfVanished(conn, eventsWait) // the keepalives give the client something to acknowledge
	t.s.streams.open.Go(func() {
		var ignored [1]byte
		_, _ = conn.Read(ignored[:]) // a client sends nothing more, so any result ends the stream
		t.signal(&t.left)
	})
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
	growStack()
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

// growStack gives a new goroutine the stack that a step needs. Growing it later, with many frames to copy, takes a tenth of a delivery's time.
//
//go:noinline
func growStack() {
	var room [5 << 10]byte
	runtime.KeepAlive(&room)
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
	}
	e, ended := t.view.Next(context.Background())
	buf := eventBuffers.Get().(*bytes.Buffer)
	defer eventBuffers.Put(buf)
	buf.Reset()
	if !e.Empty() {
		buf.Write(appendEvent(buf.AvailableBuffer(), &e))
	} else if tickDue && time.Since(t.wroteAt) >= eventsRest {
		buf.WriteString(":\n\n")
	}
	if buf.Len() > 0 && t.write(buf.Bytes()) != nil {
		return false
	}
	if tickDue {
		t.tick.Reset(eventsRest - time.Since(t.wroteAt)) // when the next keepalive would be due
	}
	return !ended
}

func (t *liveStream) write(b []byte) error {
	t.wroteAt = time.Now()
	_ = t.out.SetWriteDeadline(t.wroteAt.Add(eventsWait)) // if the connection is closed, the write fails too
	_, err := t.out.Write(escapeLineBreaks(b))
	return err
}

// close ends the stream. t.running stays set, so nothing runs afterward.
func (t *liveStream) close() {
	t.release()       // first, because the reader would mistake the closing for the client's
	_ = t.out.Close() // the client may have closed it
}

// release frees everything except the connection.
func (t *liveStream) release() {
	t.tick.Stop()
	t.mu.Lock()
	left := t.left
	t.mu.Unlock()
	if t.view != nil {
		t.view.Close(left)
	}
	t.s.streams.remove(t)
}

// appendEvent appends an event whose ID is its cursor, so that a standard client resumes without help.
func appendEvent(dst []byte, e *liveview.Event) []byte {
	dst = append(append(append(dst, "id: "...), e.Cursor...), "\ndata: "...)
	return append(e.AppendJSON(dst), "\n\n"...)
}
