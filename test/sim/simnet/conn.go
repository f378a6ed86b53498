package simnet

import (
	"bytes"
	"io"
	"net"
	"net/netip"
	"os"
	"syscall"
	"time"
)

const errReset = syscall.ECONNRESET

// segment is the data of one write, or the end of the stream.
type segment struct {
	data []byte
	last bool
	due  time.Time // when it arrives
}

// conn is one end of a connection.
type conn struct {
	owner         *Process
	peer          *conn
	local, remote netip.AddrPort
	port          uint16 // of the listener

	incoming []segment
	alarm    alarm // of the reader
	err      error // set when this end is closed

	queued        []segment // written, but waiting for a link
	stalled       []segment // past the link, but waiting for a partition to heal
	stalledAt     time.Time
	lastDue       time.Time // of the latest segment that was sent
	recovered     time.Time // when the latest lost segment is sent successfully
	writeDeadline time.Time
	writeClosed   bool
}

// Read implements [net.Conn].
func (c *conn) Read(b []byte) (n int, err error) {
	mu := &c.owner.net.mu
	mu.Lock()
	defer mu.Unlock()
	defer func() {
		if c.alarm.waiters > 0 {
			c.setAlarm()
		}
	}()
	for {
		switch {
		case c.err != nil:
			return 0, opError("read", c.remote, c.err)
		case c.alarm.expired():
			return 0, opError("read", c.remote, os.ErrDeadlineExceeded)
		case !c.hasArrived():
			c.setAlarm()
			c.alarm.wait(mu)
		case c.incoming[0].last:
			return 0, io.EOF
		default:
			return c.consume(b), nil
		}
	}
}

func (c *conn) hasArrived() bool { return len(c.incoming) > 0 && !c.incoming[0].due.After(time.Now()) }

func (c *conn) consume(b []byte) (n int) {
	for n < len(b) && c.hasArrived() && !c.incoming[0].last {
		s := &c.incoming[0]
		copied := copy(b[n:], s.data)
		n += copied
		if s.data = s.data[copied:]; len(s.data) == 0 {
			*s, c.incoming = segment{}, c.incoming[1:]
		}
	}
	return n
}

func (c *conn) setAlarm() {
	if len(c.incoming) > 0 {
		c.alarm.set(c.incoming[0].due)
	} else {
		c.alarm.set(time.Time{})
	}
}

// Write implements [net.Conn].
func (c *conn) Write(b []byte) (int, error) {
	c.owner.net.mu.Lock()
	defer c.owner.net.mu.Unlock()
	now := time.Now()
	switch {
	case c.err != nil:
		return 0, opError("write", c.remote, c.err)
	case c.writeClosed, c.peer.err != nil && len(c.peer.queued)+len(c.peer.stalled) == 0 && c.peer.lastDue.Before(now):
		return 0, opError("write", c.remote, syscall.EPIPE)
	case !c.writeDeadline.IsZero() && !now.Before(c.writeDeadline):
		return 0, opError("write", c.remote, os.ErrDeadlineExceeded)
	case len(b) > 0:
		c.owner.net.written[c.port] += int64(len(b))
		c.send(segment{data: bytes.Clone(b)})
	}
	return len(b), nil
}

// send queues a segment for the slowest link on its path, or transmits it if there is none.
func (c *conn) send(s segment) {
	if len(c.queued) > 0 {
		c.queued = append(c.queued, s)
	} else if l := c.owner.net.bottleneck(c.local.Addr(), c.remote.Addr()); l != nil {
		c.queued = []segment{s}
		l.add(c)
	} else {
		c.transmit(s)
	}
}

// transmit passes a segment to the peer, unless a partition stalls it or an earlier one.
func (c *conn) transmit(s segment) {
	delay, recovery, ok := c.owner.net.transit(c.local.Addr(), c.remote.Addr())
	if !ok || len(c.stalled) > 0 {
		if len(c.stalled) == 0 {
			c.stalledAt = time.Now()
		}
		c.stalled, c.owner.net.conns[c] = append(c.stalled, s), true
		return
	}
	now := time.Now()
	if !now.Before(c.recovered) { // otherwise the segment leaves together with the retransmission
		c.recovered = now.Add(recovery)
	}
	if s.due = c.recovered.Add(delay); s.due.Before(c.lastDue) {
		s.due = c.lastDue
	}
	c.lastDue = s.due
	if c.peer.err == nil {
		c.peer.incoming = append(c.peer.incoming, s)
		c.peer.setAlarm()
	}
}

// retransmit sends the stalled segments if the partition has healed. TCP backs off, so they wait longer after a long partition.
func (c *conn) retransmit() {
	n, from, to := c.owner.net, c.local.Addr(), c.remote.Addr()
	if _, _, ok := n.transit(from, to); !ok || len(c.stalled) == 0 {
		return
	}
	if due := time.Now().Add(scale(min(time.Since(c.stalledAt), retransmitMax), n.chance(from, to))); due.After(c.lastDue) {
		c.lastDue = due
	}
	stalled := c.stalled
	c.stalled = nil
	for _, s := range stalled {
		c.transmit(s)
	}
	c.forgetIfDone()
}

// CloseWrite ends the stream to the peer, like the method of [net.TCPConn].
func (c *conn) CloseWrite() error {
	c.owner.net.mu.Lock()
	defer c.owner.net.mu.Unlock()
	c.closeWrite()
	return nil
}

func (c *conn) closeWrite() {
	if !c.writeClosed {
		c.writeClosed = true
		c.send(segment{last: true})
	}
}

// Close implements [net.Conn].
func (c *conn) Close() error {
	c.owner.net.mu.Lock()
	defer c.owner.net.mu.Unlock()
	c.close(net.ErrClosed)
	return nil
}

func (c *conn) close(reason error) {
	if c.err == nil {
		close(c.alarm.broken)
	}
	c.err, c.incoming = reason, nil
	c.closeWrite()
	c.forgetIfDone()
}

// forgetIfDone removes a closed end from the network once it has nothing left to send.
func (c *conn) forgetIfDone() {
	if c.err != nil && len(c.queued)+len(c.stalled) == 0 {
		delete(c.owner.net.conns, c)
	}
}

// SetDeadline implements [net.Conn].
func (c *conn) SetDeadline(t time.Time) error {
	_ = c.SetReadDeadline(t) // cannot fail
	return c.SetWriteDeadline(t)
}

// SetReadDeadline implements [net.Conn].
func (c *conn) SetReadDeadline(t time.Time) error {
	c.owner.net.mu.Lock()
	defer c.owner.net.mu.Unlock()
	c.alarm.deadline = t
	c.setAlarm()
	return nil
}

// SetWriteDeadline implements [net.Conn].
func (c *conn) SetWriteDeadline(t time.Time) error {
	c.owner.net.mu.Lock()
	defer c.owner.net.mu.Unlock()
	c.writeDeadline = t
	return nil
}

// LocalAddr implements [net.Conn].
func (c *conn) LocalAddr() net.Addr { return net.TCPAddrFromAddrPort(c.local) }

// RemoteAddr implements [net.Conn].
func (c *conn) RemoteAddr() net.Addr { return net.TCPAddrFromAddrPort(c.remote) }
