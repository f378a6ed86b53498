package network

import (
	"context"
	"net"
)

// OS is the operating system's network. Its connections are of type *net.TCPConn.
var OS Network = osNetwork{}

type osNetwork struct{}

func (osNetwork) Listen(ctx context.Context, addr string) (Listener, error) {
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", addr)
	if err != nil {
		return nil, err
	}
	return l.(*net.TCPListener), nil
}

func (osNetwork) DialContext(ctx context.Context, network, addr string) (net.Conn, error) {
	return new(net.Dialer).DialContext(ctx, network, addr)
}
