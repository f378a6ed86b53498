package client

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gorilla/websocket"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/net/jsonapi"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/wire"
)

// conn is one WebSocket connection, from the handshake until it closes.
type conn struct {
	ws   *websocket.Conn
	wake wake.Signal   // signals that there is data to write
	dead chan struct{} // closed when the connection fails

	once     sync.Once
	err      error        // why the connection failed; read only after dead is closed
	lastRead atomic.Int64 // time of the last read, from mono.Now

	// Guarded by Client.mu.
	pend    []byte // the next frame: a JSON array that is not closed yet
	objects int    // number of objects in pend
	corked  bool   // callbacks are running, so batch up to corkObjects before waking the writer
	spare   []byte
	ping    *time.Timer
	asked   int64  // when the last ping was queued; used only by checkAlive
	writing bool   // a frame is being written
	oldest  uint64 // ref of the oldest send in transit at the last check; 0 if none
	looked  int64  // when that send first was the oldest, from mono.Now
	asks    bool   // a ping should be written before anything else

	// Used only by the reading goroutine.
	frame  []byte
	acks   []answered
	filled []finished
}

// answered pairs an ack with the ref of its send.
type answered struct {
	ref uint64
	ack chat.Ack
}

// finished is a send callback and its arguments, to be run after c.mu is released.
type finished struct {
	done func(chat.Ack, error)
	ack  chat.Ack
	err  error
}

func (f *finished) run() {
	if f.done != nil {
		f.done(f.ack, f.err)
	}
}

// kill closes the connection. Only the error of the first call is recorded.
func (cn *conn) kill(err error) {
	cn.once.Do(func() {
		cn.err = err
		close(cn.dead)
		_ = cn.ws.Close()
	})
}

// connect dials one address and performs the hello/welcome handshake.
func (c *Client) connect(ctx context.Context, address string, patience time.Duration) (*conn, error) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	token, err := c.tokens(ctx)
	if err != nil {
		return nil, tokenError(err)
	}
	if err := c.checkUser("dial", userIn(token)); err != nil { // a handshake could replace that user's connection
		return nil, err
	}
	// The WebSocket dialer honors the deadline of ctx but not its cancellation. Close the socket on
	// cancellation, or a node that accepts the connection and never responds would block Close.
	release := func() bool { return true }
	defer func() { release() }()
	way := c.route()
	d := websocket.Dialer{
		Proxy: way.proxy,
		NetDialContext: func(ctx context.Context, network, address string) (net.Conn, error) {
			raw, err := way.dial(ctx, network, address)
			if err == nil {
				release = context.AfterFunc(ctx, func() { _ = raw.Close() })
			}
			return raw, err
		},
		TLSClientConfig: c.cfg.TLS,
		Subprotocols:    []string{wire.Subprotocol},
		ReadBufferSize:  c.cfg.BufferBytes,
		WriteBufferSize: c.cfg.BufferBytes,
	}
	ws, resp, err := d.DialContext(ctx, address, http.Header{"User-Agent": {c.cfg.Agent}})
	if resp != nil && resp.Body != nil {
		_ = resp.Body.Close()
	}
	if err != nil {
		return nil, dialError(address, resp, err)
	}
	cn := &conn{ws: ws, wake: wake.New(), dead: make(chan struct{})}
	stop := context.AfterFunc(ctx, func() { cn.kill(contextError(ctx, "dial")) })
	welcome, err := c.greet(cn, token)
	if !stop() && err == nil {
		<-cn.dead
		err = cn.err
	}
	if err != nil {
		cn.kill(err)
		return nil, err
	}
	c.greeted.Store(&token)
	ws.SetReadLimit(c.cfg.ReadBytesMax)
	cn.lastRead.Store(mono.Now())
	ws.SetPingHandler(func(data string) error {
		cn.lastRead.Store(mono.Now())
		err := ws.WriteControl(websocket.PongMessage, []byte(data), time.Now().Add(writeTimeout))
		if errors.Is(err, websocket.ErrCloseSent) {
			return nil
		}
		return err
	})
	c.mu.Lock()
	c.hello, c.returnMS, c.box.self = welcome.Hello, welcome.ReturnMS, welcome.Hello.User
	c.ids.clock.set(welcome.Hello.TimeMS, time.Now())
	c.mu.Unlock()
	return cn, nil
}

// dialError converts a failed WebSocket handshake to an error. resp is nil if there was no HTTP response.
func dialError(address string, resp *http.Response, err error) error {
	if jsonapi.LacksTLS(err) {
		return jsonapi.NoTLSError("dial", chat.Unavailable, address, err)
	}
	if resp == nil {
		return fault("dial", chat.Unavailable, "cannot connect to "+address, err)
	}
	if resp.StatusCode == http.StatusUnauthorized {
		return fault("dial", chat.Unauthenticated, "the server rejected the token as invalid or expired", err)
	}
	said := address + " returned HTTP " + resp.Status
	if to := resp.Header.Get("Location"); to != "" {
		said += ", redirecting to " + to
	}
	if resp.StatusCode == http.StatusNotFound && !strings.HasSuffix(address, "/v1/ws") {
		said += "; a WebSocket URL must include the full path, such as .../v1/ws"
	}
	e := fault("dial", chat.Unavailable, said, nil)
	if seconds, err := strconv.Atoi(resp.Header.Get("Retry-After")); err == nil && seconds > 0 {
		e.RetryAfter = time.Duration(min(seconds, 3600)) * time.Second
	} else if resp.StatusCode >= http.StatusBadGateway && resp.StatusCode <= http.StatusGatewayTimeout {
		e.Err = errNoNode
	}
	return e
}

// greet sends the hello frame and reads the welcome frame.
func (c *Client) greet(cn *conn, token string) (wire.Reply, error) {
	var none wire.Reply
	hello := &wire.HelloRequest{Header: wire.Header{Ref: 1}, Token: token, Device: c.deviceFor(token), Version: wire.Version, Sealed: c.cfg.Keys != nil}
	if err := cn.ws.WriteMessage(websocket.TextMessage, wire.AppendRequest(nil, hello)); err != nil {
		return none, closeError("dial", err)
	}
	for {
		_, data, err := cn.ws.ReadMessage()
		if err != nil {
			return none, closeError("dial", err)
		}
		dec := wire.NewDecoder(string(data))
		for dec.Next() {
			var r wire.Reply
			if err := dec.Reply(&r); err != nil {
				return none, fault("dial", chat.Invalid, "cannot parse the server's handshake response", err)
			}
			switch r.Type {
			case wire.Welcome:
				return r, c.checkUser("dial", r.Hello.User)
			case wire.Error, wire.Bye:
				return none, replyError("dial", &r)
			default: // no other frames are expected before the welcome
			}
		}
	}
}

// closeError converts a WebSocket error to a chat.Error, using the close code if there is one.
func closeError(op string, err error) error {
	if ce, ok := errors.AsType[*websocket.CloseError](err); ok {
		if code, ok := wire.CodeOfClose(ce.Code); ok {
			return fault(op, code, "the server closed the connection", err)
		}
	}
	return fault(op, chat.Unavailable, "the connection to the server was lost", err)
}

// retryAfterMaxMS caps the retry delay that a node can request.
const retryAfterMaxMS = 30_000

// replyError converts an error frame to a chat.Error.
func replyError(op string, r *wire.Reply) *chat.Error {
	e := fault(op, chat.Code(clone(string(r.Code))), clone(r.Message), nil)
	e.RetryAfter = time.Duration(min(r.RetryAfterMS, retryAfterMaxMS)) * time.Millisecond
	e.Reason, e.Args = chat.Reason(clone(string(r.Reason))), r.Args
	e.Args.User, e.Args.Text = chat.UserID(clone(string(r.Args.User))), clone(r.Args.Text)
	return e
}

// goodbyeWait limits how long closing the client waits to write the close frame.
const goodbyeWait = 100 * time.Millisecond

// serve makes cn the client's connection, runs it until it fails, and returns the reason.
func (c *Client) serve(ctx context.Context, cn *conn) error {
	stop := context.AfterFunc(ctx, func() {
		// A clean close lets other users see immediately that this user is offline. Do not wait long for an
		// unresponsive node.
		_ = cn.ws.WriteControl(websocket.CloseMessage, websocket.FormatCloseMessage(websocket.CloseNormalClosure, ""), time.Now().Add(goodbyeWait))
		cn.kill(contextError(ctx, "client"))
	})
	defer stop()
	c.attach(ctx, cn)
	written := make(chan struct{})
	go func() {
		defer close(written)
		c.write(cn)
	}()
	for {
		if err := c.readFrame(cn); err != nil {
			cn.kill(err)
			break
		}
	}
	<-written
	c.detach(cn)
	return cn.err
}

// attach resends the pending messages and requests on a new connection, and reopens the subscriptions.
func (c *Client) attach(ctx context.Context, cn *conn) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.stats.Connects++
	for o := c.box.head; o != nil; o = o.next {
		if o.wired {
			c.stats.Resent++
		}
	}
	if c.isOtherCluster(c.hello.Cluster) {
		c.doubt(ctx)
	}
	c.conn, c.leave = cn, nil
	c.box.rewind()
	c.requeueCalls()
	c.sayState()
	for _, s := range c.subs {
		s.openLocked()
	}
	cn.ping = time.AfterFunc(c.cfg.PingInterval, func() { c.checkAlive(cn) })
	c.fill()
}

func (c *Client) detach(cn *conn) {
	c.mu.Lock()
	defer c.mu.Unlock()
	cn.ping.Stop()
	c.conn = nil
	for _, s := range c.subs {
		s.closeLocked()
	}
	c.feedsLost()
	c.screensLost()
	c.scheduledChanged()
}

// checkAlive pings an idle node, and closes the connection if the node does not respond.
func (c *Client) checkAlive(cn *conn) {
	last := cn.lastRead.Load()
	idle := mono.Since(last)
	asked := cn.asked > last
	if asked && mono.Since(cn.asked) >= c.cfg.PongTimeout {
		cn.kill(fault("client", chat.Unavailable, "the server did not respond to a ping", nil))
		return
	}
	if c.unanswered(cn) {
		cn.kill(fault("client", chat.Unavailable, "the server did not acknowledge a message in time", nil))
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.conn != cn {
		return
	}
	next := c.cfg.PingInterval - idle
	switch {
	case asked:
		next = c.cfg.PongTimeout - mono.Since(cn.asked)
	case idle >= c.cfg.PingInterval: // idle can be much longer if the process was suspended
		cn.asks, cn.asked = true, mono.Now()
		c.fill()
		next = c.cfg.PongTimeout
	}
	cn.ping.Reset(max(next, time.Millisecond))
}

// unanswered reports whether the oldest send in transit has gone unacknowledged for longer than AnswerTimeout,
// excluding the time spent writing. A node that never responds to one send would block all later ones.
func (c *Client) unanswered(cn *conn) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	o := c.box.head
	for o != nil && !o.wired {
		o = o.next
	}
	if o == nil || c.conn != cn || cn.writing || cn.oldest != o.ref {
		cn.oldest, cn.looked = 0, mono.Now()
		if o != nil && !cn.writing {
			cn.oldest = o.ref
		}
		return false
	}
	return mono.Since(cn.looked) >= c.cfg.AnswerTimeout
}

// readFrame reads and handles one frame from the node.
func (c *Client) readFrame(cn *conn) error {
	_, r, err := cn.ws.NextReader()
	if err != nil {
		return closeError("client", err)
	}
	buf := cn.frame[:0]
	for {
		if len(buf) == cap(buf) {
			buf = append(buf, 0)[:len(buf)]
		}
		n, err := r.Read(buf[len(buf):cap(buf)])
		buf = buf[:len(buf)+n]
		cn.lastRead.Store(mono.Now()) // on a slow link, a large frame takes longer than a ping may
		if err == io.EOF {            // the reader does not wrap io.EOF
			break
		}
		if err != nil {
			return closeError("client", err)
		}
	}
	cn.frame = buf
	if cap(buf) > frameKeepMax {
		cn.frame = nil
	}
	return c.handle(cn, string(buf)) // copy the buffer, because decoded entries point into the string
}

const frameKeepMax = 256 << 10

// entryLists pools the slices for decoded entries across all clients in the process.
var entryLists = sync.Pool{New: func() any { return new([]chat.Entry) }}

// handle dispatches the objects in one frame. It collects the acks and completes them together, to take the lock
// only once.
func (c *Client) handle(cn *conn, frame string) error {
	dec := wire.NewDecoder(frame)
	var r wire.Reply
	var bye error
	list := entryLists.Get().(*[]chat.Entry)
	defer entryLists.Put(list)
	c.calling.Lock()
	defer c.calling.Unlock()
	c.frameBytes = len(frame)
	for dec.Next() {
		r.Entries = *list
		err := dec.Reply(&r)
		*list = r.Entries[:0]
		if err != nil {
			if chat.CodeOf(err) == chat.UnknownType {
				continue // ignore frame types added by newer servers
			}
			return fault("client", chat.Unavailable, "cannot parse a frame from the server", err)
		}
		if r.Type != wire.Entries { // copy the pooled slice, because other responses outlive this call
			r.Entries = append([]chat.Entry(nil), r.Entries...)
		}
		switch r.Type {
		case wire.Ack:
			if isSendRef(r.Ref) {
				cn.acks = append(cn.acks, answered{r.Ref, r.Ack})
				continue
			}
			c.answerCall(&r)
		case wire.Error:
			c.onError(&r)
		case wire.Entries:
			c.onEntries(&r)
			clear(r.Entries)
			continue
		case wire.Skip:
			c.onSkip(&r)
		case wire.MarksType:
			c.onMarks(&r)
		case wire.Unsubscribed:
			c.onUnsubscribed(&r)
		case wire.Bye:
			bye = replyError("client", &r)
		case wire.FeedType:
			if r.Ref == 0 {
				c.onFeed(&r.Feed)
				continue
			}
			c.answerCall(&r)
		case wire.Pong:
			c.mu.Lock()
			c.returnMS = r.ReturnMS
			c.mu.Unlock()
			c.answerCall(&r)
		case wire.ScheduledChanged:
			c.mu.Lock()
			c.scheduledChanged()
			c.mu.Unlock()
		case wire.PresenceType, wire.Typing:
			if r.Ref == 0 {
				c.onPresence(&r)
				continue
			}
			c.answerCall(&r)
		default:
			c.answerCall(&r)
		}
		if r.Entries != nil || r.Type != wire.Ack {
			r = wire.Reply{} // do not overwrite data that was passed to a handler
		}
	}
	c.completeAcks(cn)
	return bye
}
