// Package transport multiplexes the Raft messages of all groups over TCP. It uses one connection for each pair of nodes
// and direction, plus a separate connection for each snapshot transfer.
//
// Each node has one [Hub]. A [Group] implements raft.Transport for one Raft group on that hub, and supports pre-vote
// and pipelining. Raft servers are addressed by node ID. The hub asks its owner for a node's network address each time
// it dials.
//
// Invariants:
//
//	T1  A follower sends a successful response to AppendEntries only after its log is durable up to the
//	    entries that it acknowledges. The leader passes that response to Raft only after its own log is
//	    durable up to the same entries (ADR 0002).
//	T2  A failed exchange is never delivered to a pipeline's Consumer, because Raft would count it as
//	    contact with the peer.
//	T3  Every frame has a size limit and is validated before use. An invalid frame closes the connection
//	    and never crashes the process.
//	T4  One read loop serves all groups, so nothing that it calls may block on a disk or on a group.
//	T5  The handshake of a connection identifies the cluster and both nodes. A connection that does not
//	    match is rejected with an error code.
//	T6  With a [Gate], Raft messages are exchanged with one process per node ID at a time, and only if its
//	    data directory continues that of the process that was admitted before it (ADR 0111).
//	T7  Entries are sent only as fast as the peer reads them, so the frames behind them wait only briefly.
//
// Lock order: Group.mu, pipeline.mu, peer.mu, then link.mu or Hub.mu. Nothing is locked under window.mu or peakDelay.mu.
package transport
