// Package membership makes a node part of a cluster and keeps it one. [Resolve] finds out at a
// start which cluster that is, and joins one if need be. The [Agent] then follows the
// placement map: it runs the replicas that the map puts here, tells the cluster where this
// node is reached, finds members that have moved, and answers their calls.
//
// Invariants:
//
//	M1  A directory belongs to one cluster and one node for ever.
//	M2  A map is on disk before anybody goes by it; a newer one never gives way to an older.
//	M3  A replica is wiped only when a map has taken it away.
//	M4  A member is taken to be at an address only when it answers there itself.
//	M5  A change of the trust takes its next step only when every process has followed the last one.
package membership
