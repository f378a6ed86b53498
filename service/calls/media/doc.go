// Package media runs the child process that forwards the audio and video of calls, so that a fault in a media library cannot end a Raft node.
//
// The child is the same binary, with the hidden command [Command]. Its code is in service/calls/sfu. It gets neither the data directory nor the
// environment, and exits when its standard input ends. The two processes exchange the JSON lines in protocol.go.
//
// Invariants:
//
//	M1  A seat of a call has at most one peer, which is that of the latest accepted offer.
//	M2  No method waits for a hung child beyond its context or a fixed limit. A child that stops reporting is killed.
//	M3  When a child exits, all of its peers are done, and another child starts on the same port.
package media
