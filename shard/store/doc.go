// Package store is a node's storage engine. It stores the Raft log, the Raft metadata (stable values) and the
// replicated state of each Raft group, and it manages the data directory.
//
// This package declares the interfaces [Log] and [GroupLog], which have three implementations. The default, seglog,
// uses one append-only segment log. pebblelog uses one Pebble database, and boltlog uses one Bolt file per group. All
// three pass the test suite in storetest.
//
// [State] is the replicated state. It buffers rows in memory (see package rowbuf) and flushes them as sorted tables
// into a separate Pebble database. [Dir] is the data directory, with its lock, its identity file and its promises file,
// which records the term and index that each replica has acknowledged.
//
// Invariants:
//
//	S1  The log entries of a group have consecutive indexes. An append that would leave a gap or
//	    overwrite an entry is rejected.
//	S2  Entries up to DurableIndex survive a power failure, as does every stable value whose Set has
//	    returned. Later entries may survive too, but only in order.
//	S3  The on-disk state of a group is the result of applying its batches in order up to some point,
//	    and includes the index and term of the last of those batches. [GroupState.Barrier] advances that
//	    point to the applied index. Log entries are truncated only after a barrier. A table contains
//	    both rows and the log position that they correspond to, and is ingested atomically.
//	S4  Installing a snapshot replaces the whole state of a group atomically.
//	S5  Data read from disk is verified before it is used. Corruption always results in an error with
//	    the code `corrupt`. Corrupt content is never returned as data or ignored.
//	S6  After the first failed write, nothing more is written. The failure is reported once to the
//	    store's owner, which exits the process, and every later call returns the same error. A failed
//	    fsync is never retried.
//	S7  A view is the state at one applied index. It consists of the rows that were in memory at that
//	    index and of tables that contain nothing newer.
//	S8  The memory for buffered rows is bounded. Batches wait while the limit is exceeded.
//
// This package must not import the Raft library or make consensus decisions.
package store
