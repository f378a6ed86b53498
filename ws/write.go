package ws

import (
	"encoding/binary"
	"fmt"
	"slices"
	"time"

	"github.com/gorilla/websocket"
)

const scratchBytes = 64 << 10 // the largest buffer that a writer keeps for its next frame

const final = 0x80 // the FIN bit of a frame header

// appendFrame appends an unfragmented server frame (RFC 6455, section 5.2).
func appendFrame(dst []byte, opcode int, payload []byte) []byte {
	return append(appendHeader(dst, opcode, len(payload)), payload...)
}

// appendHeader appends the header of a frame with a payload of n bytes.
func appendHeader(dst []byte, opcode, n int) []byte {
	dst = append(dst, final|byte(opcode))
	switch {
	case n <= 125:
		dst = append(dst, byte(n))
	case n < 1<<16:
		dst = binary.BigEndian.AppendUint16(append(dst, 126), uint16(n))
	default:
		dst = binary.BigEndian.AppendUint64(append(dst, 127), uint64(n))
	}
	return dst
}

// writer writes the frames of many connections from one goroutine, which must never block.
type writer struct {
	frame  []byte // includes the frame header, so that one write sends the header and the payload
	rest   []byte // the part of frame that has not been written yet
	err    error
	socket func(fd uintptr) // allocated only once
}

func newWriter() *writer {
	w := new(writer)
	w.socket = func(fd uintptr) {
		var n int
		n, w.err = writeSocket(fd, w.rest)
		w.rest = w.rest[n:]
	}
	return w
}

// buffer returns an empty buffer for the next frame.
func (w *writer) buffer() []byte {
	if cap(w.frame) > scratchBytes {
		w.frame = nil
	}
	return w.frame[:0]
}

// write writes as much of a frame as the socket accepts without blocking, and leaves the remainder in w.rest. After a partial
// write, the connection stays locked until [conn.finishFrame] has written the rest.
func (w *writer) write(c *conn, frame []byte) (err error) {
	w.frame, w.rest, w.err = frame, frame, nil
	if c.raw == nil {
		return nil
	}
	if !c.turn.TryLock() { // gorilla is writing a control frame
		return nil
	}
	defer func() {
		if err != nil || !w.partial() {
			c.turn.Unlock()
		}
	}()
	if err := c.raw.Control(w.socket); err != nil { // unlike Write, Control does not prepare to block
		return err
	}
	return w.err
}

// keepRest returns w.rest in memory that the writer does not reuse.
func (w *writer) keepRest() []byte {
	if cap(w.frame) > scratchBytes {
		return w.rest
	}
	return slices.Clone(w.rest)
}

// partial reports whether the frame has been written only in part.
func (w *writer) partial() bool { return len(w.rest) > 0 && len(w.rest) < len(w.frame) }

// finishFrame writes the rest of a frame, and then its shared payload, if any. The client has WriteWait for each piece. The parameter
// `held` is true if the frame was partly written, in which case the caller already holds the write lock.
func (c *conn) finishFrame(rest, shared []byte, held bool) error {
	if !held {
		c.turn.Lock()
	}
	defer c.turn.Unlock()
	beforePiece := func(done int) error {
		if done > 0 {
			c.pieces.Add(1)
		}
		return c.Conn.SetWriteDeadline(time.Now().Add(c.cfg.WriteWait))
	}
	_, err := c.backlog.Write(c.Conn, rest, beforePiece)
	if err == nil && shared != nil {
		_, err = c.backlog.WriteShared(c.Conn, shared, beforePiece)
	}
	return err
}

// tooBigWithoutReason is the close frame 1009 as the gorilla/websocket library writes it. The library has no option
// to add a reason.
const tooBigWithoutReason = "\x88\x02\x03\xf1"

// Write implements net.Conn for gorilla, which writes each control frame and the upgrade response in one call. Write does not send pongs
// directly, but passes them to the connection's `link`, which writes the outgoing frames. Otherwise gorilla would wait for each pong to be
// written before it continues to read, and would drop a client that reads nothing for one second.
func (c *conn) Write(p []byte) (int, error) {
	if len(p) >= 2 && p[0] == final|websocket.PongMessage {
		c.local.link.pinged(p[2:])
		return len(p), nil
	}
	if string(p) == tooBigWithoutReason {
		reason := fmt.Sprintf("too_large: a frame must be at most %d bytes long", c.cfg.FrameBytesMax)
		_, err := c.Write(appendFrame(nil, websocket.CloseMessage, websocket.FormatCloseMessage(websocket.CloseMessageTooBig, reason)))
		return len(p), err
	}
	until := c.until
	if until.IsZero() {
		until = time.Now().Add(c.cfg.WriteWait)
	}
	if !c.turn.TryLock() { // another frame is being written; abort if the client has not read it by the deadline
		late := time.AfterFunc(time.Until(until), c.abort)
		c.turn.Lock()
		late.Stop()
	}
	defer c.turn.Unlock()
	if err := c.Conn.SetWriteDeadline(until); err != nil {
		return 0, err
	}
	return c.Conn.Write(p)
}

// SetWriteDeadline implements net.Conn. It only records the deadline for the next Write, because setting it immediately would
// also affect other writers.
func (c *conn) SetWriteDeadline(t time.Time) error {
	c.until = t
	return nil
}
