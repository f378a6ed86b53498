package client

import (
	"context"
	"errors"
	"syscall"
	"time"

	"github.com/chatnode/chatnode/chat"
)

// comeback staggers failover after a connection drops unexpectedly. The client first retries the same node, which is
// instant if only the connection failed. If the node is down, thousands of clients have lost their connections at the
// same time and could overload the other nodes. Each client therefore fails over only after a delay that the node
// assigned earlier.
type comeback struct {
	address string
	away    context.Context // done when the client should fail over
	leave   context.CancelFunc
}

// comeBackMaxMS caps the failover delay. Nodes assign at most 30 seconds.
const comeBackMaxMS = 300_000

// comeBack starts the failover delay after the connection to address failed with err. It returns nil if the client
// should fail over immediately: the node gave a reason for closing, the node assigned no delay, or a message is
// waiting to be sent.
func (c *Client) comeBack(ctx context.Context, address string, err error) *comeback {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.cfg.ownPauses() || c.returnMS == 0 || c.box.count > 0 || chat.CodeOf(err) != chat.Unavailable {
		return nil
	}
	b := &comeback{address: address}
	b.away, b.leave = context.WithTimeout(ctx, time.Duration(min(c.returnMS, comeBackMaxMS))*time.Millisecond)
	c.leave = b.leave
	return b
}

// next returns the context and address for the next connection attempt.
func (b *comeback) next(ctx context.Context, p *places) (context.Context, string) {
	if b == nil {
		return ctx, p.take()
	}
	return b.away, b.address
}

// failed handles a failed attempt to reconnect to the same node. If the node is down, it blocks until the
// failover delay has passed. It returns nil when the client should try other nodes.
func (b *comeback) failed(err error) *comeback {
	switch code := chat.CodeOf(err); {
	case gone(err):
		<-b.away.Done()
	case retryAfter(err) > 0, code != chat.Unavailable && code != chat.Timeout: // the node is up, but rejects this client
	default:
		return b // the device may be offline
	}
	return b.end()
}

// end cancels the delay before the client fails over to another node. It returns nil, which means that the client tries
// other nodes.
func (b *comeback) end() *comeback {
	if b != nil {
		b.leave()
	}
	return nil
}

// over returns a channel that is closed when the delay before failing over to another node has passed, or nil if there
// is no delay.
func (b *comeback) over() <-chan struct{} {
	if b == nil {
		return nil
	}
	return b.away.Done()
}

// errNoNode marks a 502, 503 or 504 response from a proxy whose backend is down.
var errNoNode = errors.New("the proxy cannot reach a chatnode server")

// refusedOnWindows is WSAECONNREFUSED, which Windows returns instead of ECONNREFUSED.
const refusedOnWindows = syscall.Errno(10061)

// gone reports whether err proves that no server is running at the address. Other errors may only mean that the
// device is offline.
func gone(err error) bool {
	return errors.Is(err, errNoNode) || errors.Is(err, syscall.ECONNREFUSED) || errors.Is(err, refusedOnWindows)
}
