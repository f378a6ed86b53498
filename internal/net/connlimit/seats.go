package connlimit

import (
	"errors"
	"log/slog"
	"net"
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/wake"
)

// Config holds the connection limits of one port.
type Config struct {
	Port      string // name of the port in log messages
	Max       int    // maximum number of open connections
	SilentMax int    // maximum number of idle connections
	BeginMax  int    // maximum number accepted within BeginFor that have sent no request yet; 0 = unlimited
	BeginFor  time.Duration
	Logger    *slog.Logger
}

const (
	// silentLeast is the minimum idle time before a connection can be evicted. This delay gives a new client time to
	// send its first bytes.
	silentLeast = 250 * time.Millisecond
	// reportEvery is the minimum interval between log messages.
	reportEvery = 10 * time.Second
)

// Listener wraps a [net.Listener] and enforces connection limits.
type Listener struct {
	net.Listener
	cfg    Config
	freed  wake.Signal // notified when there may be room for another connection
	once   sync.Once
	closed chan struct{}

	mu       sync.Mutex // guards the fields below, and the fields of each Conn
	open     int
	silent   int
	busy     int // connections with an admitted request
	begin    beginning
	oldest   Conn // sentinel of the ring of idle connections; oldest.next has been idle longest
	stats    Stats
	reported Stats
	last     int64 // time of the last log message, from mono.Now; 0 if there was none
}

// Stats are the counters of a [Listener].
type Stats struct {
	Open    int
	Max     int
	GaveWay uint64 // idle connections that were evicted for new ones
	Refused uint64 // requests that were rejected as busy
	Late    uint64 // connections that the client closed before they were accepted
}

// New returns a Listener that limits the connections of l, which must be a TCP listener.
func New(l net.Listener, cfg Config) *Listener {
	p := &Listener{Listener: l, cfg: cfg, freed: wake.New(), closed: make(chan struct{})}
	p.oldest.next, p.oldest.prev = &p.oldest, &p.oldest
	return p
}

// Accept implements [net.Listener]. It waits for a connection, and then until the connection limit allows one more
// connection.
func (l *Listener) Accept() (net.Conn, error) {
	raw, err := l.next()
	if err != nil {
		return nil, err
	}
	c := &Conn{Conn: raw, l: l}
	for {
		wait, old := l.enter(c)
		if old != nil {
			_ = old.Conn.Close() // Close returns once the file descriptor is free
		}
		if wait == 0 {
			return c.exposed(), nil
		}
		if !l.pause(wait) {
			_ = raw.Close() // the listener is closed
			return nil, net.ErrClosed
		}
	}
}

// next waits until the limit on new connections allows another one, and then accepts a connection. It skips connections
// that the client has already closed.
func (l *Listener) next() (net.Conn, error) {
	for {
		l.mu.Lock()
		wait := l.begin.wait(l.cfg.BeginMax, l.cfg.BeginFor)
		l.mu.Unlock()
		if wait > 0 {
			if !l.pause(wait) {
				return nil, net.ErrClosed
			}
			continue
		}
		c, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		if tcp, ok := c.(*net.TCPConn); !ok || !deserted(tcp) {
			return c, nil
		}
		_ = c.Close() // the client has already disconnected
		l.mu.Lock()
		l.stats.Late++
		l.mu.Unlock()
	}
}

// pause waits until there may be capacity for another connection, or until the duration d has passed. It returns false
// if the listener is closed.
func (l *Listener) pause(d time.Duration) bool {
	select {
	case <-time.After(d):
	case <-l.freed:
	case <-l.closed:
		return false
	}
	return true
}

// enter counts c toward the connection limit. If it evicts an idle connection to make room, it returns the evicted
// connection, which the caller must close. If there is no room, it returns how long to wait before trying again.
func (l *Listener) enter(c *Conn) (wait time.Duration, old *Conn) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.open >= l.cfg.Max || l.silent >= l.cfg.SilentMax {
		old = l.oldest.next
		if old == &l.oldest {
			return reportEvery, nil
		}
		if age := mono.Since(old.since); age < silentLeast {
			return silentLeast - age, nil
		}
		l.leave(old)
		l.stats.GaveWay++
		l.report()
	}
	l.open++
	l.fallSilent(c)
	l.begin.add(c)
	return 0, old
}

// Close implements [net.Listener].
func (l *Listener) Close() error {
	l.once.Do(func() { close(l.closed) })
	return l.Listener.Close()
}

// Stats returns a snapshot of the counters.
func (l *Listener) Stats() Stats {
	l.mu.Lock()
	defer l.mu.Unlock()
	s := l.stats
	s.Open, s.Max = l.open, l.cfg.Max
	return s
}

// report logs that the limit was reached, at most once per reportEvery. The caller must hold l.mu.
func (l *Listener) report() {
	if l.last != 0 && mono.Since(l.last) < reportEvery {
		return
	}
	l.cfg.Logger.Warn("connection limit reached on this port: closing idle connections, and new requests may be rejected",
		"port", l.cfg.Port, "connections_max", l.cfg.Max, "gave_way", l.stats.GaveWay-l.reported.GaveWay, "refused", l.stats.Refused-l.reported.Refused)
	l.last, l.reported = mono.Now(), l.stats
}

// fallSilent marks c as idle and appends it to the list of idle connections that may be evicted. The caller must hold l.mu.
func (l *Listener) fallSilent(c *Conn) {
	c.state, c.since = silent, mono.Now()
	c.prev, c.next = l.oldest.prev, &l.oldest
	c.prev.next, c.next.prev = c, c
	l.silent++
}

// speak removes c from the ring of idle connections. The caller must hold l.mu.
func (l *Listener) speak(c *Conn) {
	c.prev.next, c.next.prev = c.next, c.prev
	c.prev, c.next = nil, nil
	l.silent--
}

// leave stops counting c toward the connection limit. The caller must hold l.mu.
func (l *Listener) leave(c *Conn) {
	l.begin.end(c)
	switch c.state {
	case gone:
		return
	case silent:
		l.speak(c)
	case busy:
		l.busy--
	}
	c.state = gone
	l.open--
}

type state uint8

const (
	silent state = iota // idle; may be evicted
	busy                // has an admitted request, or has switched to another protocol
	extra               // has a request beyond the request limit
	gone
)

// Conn is a connection that counts toward the connection limit of a [Listener].
type Conn struct {
	net.Conn
	l *Listener

	prev, next *Conn // links in the ring of idle connections
	since      int64 // when the connection became idle, from mono.Now
	state      state
	begins     bool // true while the connection is counted in Listener.begin
}

// socket is a [Conn] with all methods of a TCP socket, on which sendfile, writev and raw I/O depend.
type socket struct {
	*net.TCPConn
	counted *Conn
}

func (s *socket) Close() error { return s.counted.Close() }

// exposed returns the form of c that the listener's user gets.
func (c *Conn) exposed() net.Conn {
	if tcp, ok := c.Conn.(*net.TCPConn); ok {
		return &socket{tcp, c}
	}
	return c
}

// CloseWrite closes the sending side of the connection.
func (c *Conn) CloseWrite() error {
	if half, ok := c.Conn.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return errors.ErrUnsupported
}

// Hold protects a connection from eviction until it is closed. It returns false if the connection has already been evicted. The
// argument may be a wrapper, such as a TLS connection.
func Hold(c net.Conn) bool {
	own := below(c)
	return own == nil || own.hold(own.l.cfg.Max) != gone
}

// CloseIfVanished frees the seat of a client that does not acknowledge sent data within a timeout. A protocol in which the client never
// answers needs this, because TCP otherwise retransmits for about 15 minutes. It has an effect only on Linux.
func CloseIfVanished(c net.Conn, timeout time.Duration) {
	own := below(c)
	if own == nil {
		return
	}
	if tcp, ok := own.Conn.(*net.TCPConn); ok {
		setAckTimeout(tcp, timeout)
	}
}

// UnsentBytesMax is the limit that [LimitUnsent] sets.
const UnsentBytesMax = 32 << 10

// LimitUnsent makes writes wait while the kernel has [UnsentBytesMax] that it cannot send yet. It would otherwise keep megabytes for
// a client that does not read, which count toward a container's memory limit. Data in flight is not limited, so a distant client is no
// slower. It has an effect only on Linux.
func LimitUnsent(c net.Conn) {
	if own := below(c); own != nil {
		if tcp, ok := own.Conn.(*net.TCPConn); ok {
			setUnsentMax(tcp, UnsentBytesMax)
		}
	}
}

// Abort resets the connection of a client that does not read, so that the kernel discards what it still holds for it.
func Abort(c net.Conn) {
	if secure, ok := c.(interface{ NetConn() net.Conn }); ok {
		c = secure.NetConn() // TLS would wait to send its close_notify alert
	}
	if tcp, ok := c.(interface{ SetLinger(sec int) error }); ok {
		_ = tcp.SetLinger(0) // it may be closed already
	}
	_ = c.Close()
}

// below unwraps c to the underlying [Conn]. It returns nil if there is none.
func below(c net.Conn) *Conn {
	for {
		switch on := c.(type) {
		case *Conn:
			return on
		case *socket:
			return on.counted
		case interface{ NetConn() net.Conn }:
			c = on.NetConn()
		default:
			return nil
		}
	}
}

// hold marks c as having a request in progress. The request is admitted if the number of active requests is below `limit`. hold returns the
// connection's new state.
func (c *Conn) hold(limit int) state {
	c.l.mu.Lock()
	defer c.l.mu.Unlock()
	if c.state != silent {
		return c.state
	}
	c.l.speak(c)
	if c.begins {
		c.l.begin.end(c)
		c.l.freed.Notify()
	}
	c.state = extra
	if c.l.busy < limit {
		c.state = busy
		c.l.busy++
	}
	return c.state
}

// release marks c as idle again.
func (c *Conn) release() {
	c.l.mu.Lock()
	defer c.l.mu.Unlock()
	if c.state != busy && c.state != extra {
		return
	}
	if c.state == busy {
		c.l.busy--
	}
	c.l.fallSilent(c)
	c.l.freed.Notify()
}

// Close implements [net.Conn].
func (c *Conn) Close() error {
	err := c.Conn.Close()
	c.l.mu.Lock()
	defer c.l.mu.Unlock()
	c.l.leave(c)
	c.l.freed.Notify()
	return err
}
