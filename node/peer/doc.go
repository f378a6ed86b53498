// Package peer implements the gRPC server and client of the peer port, which carry the requests between nodes and
// front-ends. Raft messages and attachments share the port but use their own protocols.
//
// Data is sent over bidirectional streams of frames. Each frame is a batch of items ([item]): forwarded proposals and their
// results, reads, and the live feed of conversation entries. A stream allows at most FramesMax unacknowledged frames in each
// direction, so batches grow automatically under load. Control operations, such as join, status and changes of a Raft
// group's membership, are infrequent unary calls.
//
// Invariants:
//
//	N1  Each proposal or read that a session accepts completes exactly once: with the remote node's response, or
//	    with the error "unavailable" if the stream closes or times out. A call that has been abandoned is not sent.
//	N2  All input from another node is validated, including frames, items and commands. A stream identifies the
//	    cluster and both nodes before it carries data, so an address that now belongs to another node is harmless.
//	N3  Queues are bounded: calls and bytes per stream, and subscriptions and bytes per feed. A full feed records
//	    a gap, and a full stream responds with the error "busy".
//	N4  A feed notifies its receivers of every subscription that ends.
//	N5  A frame's memory is not shared with anything that outlives its handling, except for the commands of a
//	    received frame, which take ownership of that memory.
//	N6  With cluster-issued certificates, a connection can act only as the process in its certificate ([Guard]).
//	    A process without a certificate can only request one.
//	N7  An idle link is closed only while its node responds and no call or subscription uses it. A member without
//	    a link is not reported as down (ADR 0128).
//	N8  All connections from a process to a node take the same route, which has at most one relay (ADR 0132).
package peer
