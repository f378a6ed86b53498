// Package rebuild implements chatnode restore and chatnode recover. It builds the data directory for the first node of a
// new cluster from a backup, or from the surviving data directories of an old cluster.
//
// Invariants:
//
//	R1  A target directory that is in use or not empty is never modified.
//	R2  A failed command removes everything that it wrote.
//	R3  The bootstrap plan, from which the next start creates the cluster, is written last.
//	R4  The content of a source is never changed, so a command can be repeated with different options.
//	R5  A row moves to another Raft group only if its slot is known. Otherwise the command fails.
package rebuild
