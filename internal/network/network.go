// Package network defines the network through which a server accepts and opens TCP connections. The simulator replaces it with one that
// can delay and partition (docs/internals/simulation.md).
package network

import (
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
