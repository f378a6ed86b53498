package certs

import (
	"context"
	"crypto/x509"
	"errors"
	"net"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
)

// connections tracks the inbound and outbound peer connections. It detects closed sockets by probing them. It does not
// wrap the sockets, because a wrapper would disable sendfile and writev on plaintext connections.
type connections struct {
	mu    sync.Mutex // guards the fields below
	all   []connection
	prune int // closed connections are removed when the field all reaches this length
}

type connection struct {
	socket net.Conn
	other  *x509.Certificate // the remote certificate; nil without TLS
}

func (c connection) closed() bool { return Closed(c.socket) }

// Closed reports whether a TCP connection has been closed locally.
func Closed(c net.Conn) bool {
	s, ok := c.(syscall.Conn)
	if !ok {
		_, err := c.Write(nil)
		return errors.Is(err, net.ErrClosed)
	}
	raw, err := s.SyscallConn()
	return err != nil || raw.Control(func(uintptr) {}) != nil
}

// Track registers a TCP connection so that [Keyring.Sweep] can close it. Track also records the remote certificate,
// which is nil if the connection has no TLS.
func (k *Keyring) Track(c net.Conn, other *x509.Certificate) {
	o := &k.open
	o.mu.Lock()
	defer o.mu.Unlock()
	if len(o.all) >= o.prune {
		o.all = slices.DeleteFunc(o.all, connection.closed)
		o.prune = 2*len(o.all) + 64
	}
	o.all = append(o.all, connection{c, other})
}

// Sweep closes connections one at a time, so that the other connections carry the traffic while a closed connection is
// reopened.
const (
	sweepPause  = 20 * time.Millisecond
	sweepWithin = 5 * time.Second
)

// Sweep closes the connections that the current trust settings (the TLS mode and the trusted CAs) would reject. It
// ignores certificate expiry: if a certificate has expired during a connection, the remote process has renewed it in
// the meantime.
func (k *Keyring) Sweep(ctx context.Context) {
	r, o := k.ring(), &k.open
	var stale []connection
	o.mu.Lock()
	o.all = slices.DeleteFunc(o.all, func(c connection) bool {
		if r.allows(c.other) {
			return false
		}
		if !c.closed() {
			stale = append(stale, c)
		}
		return true
	})
	o.mu.Unlock()
	for _, c := range stale {
		_ = c.socket.Close() // the connection's user sees an error on its next read
		mono.Sleep(ctx, min(sweepPause, sweepWithin/time.Duration(len(stale))))
	}
}

func (r *ring) allows(other *x509.Certificate) bool {
	if other == nil {
		return r.mode() < shard.TLSRequired
	}
	name, _ := NameOf(other)
	return !r.removed(name) && slices.ContainsFunc(r.authorities, func(a *x509.Certificate) bool { return issuedBy(other, a) })
}
