// Package changes implements the change index, from which the change stream and cluster webhooks are read.
//
// The index numbers the entries of each slot consecutively, like the offsets of a partitioned log. A reader's position is one offset per
// slot. The rows of the index belong to their slot, so offsets stay valid across failovers, snapshots and slot moves. The index stores
// only references: bodies are read from the conversations at delivery, so deleted text never comes back.
//
// Invariants:
//
//	X1  While a slot is enabled, every new entry of the slot gets the next offset, in the same transaction.
//	X2  Offsets are never reused. Enabling a slot skips one offset, so that no reader can pass the period without an index unnoticed.
//	X3  A read returns consecutive offsets or fails with the code `expired`. A replica that is behind returns less, never something else.
//	X4  The rows depend only on the Raft log, not on what a replica has cached.
package changes
