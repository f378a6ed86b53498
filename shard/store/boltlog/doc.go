// Package boltlog implements [store.Log] with one Bolt database file for each Raft group. The files are small, are
// synced on every write, and can be inspected with Bolt's tools.
//
// A group's file is created by its first write, so the existence of a file shows that the group has been written to.
package boltlog
