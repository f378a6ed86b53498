package session

import (
	"math/rand/v2"
	"time"
)

// The rate at which the clients of a failed node fail over to other nodes. Each reconnect costs an authentication and several reads, so an
// unlimited rate would delay the clients that are already on the other nodes.
const (
	returnsAtOnce    = 200 // this many clients fail over immediately, which has no noticeable effect
	returnsPerSecond = 250
	returnsWithin    = 30 * time.Second // the maximum delay, regardless of the number of clients
)

// returns assigns each client a failover delay. It stores nothing per client, but spreads the delays of all connected clients
// evenly, regardless of when they connected.
type returns struct {
	most int // the peak number of clients; reset when the current number falls below half of the peak
}

// after returns the failover delay for a client. The argument `clients` is the number of connected clients, including this one.
func (r *returns) after(clients int) time.Duration {
	const places = returnsAtOnce + returnsPerSecond*int(returnsWithin/time.Second)
	grown := clients > r.most
	if grown || clients < r.most/2 {
		r.most = clients
	}
	place := clients // the position after all earlier clients
	if !grown || clients > places {
		place = 1 + rand.N(max(1, min(r.most, places))) // reuse a random position, since some client has left
	}
	return time.Duration(max(0, place-returnsAtOnce)) * time.Second / returnsPerSecond
}

// returnMS returns how many milliseconds a client should wait before it fails over if this node becomes unreachable.
func (s *Session) returnMS() uint64 {
	r, clients := s.deps.Registry, s.deps.Subscriptions.Registry.Len() // streams fail over too
	r.mu.Lock()
	defer r.mu.Unlock()
	return uint64(r.returns.after(clients).Milliseconds())
}
