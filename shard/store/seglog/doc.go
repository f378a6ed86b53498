// Package seglog implements [store.Log] as one append-only, segmented write-ahead log for all Raft groups of a node.
// The pending writes of all groups share one fsync (group commit). See ADR 0001.
//
// Appends from all groups are collected, in order, into blocks in memory. One goroutine writes the collected blocks and
// syncs once, while the next blocks accumulate. A segment file is either prefilled with zeros or recycled, so a sync
// writes only data and no file system metadata. A segment is recycled when it has no live entries. If a slow group
// still has live entries in an old segment, those entries are copied to the end of the log.
//
// Invariants:
//
//	L1  Block numbers increase along the log. Each block records the highest block number that was
//	    durable when the block was closed.
//	L2  An invalid block is treated as a torn write at the end of the log only if no other block records
//	    it as durable. Otherwise the log is corrupt and Open fails.
//	L3  Each segment begins with a checkpoint of all state except the entries. A segment without live
//	    entries can therefore be removed as soon as two things are durable: the next checkpoint, and the
//	    records that made the segment's entries obsolete.
//	L4  Checksums are seeded with a random number that changes each time a segment is recycled, so stale
//	    data from an earlier use is never mistaken for valid content.
//	L5  Bytes that have been passed to the writer are never modified, so readers can share them.
//
// One mutex guards all in-memory state. It is never held during I/O.
package seglog
