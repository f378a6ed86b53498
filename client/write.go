package client

import (
	"time"

	"github.com/gorilla/websocket"

	"github.com/chatnode/chatnode/wire"
)

const writeTimeout = 20 * time.Second

// write writes the frames that the method fill assembles, until the connection fails.
func (c *Client) write(cn *conn) {
	for {
		c.mu.Lock()
		buf, n := cn.pend, cn.objects
		cn.pend, cn.objects, cn.spare = cn.spare[:0], 0, nil
		c.fillPending(cn)
		cn.writing = n > 0
		c.mu.Unlock()
		if n > 0 {
			if err := cn.writeFrame(buf, n); err != nil {
				cn.kill(closeError("client", err))
				return
			}
		}
		c.mu.Lock()
		cn.spare, cn.writing = buf, false
		more := cn.objects > 0
		c.mu.Unlock()
		if more {
			continue
		}
		select {
		case <-cn.wake:
		case <-cn.dead:
			return
		}
	}
}

// writeFrame closes the JSON array in buf and sends it as one WebSocket frame. A single object is written without
// brackets.
func (cn *conn) writeFrame(buf []byte, objects int) error {
	if objects == 1 {
		buf = buf[1:]
	} else {
		buf = append(buf, ']')
	}
	_ = cn.ws.SetWriteDeadline(time.Now().Add(writeTimeout))
	return cn.ws.WriteMessage(websocket.TextMessage, buf)
}

// callBytes is the text length that is assumed for a request without text. roomFor multiplies lengths by six, and the
// result is enough for the largest such request (100 users and a title).
const callBytes = 2 << 10

// frameSlack is the maximum size in bytes of the JSON object of a send request, excluding the message text.
const frameSlack = 1024

// fill moves the requests and messages that are ready to send into the next outgoing frame, and wakes the goroutine
// that writes frames. The caller must hold c.mu.
func (c *Client) fill() {
	cn := c.conn
	if cn == nil {
		return
	}
	due := 1
	if cn.corked {
		due = corkObjects
	}
	before := cn.objects
	c.fillPending(cn)
	if before < due && cn.objects >= due {
		cn.wake.Notify()
	}
}

// fillPending moves the requests and messages that are ready to send into the next outgoing frame. Unlike the method
// fill, it does not wake the goroutine that writes frames.
func (c *Client) fillPending(cn *conn) {
	if c.conn != cn {
		return
	}
	if cn.asks && c.roomFor(cn, 0) { // the ping skips the queue, where requests may be waiting for a quorum
		cn.asks = false
		cn.append(&wire.PingRequest{})
	}
	for len(c.callWait) > 0 && c.onWire < c.cfg.RequestsMax && c.roomFor(cn, max(callBytes, longBytes(c.callWait[0].req))) {
		k := c.callWait[0]
		c.callWait = c.callWait[1:]
		if c.calls[k.ref] != k {
			continue // the call completed or was abandoned in the meantime
		}
		k.wired = true
		c.onWire++
		cn.append(k.req)
	}
	done := 0
	for _, l := range c.box.ready {
		if !c.fillConv(cn, l) {
			break
		}
		l.ready = false
		done++
	}
	c.box.ready = c.box.ready[:copy(c.box.ready, c.box.ready[done:])]
}

// longBytes estimates the size of the fields of req that can be large.
func longBytes(req wire.Request) int {
	const boxBytes, logBytes = 300, 300 // assuming the longest IDs
	switch req := req.(type) {
	case *wire.EditRequest:
		return len(req.Text) + len(req.Data)
	case *wire.ReactRequest:
		return len(req.Text)
	case *wire.SearchRequest:
		return len(req.Text)
	case *wire.CreateRequest:
		return len(req.Text) + boxBytes*len(req.Boxes)
	case *wire.KeyRequest:
		return len(req.Text) + boxBytes*len(req.Boxes)
	case *wire.KeysRequest:
		return logBytes * len(req.Of)
	}
	return 0
}

// fillConv adds one conversation's messages that are ready to send to the next outgoing frame. It returns false if the
// frame is full.
func (c *Client) fillConv(cn *conn, l *convOutbox) bool {
	for c.box.writable(l) {
		if !c.roomFor(cn, l.unsent.bytes()) {
			return false
		}
		l.request(&c.request)
		cn.append(&c.request)
	}
	return true
}

// roomFor reports whether an object with n bytes of text fits in the pending frame. It assumes the worst case,
// in which JSON escaping expands every byte to six.
func (c *Client) roomFor(cn *conn, n int) bool {
	if cn.objects == 0 {
		return true
	}
	return cn.objects < wire.FrameObjectsMax &&
		len(cn.pend) < c.cfg.FrameBytesMax &&
		len(cn.pend)+6*n+frameSlack < wire.FrameBytesMax
}

func (cn *conn) append(r wire.Request) {
	if cn.objects == 0 {
		cn.pend = append(cn.pend[:0], '[')
	} else {
		cn.pend = append(cn.pend, ',')
	}
	cn.pend = wire.AppendRequest(cn.pend, r)
	cn.objects++
}
