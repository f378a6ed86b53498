package simnet

import (
	"context"
	"net"
	"net/netip"
	"os"
	"syscall"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/net/network"
)

const (
	firstPort = 10000 // of those that are assigned automatically
	synTries  = 7     // as in Linux, where they take 127 seconds
)

// Process is the network as one process on one host uses it. It implements [network.Network].
type Process struct {
	net  *Network
	host netip.Addr

	killed bool
}

// Process adds a process on the host with the given IPv4 address.
func (n *Network) Process(host netip.Addr) *Process { return &Process{net: n, host: host} }

// Kill closes the sockets of the process, and prevents it from opening others.
func (p *Process) Kill() {
	p.net.mu.Lock()
	defer p.net.mu.Unlock()
	p.killed = true
	for _, l := range p.net.listeners {
		if l.owner == p {
			l.close()
		}
	}
	for c := range p.net.conns {
		if c.owner == p {
			c.stalled = nil
			if len(c.queued) > 0 {
				c.queued = []segment{{last: true}} // it keeps its place at the link
			}
			c.close(net.ErrClosed)
			c.send(segment{last: true})
		}
	}
}

// Listen implements [network.Network]. The address needs a port other than 0.
func (p *Process) Listen(_ context.Context, addr string) (network.Listener, error) {
	p.net.mu.Lock()
	defer p.net.mu.Unlock()
	at, err := netip.ParseAddrPort(addr)
	switch {
	case err != nil:
	case p.killed || at.Addr() != p.host || at.Port() == 0:
		err = syscall.EADDRNOTAVAIL
	case p.net.listeners[at] != nil:
		err = syscall.EADDRINUSE
	default:
		l := &listener{owner: p, at: at, alarm: newAlarm()}
		p.net.listeners[at] = l
		return l, nil
	}
	return nil, opError("listen", at, err)
}

// DialContext implements [network.Network]. There is no DNS, so the address must contain an IPv4 address.
func (p *Process) DialContext(ctx context.Context, _, addr string) (net.Conn, error) {
	to, err := netip.ParseAddrPort(addr)
	if err != nil || !to.Addr().Is4() {
		return nil, &net.OpError{Op: "dial", Net: "tcp", Err: &net.DNSError{Err: "no such host", Name: addr, IsNotFound: true}}
	}
	for try := range synTries {
		wait, answered := p.roundTrip(to.Addr())
		if !answered {
			wait = time.Second << try
		}
		if !mono.Sleep(ctx, wait) {
			return nil, opError("dial", to, ctx.Err())
		}
		if answered {
			return p.connect(to)
		}
	}
	return nil, opError("dial", to, syscall.ETIMEDOUT)
}

func (p *Process) roundTrip(to netip.Addr) (_ time.Duration, answered bool) {
	p.net.mu.Lock()
	defer p.net.mu.Unlock()
	there, lostThere, sent := p.net.transit(p.host, to)
	back, lostBack, returned := p.net.transit(to, p.host)
	return there + lostThere + back + lostBack, sent && returned && !p.killed
}

func (p *Process) connect(to netip.AddrPort) (net.Conn, error) {
	n := p.net
	n.mu.Lock()
	defer n.mu.Unlock()
	l := n.listeners[to]
	if l == nil || p.killed {
		return nil, opError("dial", to, syscall.ECONNREFUSED)
	}
	n.nextPort = max(n.nextPort+1, firstPort)
	from := netip.AddrPortFrom(p.host, n.nextPort)
	ours := &conn{owner: p, local: from, remote: to, port: to.Port(), alarm: newAlarm()}
	theirs := &conn{owner: l.owner, local: to, remote: from, port: to.Port(), alarm: newAlarm(), peer: ours}
	ours.peer, n.conns[ours], n.conns[theirs] = theirs, true, true
	l.backlog = append(l.backlog, theirs)
	l.alarm.set(time.Now())
	return ours, nil
}

func opError(op string, addr netip.AddrPort, err error) error {
	return &net.OpError{Op: op, Net: "tcp", Addr: net.TCPAddrFromAddrPort(addr), Err: err}
}

type listener struct {
	owner   *Process
	at      netip.AddrPort
	alarm   alarm
	backlog []*conn
	closed  bool
}

// Accept implements [net.Listener].
func (l *listener) Accept() (net.Conn, error) {
	mu := &l.owner.net.mu
	mu.Lock()
	defer mu.Unlock()
	defer func() {
		if l.alarm.waiters > 0 {
			l.alarm.set(time.Now())
		}
	}()
	for {
		switch {
		case l.closed:
			return nil, opError("accept", l.at, net.ErrClosed)
		case l.alarm.expired():
			return nil, opError("accept", l.at, os.ErrDeadlineExceeded)
		case len(l.backlog) > 0:
			c := l.backlog[0]
			l.backlog = l.backlog[1:]
			return c, nil
		}
		l.alarm.set(time.Time{})
		l.alarm.wait(mu)
	}
}

// SetDeadline implements [network.Listener].
func (l *listener) SetDeadline(t time.Time) error {
	l.owner.net.mu.Lock()
	defer l.owner.net.mu.Unlock()
	l.alarm.deadline = t
	l.alarm.set(time.Now())
	return nil
}

// Close implements [net.Listener].
func (l *listener) Close() error {
	l.owner.net.mu.Lock()
	defer l.owner.net.mu.Unlock()
	if l.closed {
		return opError("close", l.at, net.ErrClosed)
	}
	l.close()
	return nil
}

func (l *listener) close() {
	l.closed = true
	delete(l.owner.net.listeners, l.at)
	for _, c := range l.backlog {
		c.close(net.ErrClosed)
	}
	l.alarm.set(time.Now())
}

// Addr implements [net.Listener].
func (l *listener) Addr() net.Addr { return net.TCPAddrFromAddrPort(l.at) }
