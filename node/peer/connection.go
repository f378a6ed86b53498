package peer

import (
	"context"
	"net"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"

	"github.com/chatnode/chatnode/internal/connlimit"
)

// connections lets the handlers of a server know the connection of their stream. TLS, where
// it is wanted, is below.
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

// hold keeps the place of the connection on the peer port. Until a member of the cluster has
// opened a stream on it, it gives way to newer ones: anybody may have made it.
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
