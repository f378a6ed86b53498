// Package sfu is the selective forwarding unit for calls. It runs in the child process that service/calls/media starts, and is the only
// package of the server that imports pion.
//
// A browser makes one offer with the fixed sections in sdp.go, and never renegotiates. Each stream that it sends is a source. Each stream that
// it receives is a slot, which shows one source at a time and renumbers its packets. A link estimates how much video a receiver can take.
//
// Invariants:
//
//	S1  Only the current peer of a seat sends or receives media, and only within its call.
//	S2  The lock of a call is never held during network I/O. Each receiver has bounded queues and its own writer, so it cannot stall another.
//	S3  Packets go only to addresses that have passed an ICE check. The addresses in an offer are ignored, and neither STUN servers nor mDNS are used.
//	S4  Each source has a limit on its bitrate.
package sfu
