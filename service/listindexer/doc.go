// Package listindexer keeps the users' list indexes (package fsm/listindex) current, and reports where they may be outdated. ADR 0127 has the
// design and the safety argument.
//
// The leader of a conversation's Raft group sends each change that the state machine has recorded to the user's Raft group (deliver.go). It
// delays acknowledgments until then, but for no longer than it has promised (ledger.go). Twice per second it reports to the boards on the
// replicas of the meta group which users' slots it still owes updates, and learns who owes updates to its own users (lease.go, board.go).
//
// Invariants:
//
//	I1  A report lists every destination slot that lacks a committed change of the reported slots. The report is taken after the
//	    leadership has been confirmed, and that after the board's ticket has been received.
//	I2  For promiseLife after a report, no command is acknowledged while its conversation owes an update to a slot that the report did not
//	    list. A new leader, and the target of a slot move, assume that their predecessor has just reported nothing.
//	I3  A board relies on a report until promiseLife after it issued the ticket, and a node on a lease until leaseLife after it asked
//	    for it. Only monotonic clocks are used, and their rates may differ by driftMax over those periods.
//	I4  A response to a [listindex.Query] reads the lease before it opens its view.
package listindexer
