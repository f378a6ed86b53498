// Package network defines the network through which a server accepts and opens TCP connections. The simulator replaces it with one that
// can delay and partition (docs/internals/simulation.md).
package network

import (
	"cmp"
	"context"
	"net"
	"time"
)

// Network is one machine's access to a TCP network.
type Network interface {
	Listen(ctx context.Context, addr string) (Listener, error)
	DialContext(ctx context.Context, network, addr string) (net.Conn, error)
}

// Listener is a listener whose Accept can be interrupted without closing the port.
type Listener interface {
	net.Listener
	SetDeadline(t time.Time) error
}

// Dial opens a TCP connection through n, or through [OS] if n is nil.
func Dial(ctx context.Context, n Network, addr string) (net.Conn, error) {
	return cmp.Or(n, OS).DialContext(ctx, "tcp", addr)
}

// Dialer returns a dial function that uses n, or [OS] if n is nil, and fails after the timeout.
func Dialer(n Network, timeout time.Duration) func(ctx context.Context, network, addr string) (net.Conn, error) {
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		ctx, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()
		return cmp.Or(n, OS).DialContext(ctx, network, addr)
	}
}
