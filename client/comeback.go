package client

import (
	"context"
	"errors"
	"syscall"
	"time"

	"github.com/chatnode/chatnode/chat"
)

// comeback is for a client whose connection ended without a word. It tries the same node again,
// where nobody has to wait. If that is gone, thousands have lost it at the same moment, and would
// delay everybody elsewhere: each goes there after the time that the node had told it.
type comeback struct {
	address string
	away    context.Context // ends when the client goes elsewhere
	leave   context.CancelFunc
}

// comeBackMaxMS bounds what a node may ask for. Nodes ask for half a minute at most.
const comeBackMaxMS = 300_000

// comeBack is called after a connection to address has ended with err. It gives nil where the client
// goes elsewhere at once: the node has said why it closed, or asks for no time, or a message waits.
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

// next gives the address to connect to, and the context for it.
func (b *comeback) next(ctx context.Context, p *places) (context.Context, string) {
	if b == nil {
		return ctx, p.take()
	}
	return b.away, b.address
}

// failed is called when the node could not be connected to. Where it is gone, that waits for the
// time to go elsewhere.
func (b *comeback) failed(err error) *comeback {
	switch code := chat.CodeOf(err); {
	case gone(err):
		<-b.away.Done()
	case retryAfter(err) > 0, code != chat.Unavailable && code != chat.Timeout: // it does not take this client
	default:
		return b // the device may have no network
	}
	return b.end()
}

// end gives nil, which stands for going elsewhere.
func (b *comeback) end() *comeback {
	if b != nil {
		b.leave()
	}
	return nil
}

// over gives a channel that is closed when the client goes elsewhere; nil for a client that does so already.
func (b *comeback) over() <-chan struct{} {
	if b == nil {
		return nil
	}
	return b.away.Done()
}

// errNoNode marks the answer of a proxy that has no node behind it.
var errNoNode = errors.New("the proxy cannot reach a chatnode server")

// refusedOnWindows is WSAECONNREFUSED, which that system gives in place of ECONNREFUSED.
const refusedOnWindows = syscall.Errno(10061)

// gone reports whether no process serves the address that was dialed. Where a device has no network
// that is not known.
func gone(err error) bool {
	return errors.Is(err, errNoNode) || errors.Is(err, syscall.ECONNREFUSED) || errors.Is(err, refusedOnWindows)
}
