// Package move is the part of a group that gives slots to another group and takes them from one, while both run.
// Package shard/mover proposes its commands; [fsm.SlotOwnership] is the state that they change.
//
// The source's rows go into the target's log page by page, and to their final keys, where [fsm.SlotOwnership.Hides] keeps them
// from readers. What changes meanwhile follows by the source's journal. The source then freezes the slots, a last page
// brings the rest, and the target activates them if its [Sum] of rows equals the source's.
//
// Invariants:
//
//	X1  A slot is served by one group at most: the target activates only what the source has frozen, and a frozen
//	    source thaws only after the target has aborted. The mover sees to that order.
//	X2  The target's log decides a move: it is activated or aborted, never both.
//	X3  Rows arrive as they were, but for the log indexes in heads and marks. So a retry gets its first answer.
//	X4  Every command may be repeated, come late or come from a former leader: it names its move and the step or page that it
//	    follows, and otherwise changes nothing.
//	X5  Whatever is dropped, overwritten or refused here is erased from the replica's files.
package move
