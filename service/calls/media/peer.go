package media

import (
	"context"
	"fmt"
	"sync/atomic"
)

// Peer is the connection of one seat.
type Peer struct {
	// Answer is the SDP for the browser.
	Answer string

	child     *child
	id        uint64
	answer    chan string
	connected atomic.Bool
	done      chan struct{}
	err       error // why the peer ended; valid once done is closed
}

// Connected reports whether the browser has connected, and has been heard from in the last few seconds.
func (p *Peer) Connected() bool { return p.connected.Load() }

// Done is closed when the peer has been closed or replaced, when its connection has failed, and when the child has exited.
func (p *Peer) Done() <-chan struct{} { return p.done }

// Close ends the peer's media in both directions. It does not block, and may be called repeatedly.
func (p *Peer) Close() {
	c := p.child
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.peers[p.id] != nil {
		c.send(Request{Peer: p.id})
		p.end(ErrUnavailable)
	}
}

// end requires the child's lock.
func (p *Peer) end(err error) {
	delete(p.child.peers, p.id)
	p.connected.Store(false)
	p.err = err
	close(p.done)
}

func (c *child) connect(ctx context.Context, offer *Offer) (*Peer, error) {
	p, err := c.addPeer(offer)
	if err != nil {
		return nil, err
	}
	select {
	case p.Answer = <-p.answer:
		return p, nil
	case <-p.done:
		return nil, p.err
	case <-ctx.Done():
		p.Close()
		return nil, ctx.Err()
	}
}

func (c *child) addPeer(offer *Offer) (*Peer, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.peers == nil {
		return nil, ErrUnavailable
	}
	// Offers may use only a part of the queue, so that a burst of them cannot be mistaken for a hung child.
	if len(c.peers) >= pendingPeersMax || len(c.requests) >= PeersMax {
		return nil, ErrFull
	}
	c.lastID++
	p := &Peer{child: c, id: c.lastID, answer: make(chan string, 1), done: make(chan struct{})}
	c.peers[p.id] = p
	c.send(Request{Peer: p.id, Offer: offer})
	return p, nil
}

// update applies an event about a peer.
func (c *child) update(event Event) {
	c.mu.Lock()
	defer c.mu.Unlock()
	p := c.peers[event.Peer]
	if p == nil {
		return
	}
	switch event.Kind {
	case Answered:
		select {
		case p.answer <- event.Text:
		default: // a faulty child must not block the server
		}
	case Connected, Disconnected:
		p.connected.Store(event.Kind == Connected)
	case BadOffer:
		p.end(fmt.Errorf("%w: %s", ErrBadOffer, event.Text))
	case Full:
		p.end(ErrFull)
	default:
		p.end(fmt.Errorf("%w: the connection was replaced or closed", ErrUnavailable))
	}
}

func (c *child) endPeers() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, p := range c.peers {
		p.end(ErrUnavailable)
	}
	c.peers = nil
}
