// Package move is the state machine part that moves slots from one Raft group (the source) to another (the target)
// while both keep serving requests. Package shard/mover proposes its commands, which change the group's
// [fsm.SlotOwnership]. See ADR 0072 for the design.
//
// The source's rows are copied through the target's Raft log, one page at a time. The target writes them to their final
// keys, where [fsm.SlotOwnership.Hides] hides them from readers. The source records in a journal which rows change
// during the copy, and those rows are sent again. The source then freezes the slots, and a last page carries the
// remaining changes. The target activates the slots if its checksum of the rows, a [Sum], equals the source's.
//
// Invariants:
//
//	X1  At most one group serves a slot. The target activates only slots that the source has frozen, and
//	    a frozen source thaws only after the target has aborted. The mover enforces this order.
//	X2  The target's Raft log decides the outcome of a move: it is either activated or aborted, never
//	    both.
//	X3  Rows are copied unchanged, except for the Raft log indexes in head rows and read state rows. A
//	    request that is retried after a move therefore gets its original response.
//	X4  Any command may be duplicated, delayed or sent by a former leader. Each command specifies its
//	    move and the step or page that it follows, and has no effect in any other state.
//	X5  Data that this package deletes, overwrites or rejects is purged from the replica's files.
package move
