package peer

import (
	"context"
	"net"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"

	"github.com/chatnode/chatnode/internal/net/connlimit"
)

// connections is a gRPC credentials implementation that exposes the underlying connection to handlers. TLS, if used, is
// applied below gRPC.
type connections struct {
	credentials.TransportCredentials
}

func newConnections() connections { return connections{insecure.NewCredentials()} }

// ServerHandshake implements [credentials.TransportCredentials].
func (connections) ServerHandshake(c net.Conn) (net.Conn, credentials.AuthInfo, error) {
	return c, connection{c}, nil
}

type connection struct{ net.Conn }

// AuthType implements [credentials.AuthInfo].
func (connection) AuthType() string { return "none" }

// hold prevents a connection from being evicted when the peer port reaches its connection limit. A connection is
// untrusted, and can be evicted by newer connections, until a cluster node has opened a stream on it.
func hold(ctx context.Context) error {
	p, ok := peer.FromContext(ctx)
	if !ok {
		return nil // no connection
	}
	if c, ok := p.AuthInfo.(connection); ok && !connlimit.Hold(c.Conn) {
		return status.Error(codes.Unavailable, "the connection is closed")
	}
	return nil
}
