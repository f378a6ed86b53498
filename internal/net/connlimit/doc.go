// Package connlimit limits the number of connections on a port, so that clients cannot exhaust the file descriptors that storage
// and peer connections need. A seat is one unit of that limit. [Users] limits the connections of each user.
//
// Invariants:
//
//	P1  A port has at most one open connection per seat, plus one that is waiting for a seat.
//	P2  Idle connections are evicted for new ones, longest idle first. A connection with an active request, or one that
//	    has switched to another protocol, is never evicted.
//	P3  Requests never occupy all seats. The remaining seats are used to return busy errors and to serve health checks.
package connlimit
