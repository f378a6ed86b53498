// Package rebuild implements chatnode restore, chatnode recover and their counterparts in chatnode init. It builds the data directories of a
// new cluster from a backup, or from the surviving data directories of an old cluster (ADR 0138).
//
// A coordinator tells one builder on each node which [Step] to take for which Raft group. [Build] runs both in one process, for a single
// directory. A [Participant] runs them on a node that is waiting for a cluster.
//
// Invariants:
//
//	R1  A target directory that is in use or not empty is never modified.
//	R2  If Build fails, it removes everything that it wrote. A Participant keeps it, and resumes.
//	R3  The bootstrap plan, from which one node creates the cluster, is written after all replicas on all nodes are durable.
//	R4  The content of a source is never changed, so a command can be repeated with different options.
//	R5  A row moves to another Raft group only if its slot is known. Otherwise the command fails.
//	R6  One replica of a Raft group takes the steps that involve a choice or a random value. The others copy it, or repeat its exact writes.
package rebuild
