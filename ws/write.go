package ws

import (
	"encoding/binary"
	"fmt"
	"time"

	"github.com/gorilla/websocket"
)

const (
	pieceBytes   = 64 << 10 // what is written at once while somebody waits for it
	scratchBytes = 64 << 10 // what a writer keeps for its next frame
)

const final = 0x80 // of a frame that is whole

// appendFrame appends a whole frame of the node: RFC 6455, section 5.2.
func appendFrame(dst []byte, opcode int, payload []byte) []byte {
	dst = append(dst, final|byte(opcode))
	switch n := len(payload); {
	case n <= 125:
		dst = append(dst, byte(n))
	case n < 1<<16:
		dst = binary.BigEndian.AppendUint16(append(dst, 126), uint16(n))
	default:
		dst = binary.BigEndian.AppendUint64(append(dst, 127), uint64(n))
	}
	return append(dst, payload...)
}

// writer writes the frames of many connections on one goroutine, which must not wait.
type writer struct {
	frame  []byte // with its header: one write for both
	rest   []byte // of frame, not written yet
	err    error
	socket func(fd uintptr) // bound once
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

// buffer gives the memory for the next frame.
func (w *writer) buffer() []byte {
	if cap(w.frame) > scratchBytes {
		w.frame = nil
	}
	return w.frame[:0]
}

// write writes what the socket takes of a frame at once, and leaves the others in rest. When
// that is a part of the frame, nobody else can write until [conn.finishFrame] has.
func (w *writer) write(c *conn, frame []byte) error {
	w.frame, w.rest, w.err = frame, frame, nil
	if c.raw == nil {
		return nil
	}
	if !c.turn.TryLock() { // gorilla writes
		return nil
	}
	err := c.raw.Control(w.socket) // Write would get ready to wait
	if err == nil {
		err = w.err
	}
	if err != nil || !w.partial() {
		c.turn.Unlock()
	}
	return err
}

// partial reports whether a part of the frame is out, and another is not.
func (w *writer) partial() bool { return len(w.rest) > 0 && len(w.rest) < len(w.frame) }

// finishFrame writes the rest of a frame, and waits for the client. held says that a
// part of the frame is out, so that nobody else may write.
func (c *conn) finishFrame(rest []byte, held bool) error {
	if !held {
		c.turn.Lock()
	}
	defer c.turn.Unlock()
	_, err := c.writePieces(rest, time.Now().Add(c.cfg.WriteWait))
	return err
}

// tooBigWithoutReason is the close frame 1009 as gorilla writes it, which has no way to add a reason.
const tooBigWithoutReason = "\x88\x02\x03\xf1"

// Write implements net.Conn for gorilla, which writes control frames and the answer to
// the upgrade, each at once. Pongs are left to the link: gorilla would write them before it
// reads on, and give up the connection of a client that takes nothing for a second.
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
	if !c.turn.TryLock() { // a frame is on its way, which the client has to take by then
		late := time.AfterFunc(time.Until(until), c.abort)
		c.turn.Lock()
		late.Stop()
	}
	defer c.turn.Unlock()
	return c.writePieces(p, until)
}

// SetWriteDeadline implements net.Conn. It would hold for the writes of others, too, so
// only the next Write sets it.
func (c *conn) SetWriteDeadline(t time.Time) error {
	c.until = t
	return nil
}

// writePieces writes p, of which each piece has the time that the first one has.
func (c *conn) writePieces(p []byte, until time.Time) (done int, err error) {
	for err = c.Conn.SetWriteDeadline(until); err == nil && done < len(p); {
		var n int
		n, err = c.Conn.Write(p[done:min(len(p), done+pieceBytes)])
		done += n
		if err == nil && done < len(p) {
			c.pieces.Add(1)
			err = c.Conn.SetWriteDeadline(time.Now().Add(c.cfg.WriteWait))
		}
	}
	return done, err
}
