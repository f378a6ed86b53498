package api

import (
	"bytes"
	"context"
	"errors"
	"net"
	"net/http"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/contain"
	"github.com/chatnode/chatnode/internal/net/backlog"
	"github.com/chatnode/chatnode/internal/net/connlimit"
	"github.com/chatnode/chatnode/service/authz"
	"github.com/chatnode/chatnode/service/liveview"
	"github.com/chatnode/chatnode/service/queries"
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

	owner   chat.UserID     // see [authz.ConnectionOwner]
	turn    context.Context // see [Server.drainTurn]
	unwatch func() bool     // stops waiting for that turn
	backlog backlog.Reader

	wroteAt time.Time // accessed only by the goroutine that owns the view
	stalled bool      // likewise; the stream has been closed as a slow reader

	mu      sync.Mutex // guards the following fields
	running bool       // a goroutine owns the view, or the stream has ended
	woken   bool
	tickDue bool
	left    bool // the client has disconnected
}

// closingWait is the time for a stream's last write during a shutdown.
const closingWait = time.Second

// liveStreams is the set of open streams.
type liveStreams struct {
	mu   sync.Mutex               // guards all; a stream's lock may be acquired while it is held
	all  map[*liveStream]net.Conn // the connection is nil while the view is being opened
	open sync.WaitGroup

	closing atomic.Bool // writes no longer wait for their clients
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

// Waiters returns the number of open event streams and long polls.
func (s *Server) Waiters() int { return len(s.waiters) }

// LiveViews returns the number of open live views.
func (s *Server) LiveViews() int {
	s.streams.mu.Lock()
	defer s.streams.mu.Unlock()
	return len(s.streams.all)
}

// CloseLiveViews disconnects the live views that [Server.Drain] has not ended yet, and waits for them.
func (s *Server) CloseLiveViews() {
	s.streams.closing.Store(true)
	s.Drain(0)
	s.streams.mu.Lock()
	for _, out := range s.streams.all {
		if out != nil {
			_ = out.SetWriteDeadline(time.Now()) // the client may have closed it
		}
	}
	s.streams.mu.Unlock()
	s.streams.open.Wait()
}

// viewOpener opens a view that calls `wake` when it has changed.
type viewOpener func(wake func()) (liveview.View, liveview.Event, error)

// streamView responds with the events of the view that `open` returns. A nil view has only its first event.
func (s *Server) streamView(c *call, open viewOpener) error {
	if c.query.err != nil {
		return c.query.err
	}
	t := &liveStream{s: s, running: true, owner: authz.ConnectionOwner(&c.who), turn: s.drainTurn()}
	if err := t.admit(); err != nil {
		return err
	}
	first, err := t.open(c.ctx(), open)
	if err != nil {
		t.leave()
		return ended(c.ctx(), err)
	}
	c.releaseSlot() // a slow client must not hold it
	t.unwatch = context.AfterFunc(t.turn, t.wake)
	t.tick = time.AfterFunc(eventsRest, func() { t.signal(&t.tickDue) })
	conn, _, err := http.NewResponseController(c.Response().Writer).Hijack()
	if err != nil {
		t.release()
		return chat.E("live", chat.Internal, "", err)
	}
	t.takeOver(conn)
	defer contain.Recover(s.deps.Logger, contain.LiveView, func(error) { t.close() })
	if t.write(appendEvent(s.responseHead(c.Response().Header()), &first)) != nil || t.view == nil {
		t.close()
	} else {
		go t.run()
	}
	return nil
}

// admit counts the stream against the limits, until [liveStream.leave].
func (t *liveStream) admit() error {
	s := t.s
	if t.turn.Err() != nil {
		return s.drained()
	}
	if err := s.deps.Users.Acquire(t.owner); err != nil {
		return err
	}
	if !s.streams.add(t, s.cfg.LiveViewsMax) {
		s.deps.Users.Release(t.owner)
		return busy(s.cfg.LiveViewsMax, "live views")
	}
	return nil
}

func (t *liveStream) leave() {
	t.s.deps.Users.Release(t.owner)
	t.s.streams.remove(t)
}

// open opens the stream's view, and returns its first event.
func (t *liveStream) open(ctx context.Context, open viewOpener) (first liveview.Event, err error) {
	defer contain.Recover(t.s.deps.Logger, contain.LiveView, func(failure error) { err = failure })
	return queries.ReadPaced(ctx, t.s.deps.Backlogs, func() (liveview.Event, int, error) {
		view, first, err := open(t.wake)
		t.view = view
		size := first.Bytes()
		return first, size, err
	}, func() {
		if t.view != nil {
			t.view.Close(false)
			t.view = nil
		}
	})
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
	connlimit.LimitUnsent(conn)
	t.backlog.Init(t.s.deps.Backlogs, conn)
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

// recycle keeps only small buffers, because the budget for slow readers counts the size of an event and not that of its buffer.
func recycle(buf *bytes.Buffer) {
	if buf.Cap() <= backlog.PieceBytes {
		buf.Reset()
		eventBuffers.Put(buf)
	}
}

// run sends events until there is nothing to do. The caller has set t.running.
func (t *liveStream) run() {
	growStack()
	defer contain.Recover(t.s.deps.Logger, contain.LiveView, func(error) { t.close() })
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
	if t.turn.Err() != nil {
		_, _, wait := wire.Explain(t.s.drained())
		_ = t.write(append(appendRetry(nil, wait), '\n')) // the stream ends either way
		return false
	}
	if tickDue {
		t.view.Tick(time.Now())
	}
	e, ended := t.view.Next(context.Background())
	size := e.Bytes()
	if shared := !e.Reset; shared && !t.s.deps.Backlogs.AwaitCopy(t.turn, size, eventsWait) {
		return false
	}
	buf := eventBuffers.Get().(*bytes.Buffer)
	defer recycle(buf)
	if !e.Empty() {
		buf.Grow(size + eventFrameBytes)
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
	if t.s.streams.closing.Load() {                       // only now, because the line above may have replaced the deadline of CloseLiveViews
		_ = t.out.SetWriteDeadline(t.wroteAt.Add(closingWait))
	}
	_, err := t.backlog.Write(t.out, escapeLineBreaks(b), nil)
	if errors.Is(err, backlog.ErrClosed) {
		t.stalled = true
	}
	return err
}

// close ends the stream. t.running stays set, so nothing runs afterward.
func (t *liveStream) close() {
	t.release() // first, because the reader would mistake the closing for the client's
	if t.stalled {
		connlimit.Abort(t.out)
	}
	_ = t.out.Close() // the client may have closed it
}

// release frees everything except the connection.
func (t *liveStream) release() {
	t.tick.Stop()
	t.unwatch()
	t.mu.Lock()
	left := t.left
	t.mu.Unlock()
	if t.view != nil {
		_ = contain.Do(t.s.deps.Logger, contain.LiveView, func() { t.view.Close(left) }) // the stream ends either way
	}
	t.leave()
}

// appendEvent appends an event whose ID is its cursor, so that a standard client resumes without help.
func appendEvent(dst []byte, e *liveview.Event) []byte {
	dst = append(append(append(dst, "id: "...), e.Cursor...), "\ndata: "...)
	return append(e.AppendJSON(dst), "\n\n"...)
}
