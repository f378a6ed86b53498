// Package fsm defines the format of the commands in the Raft log and the interfaces of the replicated state machines
// that apply them. The state machine of a Raft group is composed of parts (see [Part]): fsm/conv, fsm/user and fsm/move
// in the groups that store conversations, and fsm/meta in the meta group.
//
// A state machine is a deterministic function from (state, stamp, commands) to (state, results, events). Code in this
// package and its subpackages never reads a clock, generates a random number, lets map iteration order affect an
// output, starts a goroutine, or does I/O outside the transaction that it is given. If a command needs an external
// input such as the time, the leader stamps that input into the batch before proposing it.
//
// Invariants:
//
//	F1  Replicas that have applied the same prefix of a group's log have the same state, regardless of
//	    batching, caching and restarts.
//	F2  A rejected command does not change the state, unless the state machine documents that it stores
//	    the rejection.
//	F3  A command that this binary does not know or cannot decode is rejected before it reaches the log
//	    (see [CheckCommand]). If such a command is already in the log, the group halts, because skipping
//	    it would make replicas diverge silently.
//	F4  A command has exactly one encoding: its fields are in ascending order, and there are no unknown
//	    fields.
//	F5  A released command tag never changes its meaning. A new tag requires a higher feature level.
//
// Raft log entries outlive the binary that wrote them. To add a command, take the next free tag in its range, assign it
// a feature level that has not been released yet, and add a golden test for its encoding.
package fsm
