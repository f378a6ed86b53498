// Package target provides the cluster that a workload runs against. It either connects to a running cluster by address,
// or spawns node processes on free loopback ports with their own data directory.
//
// Invariants:
//
//	T1  Spawned processes exit when the run ends, even if the run fails.
//	T2  A spawned node keeps its addresses and data when it is restarted.
//	T3  Close removes the data directory, unless the configuration says to keep it.
package target
