package session

import (
	"math/rand/v2"
	"time"
)

// How fast the clients of a node that is gone come to others, whose own clients would else wait:
// each costs them a login and the reads behind it.
const (
	returnsAtOnce    = 200 // too few to be noticed
	returnsPerSecond = 250
	returnsWithin    = 30 * time.Second // however many there are
)

// returns gives each client its place in the line in which all of them would go elsewhere. Nothing
// is kept for a client, and all that are connected are spread evenly, whenever they came.
type returns struct {
	most int // clients at the same time, until there were only half as many
}

// after is when the next client would go; clients are connected, with this one.
func (r *returns) after(clients int) time.Duration {
	const places = returnsAtOnce + returnsPerSecond*int(returnsWithin/time.Second)
	grown := clients > r.most
	if grown || clients < r.most/2 {
		r.most = clients
	}
	place := clients // behind those who came before
	if !grown || clients > places {
		place = 1 + rand.N(max(1, min(r.most, places))) // that of somebody who has left
	}
	return time.Duration(max(0, place-returnsAtOnce)) * time.Second / returnsPerSecond
}

// returnMS tells a client when to go elsewhere if this node is gone, in ms; 0 for at once.
func (r *Registry) returnMS() uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	return uint64(r.returns.after(len(r.sessions)).Milliseconds())
}
