// Package shard defines how data is partitioned across a cluster. A key, such as a conversation ID, hashes to a slot.
// Each slot belongs to a Raft group, and each Raft group has replicas on several nodes.
//
// The package defines the hash function, the number of slots and [Map], an immutable snapshot of the placement. The
// meta group (Raft group 0) maintains the map, and every node has a copy. The package does no I/O, reads no clock and
// starts no goroutines.
//
// Invariants:
//
//	P1  The hash function and the number of slots never change, because stored keys depend on them.
//	P2  Every slot belongs to exactly one conversation group, numbered from 1 to len(Groups)-1.
//	P3  Groups[i].ID == i. The replicas of a group are on distinct nodes of the map.
//	P4  Nodes are sorted by ID. A node ID is never reused for another node.
//	P5  Two maps of the same cluster are equal if they have the same epoch.
//	P6  A group is the source or the target of at most one slot move.
package shard
