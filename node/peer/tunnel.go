package peer

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/net/network"
	"github.com/chatnode/chatnode/shard"
)

// A tunnel is a TCP connection to a node that passes through another node, the relay (ADR 0132). The caller sends
//
//	length u32 BE ‖ greeting ‖ length u32 BE ‖ peer address of the target
//
// and the relay responds with one byte once it has connected to the target. Both then stop using their TLS session, and the relay copies raw
// bytes. The caller and the target authenticate and encrypt as they do on a direct connection.
const (
	alpnTunnel      = "chatnode-tunnel/1"
	firstByteTunnel = 'T'  // without TLS
	tunnelsMax      = 1024 // through one relay
)

// dialTunnel connects to addr through the node of the link relay.
func (p *Pool) dialTunnel(ctx context.Context, relay *link, addr string) (net.Conn, error) {
	c, err := dialProtocol(ctx, p.dialerOn(p.deps.Routes.Network, alpnTunnel, relay.node), relay.addr, firstByteTunnel)
	if err == nil {
		stop := context.AfterFunc(ctx, func() { c.Close() })
		if _, err = c.Write(joinParts(p.deps.Identity.Greeting(relay.node), []byte(addr))); err == nil {
			_, err = io.ReadFull(c, make([]byte, 1))
		}
		if stop() && err == nil {
			return withoutTLS(c), nil
		}
		c.Close()
	}
	// The cause is not wrapped, because Raft would take a refusal by the relay for a crash of the target.
	return nil, fmt.Errorf("cannot connect through node %s: %s", relay.node, errors.Join(err, ctx.Err()).Error())
}

// dialerOn returns a dialer that connects to the given node over a network.
func (p *Pool) dialerOn(via network.Network, protocol string, node shard.NodeID) Dialer {
	guard := p.deps.Guard
	guard.Network = via
	return guard.Expecting(guard.Dialer(protocol), node)
}

// withoutTLS returns the TCP connection below c. No data is buffered above it, because each side sends only in response to the other.
func withoutTLS(c net.Conn) net.Conn {
	if s, ok := c.(secured); ok {
		return s.below.Conn
	}
	return c
}

// ServeTunnels relays the connections of the tunnel listener from [Split] until ctx is canceled. The function admit authenticates a caller.
func (p *Pool) ServeTunnels(ctx context.Context, l net.Listener, admit func(c net.Conn, greeting []byte) error) {
	serveEach(ctx, l, tunnelsMax, func(c net.Conn) {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		context.AfterFunc(ctx, func() { c.Close() })
		target, err := p.acceptTunnel(ctx, c, admit)
		if err != nil {
			p.deps.Logger.DebugContext(ctx, "cannot relay a connection", "err", err)
			return
		}
		context.AfterFunc(ctx, func() { target.Close() })
		if _, err := c.Write([]byte{0}); err != nil {
			return
		}
		var copying sync.WaitGroup
		for _, ends := range [][2]net.Conn{{withoutTLS(c), target}, {target, withoutTLS(c)}} {
			copying.Go(func() {
				defer cancel()
				_, _ = io.Copy(ends[0], ends[1]) // both ends notice when the tunnel closes
			})
		}
		copying.Wait()
	})
}

// acceptTunnel reads a request and connects to its target, which must be a member. It always connects directly, so tunnels form no loops.
func (p *Pool) acceptTunnel(ctx context.Context, c net.Conn, admit func(net.Conn, []byte) error) (net.Conn, error) {
	_ = c.SetReadDeadline(time.Now().Add(p.cfg.HandshakeTime)) // if this fails, so does the read
	greeting, err := readPart(c, questionBytesMax)
	if err != nil {
		return nil, err
	}
	addr, err := readPart(c, shard.AddrBytesMax)
	if err := errors.Join(err, admit(c, greeting), c.SetReadDeadline(time.Time{})); err != nil {
		return nil, err
	}
	if m := p.topology.Load().m; m == nil || !slices.ContainsFunc(m.Nodes, func(n shard.Node) bool { return n.Peer == string(addr) }) {
		return nil, fmt.Errorf("%q is not the peer address of a node", addr)
	}
	return plainDialer(p.deps.Routes.Network)(ctx, string(addr))
}
