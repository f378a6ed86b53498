// Package datadir defines the layout of a node's data directory, and opens and checks its contents: the Raft log and state
// stores, the placement map, the bootstrap plan and the directory's incarnation ID. Package store manages the lock, identity
// and watermark files.
//
// [Abandon] sets a cluster's data aside for a restore or recovery. dirstate.go names the states through which the directory then passes.
//
// Invariants:
//
//	D1  A directory is always opened with the Raft log storage engine that it was created with.
//	D2  Each small file is replaced atomically, even across a power failure.
//	D3  An offline check applies the same rules as a start, and changes nothing.
package datadir
