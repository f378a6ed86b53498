package peer

import (
	"context"
	"encoding/json"
	"errors"
	"net"

	"google.golang.org/grpc/metadata"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/connlimit"
	"github.com/chatnode/chatnode/shard"
)

// The protocol that transfers attachments between nodes is identified by its ALPN name with TLS, and by its first byte
// without TLS.
const (
	ALPNFiles      = "chatnode-files/1"
	firstByteFiles = 'F'
)

// DialFiles opens a connection for transferring attachments between nodes. The dialer must have been created for the
// protocol [ALPNFiles].
func DialFiles(ctx context.Context, dial Dialer, addr string) (net.Conn, error) {
	return dialProtocol(ctx, dial, addr, firstByteFiles)
}

// dialProtocol opens a connection, and identifies its protocol by the byte first unless TLS has done so.
func dialProtocol(ctx context.Context, dial Dialer, addr string, first byte) (net.Conn, error) {
	c, err := dial(ctx, addr)
	if _, named := c.(withTLS); err != nil || named {
		return c, err
	}
	if _, err := c.Write([]byte{first}); err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

// Greeting returns the first message of a file connection or a tunnel. The message contains the same headers as a gRPC
// stream, encoded as JSON.
func (id *Identity) Greeting(to shard.NodeID) []byte {
	md, _ := metadata.FromOutgoingContext(id.outgoing(context.Background(), id.Cluster(), to))
	b, _ := json.Marshal(md) // cannot fail for lists of strings
	return b
}

// Admit authenticates an [Identity.Greeting] with the same rules as a gRPC stream.
func (s *Server) Admit(c net.Conn, greeting []byte) error {
	var md metadata.MD
	own := s.deps.Identity.Cluster()
	switch err := json.Unmarshal(greeting, &md); {
	case err != nil || own == "" || one(md, headerCluster) != own:
		return chat.E("connect", chat.WrongClust, "", err)
	case one(md, headerTo) != string(s.deps.Identity.Self):
		return chat.E("connect", chat.Moved, "the connection reached the wrong node: this address now belongs to a different node", nil)
	case one(md, headerRole) == roleFrontend:
		if err := s.proven(md); err != nil {
			return err
		}
	case ofFrontend(c):
		return errFrontend()
	default:
		if err := s.deps.Guard.member(one(md, headerFrom), c); err != nil {
			return err
		}
	}
	if !connlimit.Hold(c) {
		return chat.E("connect", chat.Busy, "the peer port has reached its connection limit", nil)
	}
	return nil
}
