package rebuild

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/internal/wake"
)

// caller sends requests to one node. Snapshots and attachments are written to stream.
type caller interface {
	call(ctx context.Context, r *Request, stream io.Writer) (Reply, error)
}

// A connection carries one request at a time, in frames of the form
//
//	kind u8 ‖ length u32 BE ‖ payload
//
// The response is any number of data frames and then one JSON frame. Empty data frames show that the node is still working.
const (
	frameJSON     = 'J'
	frameData     = 'D'
	frameBytesMax = 1 << 30
	aliveEvery    = 2 * time.Second
	silenceMax    = 30 * time.Second
	idleMax       = 8 // connections to one node
)

func writeFrame(w io.Writer, kind byte, payload []byte) error {
	_, err := w.Write(append(binary.BigEndian.AppendUint32([]byte{kind}, uint32(len(payload))), payload...))
	return err
}

func writeJSON(w io.Writer, v any) error {
	text, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return writeFrame(w, frameJSON, text)
}

// readFrame replaces the content of payload.
func readFrame(r io.Reader, payload *bytes.Buffer) (kind byte, _ error) {
	var head [5]byte
	if _, err := io.ReadFull(r, head[:]); err != nil {
		return 0, err
	}
	size := binary.BigEndian.Uint32(head[1:])
	knownKind := head[0] == frameJSON || head[0] == frameData
	if size > frameBytesMax || !knownKind {
		return 0, errors.New("malformed frame")
	}
	payload.Reset()
	_, err := io.CopyN(payload, r, int64(size))
	return head[0], err
}

// remote implements [caller] for one session with the node at a peer address.
type remote struct {
	addr, session string
	dial          func(ctx context.Context, addr string) (net.Conn, error)

	mu   sync.Mutex // guards idle
	idle []net.Conn
}

func (r *remote) connect(ctx context.Context) (net.Conn, error) {
	r.mu.Lock()
	if n := len(r.idle); n > 0 {
		defer r.mu.Unlock()
		c := r.idle[n-1]
		r.idle = r.idle[:n-1]
		return c, nil
	}
	r.mu.Unlock()
	return r.dial(ctx, r.addr)
}

func (r *remote) release(c net.Conn) (kept bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if kept = len(r.idle) < idleMax; kept {
		r.idle = append(r.idle, c)
	}
	return kept
}

// close ends the connections. No call may be running.
func (r *remote) close() {
	for _, c := range r.idle {
		c.Close()
	}
}

// call implements [caller].
func (r *remote) call(ctx context.Context, req *Request, stream io.Writer) (reply Reply, err error) {
	c, err := r.connect(ctx)
	if err != nil {
		return reply, r.unavailable(ctx, err)
	}
	stop := context.AfterFunc(ctx, func() { c.Close() })
	defer func() {
		canceled := !stop()
		readWholeResponse := err == nil || reply.Failure != nil
		if canceled || !readWholeResponse || !r.release(c) {
			c.Close()
		}
	}()
	req.Session = r.session
	if err := c.SetDeadline(time.Now().Add(silenceMax)); err != nil {
		return reply, r.unavailable(ctx, err)
	}
	if err := writeJSON(c, req); err != nil {
		return reply, r.unavailable(ctx, err)
	}
	for payload := new(bytes.Buffer); ; {
		_ = c.SetDeadline(time.Now().Add(silenceMax)) // if this fails, so does the read
		switch kind, err := readFrame(c, payload); {
		case err != nil:
			return reply, r.unavailable(ctx, err)
		case kind == frameJSON:
			if err := json.Unmarshal(payload.Bytes(), &reply); err != nil || reply.Failure == nil {
				return reply, err
			}
			return reply, chat.Plain(op, reply.Failure.Code, fmt.Sprintf("the node at %s reports: %s", r.addr, reply.Failure.Text), nil)
		case payload.Len() > 0 && stream != nil:
			if _, err := stream.Write(payload.Bytes()); err != nil {
				return reply, err
			}
		}
	}
}

func (r *remote) unavailable(ctx context.Context, cause error) error {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return chat.Plain(op, chat.Unavailable, fmt.Sprintf(
		"the node at %s must be running and waiting for a cluster, with cluster.abandon if it has data: %s", r.addr, humanize.Reason(cause)), nil)
}

// response sends the frames for one request. Data and signs of life come from different goroutines.
type response struct {
	mu   wake.Mutex // held while a frame is written
	conn net.Conn
}

// dataFrameMax keeps the time that one frame takes well below [silenceMax].
const dataFrameMax = 256 << 10

// Write implements [io.Writer].
func (r *response) Write(p []byte) (int, error) {
	for piece := range slices.Chunk(p, dataFrameMax) {
		if err := r.data(piece); err != nil {
			return 0, err
		}
	}
	return len(p), nil
}

func (r *response) data(p []byte) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	return writeFrame(r.conn, frameData, p)
}

// answer sends the reply of handle. It cancels handle's context if the caller has gone.
func answer(ctx context.Context, c net.Conn, handle func(context.Context, io.Writer) (Reply, error)) error {
	ctx, cancel := context.WithCancel(ctx)
	out := &response{conn: c}
	var alive sync.WaitGroup
	alive.Go(func() {
		defer cancel()
		for mono.Sleep(ctx, aliveEvery) && out.data(nil) == nil {
		}
	})
	reply, err := handle(ctx, out)
	if err != nil && ctx.Err() != nil {
		err = chat.Plain(op, chat.Unavailable, "the node is stopping", nil)
	}
	cancel()
	alive.Wait()
	if err != nil {
		reply = Reply{Failure: FailureOf(err)}
	}
	return writeJSON(c, &reply)
}
