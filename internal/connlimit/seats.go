package connlimit

import (
	"log/slog"
	"net"
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
)

// Config bounds the connections of one port.
type Config struct {
	Port      string // its name in the log
	Max       int    // connections
	SilentMax int    // of these, without a request
	BeginMax  int    // of these, accepted within BeginFor and without their first request; 0 for any
	BeginFor  time.Duration
	Logger    *slog.Logger
}

const (
	// silentLeast is how long a connection may be silent in any case: its first bytes are on
	// their way.
	silentLeast = 250 * time.Millisecond
	// reportEvery is the least time between two lines in the log.
	reportEvery = 10 * time.Second
)

// Listener gives seats to the connections of another one.
type Listener struct {
	net.Listener
	cfg    Config
	freed  chan struct{} // holds one; sent to when there may be a seat
	once   sync.Once
	closed chan struct{}

	mu       sync.Mutex // guards what follows, and the fields of connections
	open     int
	silent   int
	busy     int // with requests that count
	begin    beginning
	oldest   Conn // the ring of silent ones: next is the one that fell silent first
	stats    Stats
	reported Stats
	last     int64 // when that was, as mono.Now; 0 for never
}

// Stats are the counters of a [Listener].
type Stats struct {
	Open    int
	Max     int
	GaveWay uint64 // connections that were closed for newer ones
	Refused uint64 // requests that were told that the node is busy
	Late    uint64 // connections whose client had given up before they were accepted
}

// New bounds the connections of l, which gives TCP connections.
func New(l net.Listener, cfg Config) *Listener {
	p := &Listener{Listener: l, cfg: cfg, freed: make(chan struct{}, 1), closed: make(chan struct{})}
	p.oldest.next, p.oldest.prev = &p.oldest, &p.oldest
	return p
}

// Accept implements [net.Listener]: it waits for a connection, and then for a seat.
func (l *Listener) Accept() (net.Conn, error) {
	raw, err := l.next()
	if err != nil {
		return nil, err
	}
	c := &Conn{TCPConn: raw, l: l}
	for {
		wait, old := l.enter(c)
		if old != nil {
			_ = old.TCPConn.Close() // it returns when the descriptor is free
		}
		if wait == 0 {
			return c, nil
		}
		if !l.pause(wait) {
			_ = raw.Close() // nobody wants it any more
			return nil, net.ErrClosed
		}
	}
}

// next waits until another connection may begin, and accepts one whose client is still there.
func (l *Listener) next() (*net.TCPConn, error) {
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
		raw, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		c := raw.(*net.TCPConn)
		if !deserted(c) {
			return c, nil
		}
		_ = c.Close() // nobody is there
		l.mu.Lock()
		l.stats.Late++
		l.mu.Unlock()
	}
}

// pause waits for d at most, or until there may be a seat. It reports false when the port is closed.
func (l *Listener) pause(d time.Duration) bool {
	select {
	case <-time.After(d):
	case <-l.freed:
	case <-l.closed:
		return false
	}
	return true
}

// enter gives c a seat, that of old if need be, which is to be closed. Or it says how long
// to wait at most.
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

// Stats samples the counters.
func (l *Listener) Stats() Stats {
	l.mu.Lock()
	defer l.mu.Unlock()
	s := l.stats
	s.Open, s.Max = l.open, l.cfg.Max
	return s
}

// report says that seats are short, once in a while; mu is held.
func (l *Listener) report() {
	if l.last != 0 && mono.Since(l.last) < reportEvery {
		return
	}
	l.cfg.Logger.Warn("connection limit reached on this port: closing idle connections, and new requests may be rejected",
		"port", l.cfg.Port, "connections_max", l.cfg.Max, "gave_way", l.stats.GaveWay-l.reported.GaveWay, "refused", l.stats.Refused-l.reported.Refused)
	l.last, l.reported = mono.Now(), l.stats
}

// fallSilent puts c at the end of the ring; mu is held.
func (l *Listener) fallSilent(c *Conn) {
	c.state, c.since = silent, mono.Now()
	c.prev, c.next = l.oldest.prev, &l.oldest
	c.prev.next, c.next.prev = c, c
	l.silent++
}

// speak takes c out of the ring; mu is held.
func (l *Listener) speak(c *Conn) {
	c.prev.next, c.next.prev = c.next, c.prev
	c.prev, c.next = nil, nil
	l.silent--
}

// leave frees the seat of c; mu is held.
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

func (l *Listener) wake() {
	select {
	case l.freed <- struct{}{}:
	default:
	}
}

type state uint8

const (
	silent state = iota // it gives way
	busy                // it has a request that counts, or a protocol of its own
	extra               // it has a request that does not count
	gone
)

// Conn is a connection with a seat.
type Conn struct {
	*net.TCPConn
	l *Listener

	prev, next *Conn // in the ring of silent ones
	since      int64 // of its silence, as mono.Now
	state      state
	begins     bool // see beginning
}

// Hold keeps the seat of a connection, if it has one, for as long as it is open. It reports
// whether the connection had not given way yet. c may be one on top, such as of TLS.
func Hold(c net.Conn) bool {
	own := below(c)
	return own == nil || own.hold(own.l.cfg.Max) != gone
}

// below finds the connection that has a seat, nil for none.
func below(c net.Conn) *Conn {
	for {
		switch on := c.(type) {
		case *Conn:
			return on
		case interface{ NetConn() net.Conn }:
			c = on.NetConn()
		default:
			return nil
		}
	}
}

// hold lets c have a request that counts, when fewer than limit have one. It gives the new state.
func (c *Conn) hold(limit int) state {
	c.l.mu.Lock()
	defer c.l.mu.Unlock()
	if c.state != silent {
		return c.state
	}
	c.l.speak(c)
	if c.begins {
		c.l.begin.end(c)
		c.l.wake()
	}
	c.state = extra
	if c.l.busy < limit {
		c.state = busy
		c.l.busy++
	}
	return c.state
}

// release lets c be silent again.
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
	c.l.wake()
}

// Close implements [net.Conn].
func (c *Conn) Close() error {
	err := c.TCPConn.Close()
	c.l.mu.Lock()
	defer c.l.mu.Unlock()
	c.l.leave(c)
	c.l.wake()
	return err
}
