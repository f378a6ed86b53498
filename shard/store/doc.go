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
//
// # Write buffer
//
// Batch.Commit adds rows to the Raft group's in-memory write buffer, which is called a layer (shard/store/rowbuf). This write buffer
// consists of append-only chunks of memory, a hash index, and a linked list of rows for each conversation. Because rows are only ever
// appended to the buffer, a reader gets a consistent view by remembering a position in the buffer and ignoring later rows.
//
// When the write buffers of all Raft groups together reach three quarters of their 128 MB limit (StateOptions.BufferBytes), the largest
// buffer is flushed to disk. To flush a buffer, the store freezes it (makes it read-only) and writes its rows to a sorted table file,
// together with the Raft group's applied index and configuration. Pebble then ingests the table file, which adds the file to the database.
// When the write buffers reach the full 128 MB, commits wait until a flush frees memory. A call to GroupState.Barrier flushes the write
// buffer of that one Raft group.
//
// A read checks the current write buffer first, then the buffer that is being flushed, and then the table files on disk. Each table file,
// and each block in it, records the range of conversation sequence numbers that it contains (StateOptions.Number). Reading a page of
// conversation history therefore touches only one table, even if the key ranges of many tables overlap.
//
// The store adds tables with Pebble's ingest operation. The store removes a Raft group's data with Pebble's excise operation, which deletes
// a whole key range. Ingest and excise operations are both durable when they return.
package store
