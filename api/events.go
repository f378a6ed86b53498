package api

import (
	"bytes"
	"context"
	"net/http"
	"strconv"
	"time"

	"github.com/labstack/echo/v4"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/backlog"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/service/subscription"
	"github.com/chatnode/chatnode/wire"
)

// Parameters of server-sent events (SSE), as defined in the HTML standard.
const (
	eventsType    = "text/event-stream"
	eventsRest    = 5 * time.Second  // the idle time after which a keepalive comment is sent; OkHttp gives up after 10 seconds
	eventsWait    = 45 * time.Second // the timeout for the client to read a write
	eventsRestart = 2 * time.Second  // the default reconnection delay for clients
)

// eventsBufferKept is the largest buffer that a stream keeps between writes, when it does not count against the budget for slow readers.
const eventsBufferKept = 8 << 10

// eventFrameBytes is enough for the fields of an event around its entries or items.
const eventFrameBytes = 512

// stream writes server-sent events to an HTTP response.
type stream struct {
	out   *http.ResponseController
	w     *echo.Response
	ready wake.Signal // notified when the subscription has an event
	buf   bytes.Buffer

	backlogs *backlog.Budget
}

// events streams the entries of a conversation. Ordering, catch-up and the removal of a member work as they do over WebSocket.
func (s *Server) events(c *call) error {
	q := &c.query
	subscribe := &wire.SubscribeRequest{Header: wire.Header{Conv: c.conv}, Live: q.flag("live")}
	if q.Has("after") {
		subscribe.From = q.seq("after", 0) + 1
	}
	// The header overrides the after parameter, because a reconnecting browser repeats the original URL.
	if last := c.Request().Header.Get("Last-Event-ID"); last != "" {
		seq, err := strconv.ParseUint(last, 10, 64)
		if err != nil || seq >= wire.RefMax {
			q.fault("Last-Event-ID", "the ID of an event from this stream")
		}
		subscribe.From = chat.Seq(seq) + 1
	}
	return c.waiting("long polls and event streams", func() error {
		t := &stream{w: c.Response(), out: http.NewResponseController(c.Response()), ready: wake.New(), backlogs: s.deps.Backlogs}
		_ = t.out.SetReadDeadline(time.Time{}) // the read deadline would cancel the request
		on := s.deps.Subscriptions.Listen(c.who, subscribe, t.ready.Notify)
		defer on.Close(false)
		return s.stream(c, t, on)
	})
}

// stream writes the subscription's events until it ends or the client disconnects. It returns an error if the subscription
// is rejected.
func (s *Server) stream(c *call, t *stream, on *subscription.Stream) error {
	ticker := time.NewTicker(time.Second)
	defer ticker.Stop()
	written, draining := time.Now(), s.draining()
	for {
		select {
		case <-t.ready:
		case <-draining:
			code, msg, wait := wire.Explain(s.drained())
			on.End(code, msg, wait, time.Now())
			draining = nil
		case now := <-ticker.C:
			on.Tick(now)
			if !c.Response().Committed || now.Sub(written) < eventsRest {
				continue
			}
			t.buf.WriteString(":\n\n")
		case <-c.ctx().Done():
			return nil
		}
		ended, err := t.fill(c.ctx(), on)
		if err != nil {
			return err
		}
		if t.buf.Len() > 0 {
			if t.flush() != nil {
				return nil // the client has disconnected
			}
			written = time.Now()
		}
		if ended {
			return nil
		}
	}
}

// fill moves the subscription's pending events into the buffer.
func (t *stream) fill(ctx context.Context, on *subscription.Stream) (ended bool, err error) {
	for t.buf.Len() < wire.FrameBytesMax {
		e, ok := on.Next()
		if !ok {
			return false, nil
		}
		if e.Type == wire.Error { // always the first event
			return true, e.Err
		}
		if !t.makeRoom(ctx, e.SharedBytes()) {
			return true, nil
		}
		t.add(&e)
		if e.Err != nil {
			return true, nil //nolint:nilerr // the client gets the error as the last event
		}
	}
	t.ready.Notify() // continue after the buffer has been written
	return false, nil
}

// makeRoom prepares the buffer for a copy of shared output. It returns false if the stream must end, so that its client reconnects.
func (t *stream) makeRoom(ctx context.Context, bytes int) bool {
	if !t.backlogs.Admits(bytes) {
		// The buffer does not count against the budget until it is written.
		if t.flush() != nil || !t.backlogs.AwaitCopy(ctx, bytes, eventsWait) {
			return false
		}
	}
	t.buf.Grow(bytes + eventFrameBytes)
	return true
}

// add appends one event to the buffer. The event's ID is the position from which a reconnecting client resumes.
func (t *stream) add(e *subscription.Event) {
	id, retry, cluster := e.To, time.Duration(0), ""
	switch e.Type {
	case wire.Subscribed:
		id, retry, cluster = e.From-1, eventsRestart, t.w.Header().Get(headerCluster) // EventSource does not expose response headers
	case wire.Bye:
		_, _, retry = wire.Explain(e.Err)
	}
	b := t.buf.AvailableBuffer()
	if retry >= time.Millisecond {
		b = appendRetry(b, retry)
	}
	if id > 0 || e.Type == wire.Subscribed {
		b = append(strconv.AppendUint(append(b, "id: "...), uint64(id), 10), '\n')
	}
	b = append(append(append(b, "event: "...), e.Type.String()...), "\ndata: "...)
	t.buf.Write(append(e.AppendBody(b, cluster), "\n\n"...))
}

func setEventHeaders(h http.Header) {
	h.Set(echo.HeaderContentType, eventsType)
	h.Set(echo.HeaderCacheControl, "no-store")
	h.Set("X-Accel-Buffering", "no") // disables response buffering in nginx
}

// appendRetry appends the field that tells a client how long to wait before it reconnects.
func appendRetry(dst []byte, wait time.Duration) []byte {
	return append(strconv.AppendInt(append(dst, "retry: "...), wait.Milliseconds(), 10), '\n')
}

// unicodeLineBreaks may appear unescaped in JSON and in events, but common line readers, such as those of Python, end a line at them.
var unicodeLineBreaks = [...]struct{ raw, escaped []byte }{
	{[]byte("\u0085"), []byte(`\u0085`)},
	{[]byte("\u2028"), []byte(`\u2028`)},
	{[]byte("\u2029"), []byte(`\u2029`)},
}

// escapeLineBreaks escapes the [unicodeLineBreaks] in events. They can occur only inside JSON strings.
func escapeLineBreaks(events []byte) []byte {
	for _, b := range unicodeLineBreaks {
		if bytes.Contains(events, b.raw) {
			events = bytes.ReplaceAll(events, b.raw, b.escaped)
		}
	}
	return events
}

// flush writes the buffer to the client, with a deadline of eventsWait.
func (t *stream) flush() error {
	defer func() {
		t.buf.Reset()
		if t.buf.Cap() > eventsBufferKept {
			t.buf = bytes.Buffer{}
		}
	}()
	if !t.w.Committed {
		setEventHeaders(t.w.Header())
	}
	_ = t.out.SetWriteDeadline(time.Now().Add(eventsWait)) // see limitWriting for why the error is ignored
	if _, err := t.w.Write(escapeLineBreaks(t.buf.Bytes())); err != nil {
		return err
	}
	return t.out.Flush()
}
