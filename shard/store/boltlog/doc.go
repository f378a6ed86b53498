// Package boltlog keeps the log of every group in a Bolt file of its own: small,
// synced with each write, and readable with Bolt's tools. It is a [store.Log].
//
// A group's file is made by the first write, so what has a file has been written.
package boltlog
