package api

import (
	"bytes"
	"context"
	"net/http"
	"strconv"
	"time"

	"github.com/labstack/echo/v4"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/wire"
)

// Parameters of server-sent events (SSE), as defined in the HTML standard.
const (
	eventsType    = "text/event-stream"
	eventsRest    = 5 * time.Second  // the idle time after which a keepalive comment is sent; OkHttp gives up after 10 seconds
	eventsWait    = 45 * time.Second // the timeout for the client to read a write
	eventsRestart = 2 * time.Second  // the default reconnection delay for clients
)

// Subscription delivers the entries of one conversation as frames of the WebSocket API. Package session implements it.
type Subscription interface {
	// NextText returns the next frame. If there is none, it returns "", and reports whether the subscription has ended.
	NextText() (text string, ended bool)
	// Tick ends the subscription if its token has expired or its client has stopped reading.
	Tick(now time.Time)
	// End queues a bye frame after the pending output.
	End(code chat.Code, msg string, retryAfter time.Duration, now time.Time)
	Close()
}

// Listen opens a [Subscription]. The callback `wake` signals that it has a frame, and must not block.
type Listen func(ctx context.Context, wake func(), who auth.Principal, subscribe *wire.SubscribeRequest) Subscription

// stream writes server-sent events to an HTTP response.
type stream struct {
	out   *http.ResponseController
	w     http.ResponseWriter
	ready wake.Signal // notified when the session has output
	buf   bytes.Buffer
}

// events streams the entries of a conversation. It runs a session with one subscription, so ordering, catch-up and the removal
// of a member work as they do over WebSocket.
func (s *Server) events(c *call) error {
	q := &c.query
	subscribe := &wire.SubscribeRequest{Header: wire.Header{Ref: 1, Conv: c.conv}, Live: q.flag("live")}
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
		t := &stream{w: c.Response(), out: http.NewResponseController(c.Response()), ready: wake.New()}
		_ = t.out.SetReadDeadline(time.Time{}) // the read deadline would cancel the request
		on := s.deps.Listen(c.ctx(), t.ready.Notify, c.who, subscribe)
		defer on.Close()
		return s.stream(c, t, on)
	})
}

// stream writes the session's output until the session ends or the client disconnects. It returns an error if the subscription
// is rejected.
func (s *Server) stream(c *call, t *stream, on Subscription) error {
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
		ended, err := t.fill(on, c.Response().Committed)
		if err != nil {
			return err
		}
		if t.buf.Len() > 0 {
			if !c.Response().Committed {
				setEventHeaders(c.Response().Header())
			}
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

// fill moves the session's pending frames into the buffer as events.
func (t *stream) fill(on Subscription, begun bool) (ended bool, err error) {
	for t.buf.Len() < wire.FrameBytesMax {
		text, over := on.NextText()
		if text == "" {
			return over, nil
		}
		d := wire.NewDecoder(text)
		for d.Next() {
			var r wire.Reply
			if err := d.Reply(&r); err != nil {
				return true, chat.E("events", chat.Internal, "", err)
			}
			if r.Type == wire.Error && !begun {
				return true, &chat.Error{Code: r.Code, Reason: r.Reason, Args: r.Args, Msg: r.Message, RetryAfter: time.Duration(r.RetryAfterMS) * time.Millisecond}
			}
			begun = true
			t.add(&r)
			ended = ended || r.Type == wire.Unsubscribed
		}
		if ended {
			return true, nil
		}
	}
	t.ready.Notify() // continue after the buffer has been written
	return false, nil
}

// add appends one event to the buffer. The event's ID is the position from which a reconnecting client resumes.
func (t *stream) add(r *wire.Reply) {
	id := chat.Seq(0)
	retry := time.Duration(0)
	switch r.Type {
	case wire.Subscribed:
		id, retry, r.Cluster = r.From-1, eventsRestart, t.w.Header().Get(headerCluster) // EventSource does not expose response headers
	case wire.Entries:
		id = r.Entries[len(r.Entries)-1].Seq
	case wire.Skip:
		id = r.To
	case wire.Bye:
		retry = time.Duration(r.RetryAfterMS) * time.Millisecond
	}
	b := t.buf.AvailableBuffer()
	if retry > 0 {
		b = appendRetry(b, retry)
	}
	if id > 0 || r.Type == wire.Subscribed {
		b = append(strconv.AppendUint(append(b, "id: "...), uint64(id), 10), '\n')
	}
	b = append(append(append(b, "event: "...), r.Type.String()...), "\ndata: "...)
	r.Ref = 0
	t.buf.Write(append(wire.AppendBody(b, r), "\n\n"...))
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
	defer t.buf.Reset()
	_ = t.out.SetWriteDeadline(time.Now().Add(eventsWait)) // see limitWriting for why the error is ignored
	if _, err := t.w.Write(escapeLineBreaks(t.buf.Bytes())); err != nil {
		return err
	}
	return t.out.Flush()
}
