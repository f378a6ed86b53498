package fileport

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/service/files"
	"github.com/chatnode/chatnode/service/files/quorum"
	"github.com/chatnode/chatnode/shard"
)

// idleMax is the maximum number of idle connections kept per node.
const idleMax = 32

// connectsMax limits concurrent connection attempts to one node. The peer port closes connections that authenticate too
// slowly, and with hundreds of concurrent handshakes every connection would be too slow.
const connectsMax = 4

// downTimeout is the timeout for the initial query to a node that appears to be down. Without this timeout, an
// unresponsive machine would slow down every upload until the machine is replaced.
const downTimeout = 100 * time.Millisecond

// Client accesses the attachment directories of other nodes.
type Client struct {
	Dial     func(ctx context.Context, node shard.NodeID) (net.Conn, error)
	Greeting func(to shard.NodeID) []byte
	Up       func(node shard.NodeID) bool // reports whether the node responds on its other connections

	mu     sync.Mutex // guards the fields below
	open   conns
	idle   map[shard.NodeID][]net.Conn
	turns  map[shard.NodeID]chan struct{} // per-node semaphore for connection attempts
	closed bool
}

// Replica returns a handle for a node's attachment directory. Handles for the same node compare equal.
func (c *Client) Replica(node shard.NodeID) quorum.Replica { return remote{c, node} }

// Close closes all connections, including those in use.
func (c *Client) Close() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.closed = true
	c.open.close()
}

func (c *Client) isClosed() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.closed
}

type remote struct {
	*Client
	node shard.NodeID
}

// take returns an idle connection, or nil if there is none.
func (r remote) take() net.Conn {
	r.mu.Lock()
	defer r.mu.Unlock()
	list := r.idle[r.node]
	if len(list) == 0 {
		return nil
	}
	r.idle[r.node] = list[:len(list)-1]
	return list[len(list)-1]
}

// release returns a connection to the idle pool if it is still usable, and closes it otherwise.
func (r remote) release(c net.Conn, reusable bool) {
	r.mu.Lock()
	if reusable = reusable && !r.closed && len(r.idle[r.node]) < idleMax; reusable {
		r.idle[r.node] = append(r.idle[r.node], c)
	} else {
		delete(r.open, c)
	}
	r.mu.Unlock()
	if !reusable {
		c.Close() // no response is pending
	}
}

func (r remote) turn() chan struct{} {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.open == nil {
		r.open, r.idle, r.turns = conns{}, map[shard.NodeID][]net.Conn{}, map[shard.NodeID]chan struct{}{}
	}
	if r.turns[r.node] == nil {
		r.turns[r.node] = make(chan struct{}, connectsMax)
	}
	return r.turns[r.node]
}

// acquire returns an idle connection or opens a new one.
func (r remote) acquire(ctx context.Context) (c net.Conn, fresh bool, err error) {
	if c = r.take(); c != nil {
		return c, false, nil
	}
	turn := r.turn()
	select {
	case turn <- struct{}{}:
		defer func() { <-turn }()
	case <-ctx.Done():
		return nil, false, context.Cause(ctx)
	case <-time.After(openTimeout): // each attempt to an unresponsive node takes seconds
		return nil, false, os.ErrDeadlineExceeded
	}
	if c = r.take(); c != nil {
		return c, false, nil
	}
	if r.isClosed() {
		return nil, false, net.ErrClosed
	}
	c, err = r.connect(ctx)
	return c, true, err
}

func (r remote) connect(ctx context.Context) (net.Conn, error) {
	c, err := r.Dial(ctx, r.node)
	if err != nil {
		return nil, err
	}
	r.mu.Lock()
	r.open[c] = struct{}{}
	if r.closed {
		err = net.ErrClosed
	}
	r.mu.Unlock()
	if err == nil {
		var refusal error
		_, refusal, err = exchange(ctx, c, kindGreeting, r.Greeting(r.node), openTimeout)
		err = errors.Join(err, refusal)
	}
	if err != nil {
		r.release(c, false)
		return nil, err
	}
	return c, nil
}

// exchange sends a request and reads the response. If the server rejects the request, the rejection is returned in the
// result `refusal`, and the connection remains usable.
func exchange(ctx context.Context, c net.Conn, kind byte, request []byte, wait time.Duration) (body []byte, refusal, err error) {
	stop := context.AfterFunc(ctx, func() { c.Close() })
	var h header
	if err = errors.Join(writeFrame(c, kind, request), c.SetReadDeadline(time.Now().Add(wait))); err == nil {
		h, err = readHeader(c)
	}
	if err == nil {
		body, err = h.readBody(c, nil)
	}
	var f failure
	switch {
	case !stop():
		return nil, nil, context.Cause(ctx)
	case err != nil || h.kind == kindOK:
		return body, nil, err
	case h.kind == kindFail && flat.Decode(body, f.walk):
		e := chat.E("files", f.Code, f.Msg, nil)
		if kind == kindBegin && f.Code == chat.TooLarge { // the frame has no field for a reason, but this error has only one
			e.Reason = chat.ReasonTooManyUploads
		}
		return nil, e, nil
	}
	return nil, nil, errMalformed
}

// call sends the first request of an operation and reads the response. On success, the caller must release the
// connection.
func (r remote) call(ctx context.Context, kind byte, walk func(*flat.Codec), wait time.Duration) (net.Conn, []byte, error) {
	for {
		c, fresh, err := r.acquire(ctx)
		if err != nil {
			return nil, nil, r.unreachable(err)
		}
		body, refusal, err := exchange(ctx, c, kind, flat.Encode(nil, walk), wait)
		if err == nil && refusal == nil {
			return c, body, nil
		}
		r.release(c, err == nil)
		if err == nil {
			return nil, nil, refusal
		}
		// Retry if a pooled connection failed, because the server may have closed the idle connection or may have restarted.
		if fresh || ctx.Err() != nil || errors.Is(err, os.ErrDeadlineExceeded) {
			return nil, nil, r.unreachable(err)
		}
	}
}

func (r remote) unreachable(cause error) error {
	return chat.E("files", chat.Unavailable, "node "+string(r.node)+" is unreachable", cause)
}

func (r remote) state(body []byte) (s files.State, err error) {
	if !flat.Decode(body, s.Walk) {
		return files.State{}, r.unreachable(errMalformed)
	}
	return s, nil
}

// ask sends a request to the remote node, and lets the request finish even if ctx is canceled. Callers often stop
// waiting once a majority of the replicas has responded. Canceling the request to the remaining replica would close the
// connection to that replica, and would leave an aborted upload there.
func (r remote) ask(ctx context.Context, kind byte, q uploadRequest) ([]byte, error) {
	wait := responseTimeout
	if !r.Up(r.node) {
		wait = downTimeout
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), wait)
	defer cancel()
	c, body, err := r.call(ctx, kind, q.walk, responseTimeout)
	if err == nil {
		r.release(c, true)
	}
	return body, err
}

// Stat implements [quorum.Replica].
func (r remote) Stat(ctx context.Context, key files.Key, by chat.UserID, claim bool) (files.State, error) {
	body, err := r.ask(ctx, kindStat, uploadRequest{key, by, claim})
	if err != nil {
		return files.State{}, err
	}
	return r.state(body)
}

// Discard implements [quorum.Replica].
func (r remote) Discard(ctx context.Context, key files.Key, by chat.UserID) error {
	_, err := r.ask(ctx, kindDiscard, uploadRequest{key: key, by: by})
	return err
}

// Begin implements [quorum.Replica].
func (r remote) Begin(ctx context.Context, u files.Upload, from files.Checkpoint) (files.Writer, error) {
	c, _, err := r.call(ctx, kindBegin, (&beginRequest{u, from}).walk, responseTimeout)
	if err != nil {
		return nil, err
	}
	return &writer{remote: r, conn: c}, nil
}

type writer struct {
	remote remote
	conn   net.Conn
	broken bool
}

func (w *writer) check(err error) error {
	if err == nil {
		return nil
	}
	w.broken = true
	return w.remote.unreachable(err)
}

// Write implements [files.Writer].
func (w *writer) Write(piece []byte) error { return w.check(writeFrame(w.conn, kindPiece, piece)) }

// Sync implements [files.Writer].
func (w *writer) Sync(m files.Checkpoint) (files.State, error) {
	body, refusal, err := exchange(context.Background(), w.conn, kindSync, flat.Encode(nil, m.Walk), responseTimeout)
	if err != nil || refusal != nil {
		return files.State{}, errors.Join(refusal, w.check(err))
	}
	return w.remote.state(body)
}

// Close implements [files.Writer].
func (w *writer) Close() {
	w.remote.release(w.conn, !w.broken && writeFrame(w.conn, kindEnd, nil) == nil)
}

// Open implements [quorum.Replica]. Canceling ctx also aborts reads from the result.
func (r remote) Open(ctx context.Context, c files.Copy, offset, length int64) (io.ReadCloser, error) {
	conn, _, err := r.call(ctx, kindOpen, (&span{c, offset, length}).walk, openTimeout)
	if err != nil {
		return nil, err
	}
	return &reader{remote: r, conn: conn, left: length, stop: context.AfterFunc(ctx, func() { conn.Close() })}, nil
}

type reader struct {
	remote remote
	conn   net.Conn
	left   int64
	stop   func() bool
}

// Read implements [io.Reader].
func (r *reader) Read(b []byte) (n int, err error) {
	if r.left == 0 {
		return 0, io.EOF
	}
	if err = r.conn.SetReadDeadline(time.Now().Add(responseTimeout)); err == nil {
		n, err = r.conn.Read(b[:min(int64(len(b)), r.left)])
	}
	r.left -= int64(n)
	if err != nil {
		return n, r.remote.unreachable(err)
	}
	return n, nil
}

// Close implements [io.Closer].
func (r *reader) Close() error {
	r.remote.release(r.conn, r.stop() && r.left == 0)
	return nil
}
