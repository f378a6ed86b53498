// Package moves tests that features keep working in a cluster of real processes while slots move between Raft groups on
// different nodes.
package moves
