// Package chaos injects faults into a cluster of real processes, and checks the recorded history for violated
// guarantees.
//
// A run starts N nodes, either on loopback or in one network namespace each. Their data is stored in a plain directory,
// on a dedicated ext4 file system, or on a file system that injects errors. SDK clients write, read, subscribe,
// disconnect and reconnect, while a fault scheduler (the nemesis) injects faults one or two at a time. The run then
// removes all faults and requires every client to succeed within a time limit. Finally, it reads every conversation
// from every replica, stops the nodes, compares their state hashes and checks the history.
//
//	X1  The seed determines the schedule: the faults, the indexes of their target nodes, and their times.
//	X2  Every operation is recorded before it is sent. An operation without a response is kept, with an unknown
//	    outcome.
//	X3  A node that exits unexpectedly fails the run, unless the current fault is meant to make it exit.
//	X4  A failed run keeps its history, logs and data, and prints the command that replays it.
//	X5  Safety is checked for the whole run. Liveness is checked only after the faults are removed.
package chaos
