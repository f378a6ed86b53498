// Package mover executes the slot moves that are listed in the placement map. Package fsm/move defines the protocol,
// and package shard/placement decides which slots to move.
//
// The leader of the source Raft group coordinates a move and reads the rows from its own replica. The leader keeps no
// essential state in memory. Each attempt queries both groups for their current step and continues from there, so a new
// leader can resume a move at any step. While the rows are being copied, the source records new writes to the slots in
// a journal. Near the end, the source freezes the slots, which means that it stops accepting writes to them. The target
// then activates the slots, which means that it starts serving them.
//
// Invariants:
//
//	O1  The mover asks the target to activate the slots only after the source has confirmed that they
//	    are frozen. The checksum in that request comes from a view taken after the freeze.
//	O2  The mover lets the source accept writes to frozen slots again only after the target has
//	    confirmed that it has aborted the move.
//	O3  The mover freezes the slots only when the copy has caught up and the meta group has just
//	    responded. After that, any failure to activate the target aborts the move. Frozen slots
//	    therefore wait for nothing except leader elections.
//	O4  The mover holds a view of the state only while it sends one page of rows and extends the
//	    checksum by one batch. It never holds a view while the move is paused or between attempts.
//	O5  Journal records are deleted once the target has the corresponding changes. A move is aborted if
//	    too many records accumulate.
//	O6  Rows are copied only between groups at the same feature level. Otherwise the move is aborted.
package mover
