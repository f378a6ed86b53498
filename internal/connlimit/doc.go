// Package connlimit bounds the connections of a port, so that clients cannot take the file
// descriptors that storage and other nodes need.
//
//	P1  Of a port as many connections are open as it has seats, and one that waits for one.
//	P2  A connection that asks for nothing gives way to a newcomer, the one first that has
//	    been silent for longest. One with a request, or with a protocol of its own, stays.
//	P3  Requests never take all seats: in the last ones newcomers are told that the node is
//	    busy, and whoever supervises it is served.
package connlimit
