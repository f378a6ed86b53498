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
	"github.com/chatnode/chatnode/wire"
)

// conn is one connection, from its welcome to its break.
type conn struct {
	ws   *websocket.Conn
	wake chan struct{} // there is something to write; capacity 1
	dead chan struct{} // closed at the break

	once     sync.Once
	err      error        // why it broke; read after dead
	lastRead atomic.Int64 // as mono.Now

	// Under the client's lock.
	pend    []byte // an array of objects that waits for the writer
	objects int    // in pend
	corked  bool   // callbacks run: the writer is not woken for little
	spare   []byte
	ping    *time.Timer
	asked   int64  // when a sign of life was asked for last; for checkAlive only
	writing bool   // a frame
	oldest  uint64 // ref of the send that was the oldest on the wire at the last look, 0 for none
	looked  int64  // when it was that first, as mono.Now
	asks    bool   // for a sign of life, before anything else

	// Of the reading goroutine.
	frame  []byte
	acks   []answered
	filled []finished
}

// answered is an ack with the ref that it answers.
type answered struct {
	ref uint64
	ack chat.Ack
}

// finished is a callback that is due.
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

// kill breaks the connection with the first reason given.
func (cn *conn) kill(err error) {
	cn.once.Do(func() {
		cn.err = err
		close(cn.dead)
		_ = cn.ws.Close()
	})
}

// connect dials one address and exchanges hello and welcome.
func (c *Client) connect(ctx context.Context, address string, patience time.Duration) (*conn, error) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	token, err := c.tokens(ctx)
	if err != nil {
		return nil, tokenError(err)
	}
	// The dialer looks at the deadline of ctx, but not at its end: a node that takes
	// the connection and says nothing would hold up Close.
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
	cn := &conn{ws: ws, wake: make(chan struct{}, 1), dead: make(chan struct{})}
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

// dialError explains a failed WebSocket handshake. resp is nil if nothing answered.
func dialError(address string, resp *http.Response, err error) error {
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

// greet says hello and reads the welcome.
func (c *Client) greet(cn *conn, token string) (wire.Reply, error) {
	var none wire.Reply
	hello := &wire.HelloRequest{Header: wire.Header{Ref: 1}, Token: token, Device: c.cfg.Device, Version: wire.Version, Sealed: c.cfg.Keys != nil}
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
				return r, nil
			case wire.Error, wire.Bye:
				return none, replyError("dial", &r)
			default: // nothing else comes before the welcome
			}
		}
	}
}

// closeError gives the typed error of a connection that ended.
func closeError(op string, err error) error {
	if ce, ok := errors.AsType[*websocket.CloseError](err); ok {
		if code, ok := wire.CodeOfClose(ce.Code); ok {
			return fault(op, code, "the server closed the connection", err)
		}
	}
	return fault(op, chat.Unavailable, "the connection to the server was lost", err)
}

// retryAfterMaxMS bounds what a node may ask a client to wait.
const retryAfterMaxMS = 30_000

// replyError gives the typed error that a node's frame carries.
func replyError(op string, r *wire.Reply) *chat.Error {
	e := fault(op, chat.Code(clone(string(r.Code))), clone(r.Message), nil)
	e.RetryAfter = time.Duration(min(r.RetryAfterMS, retryAfterMaxMS)) * time.Millisecond
	return e
}

// goodbyeWait bounds what the end of a client waits for its last frame.
const goodbyeWait = 100 * time.Millisecond

// serve makes cn the client's connection and returns why it broke.
func (c *Client) serve(ctx context.Context, cn *conn) error {
	stop := context.AfterFunc(ctx, func() {
		// Others then see at once that the user has gone. A node that takes nothing is not waited for.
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

// attach puts everything that waits onto the new connection.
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
}

// checkAlive asks a silent node for a sign of life and gives up one that does
// not answer.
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
	case idle >= c.cfg.PingInterval: // or much longer, when this process has slept
		cn.asks, cn.asked = true, mono.Now()
		c.fill()
		next = c.cfg.PongTimeout
	}
	cn.ping.Reset(max(next, time.Millisecond))
}

// unanswered reports whether one send has been the oldest on the wire for too long,
// not counting the time that it takes to write. A node answers each in its time; one
// that does not would hold up what is behind it for ever.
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

// readFrame reads and handles one frame of the node.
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
		if err == io.EOF { // the reader gives it bare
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
	cn.lastRead.Store(mono.Now())
	return c.handle(cn, string(buf)) // a copy: entries point into it
}

const frameKeepMax = 256 << 10

// entryLists are memory for the entries of a frame, for all clients of the process.
var entryLists = sync.Pool{New: func() any { return new([]chat.Entry) }}

// handle takes one frame apart. Acks are gathered and completed under one lock.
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
				continue // a newer node may say more
			}
			return fault("client", chat.Unavailable, "cannot parse a frame from the server", err)
		}
		if r.Type != wire.Entries { // of which nobody keeps the list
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
			r = wire.Reply{} // what was handed on is not written over
		}
	}
	c.completeAcks(cn)
	return bye
}
