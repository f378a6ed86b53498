// Package rowbuf is the write buffer (memtable) of the state store. It keeps the most recent rows of one Raft group in
// memory until they are flushed to a table. See ADR 0004.
//
// The buffer is optimized for chat. Most new keys are the next entry of their conversation, conversations are written
// in random order, and reads fetch either one key or the end of a conversation. Keys that share their first
// [ChainBytes] bytes form a chain, so the entries of a conversation are one chain. Adding a row only links it to the
// previous row of its chain and needs no search. If the keys of a chain arrive out of order, they are also added to a
// hash index.
//
// Invariants:
//
//	R1  Rows are only added, never removed. Each row has a higher [Mark] than the one before, so a mark
//	    serves as a snapshot without copying: a reader at a mark sees exactly the rows added before it.
//	R2  The first version of a key is a position in its chain and holds the chain's links. Later
//	    versions are attached to it, newest first, and are not positions.
//	R3  A chain is sorted by key up to its "unordered" mark. A reader at or before that mark searches
//	    the chain, and a later reader sorts the rows that it finds. If a chain has that mark, all its
//	    positions are in the hash index. Otherwise none are.
//	R4  Keys and values are never modified or moved in memory. They may be read without the lock for as
//	    long as a reference to them exists.
//
// One goroutine may add rows while any number of goroutines read. All keys in a buffer share their first sharedBytes
// bytes. Memory is allocated in pointer-free chunks, which the garbage collector does not scan.
package rowbuf
