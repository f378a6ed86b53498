// Package compare runs the same workloads on chatnode and on other systems, and reports the ratios of the results.
//
// The other systems are measured by peerbench (bench/peers), with server binaries that the caller specifies. Each turn
// measures every system once. The order changes between turns, so that background load on the machine affects all
// systems equally.
//
// [Turns] uses the same systems and workloads, but keeps all clusters running and switches between them many times per second.
//
// Invariants of [Config.Run]:
//
//	P1  A ratio compares two measurements of the same workload from the same turn.
//	P2  In every row, a ratio above 1 means that chatnode performed better.
//	P3  The result file contains every measurement, not only the medians.
package compare
