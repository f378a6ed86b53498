// Package membership handles cluster bootstrap, joining and reconciliation with the placement map.
//
// At startup, [Resolve] determines which cluster a node belongs to, and joins one if necessary. The [Agent] then runs the
// replicas that the placement map assigns to the node, announces the node's addresses, finds nodes that have moved, renews
// the node's certificate and handles control requests. A front-end uses [Attach] instead.
//
// Invariants:
//
//	M1  A data directory permanently belongs to one cluster and one node.
//	M2  A node saves a placement map to disk before using it, and never replaces a map with an older one.
//	M3  A replica is wiped only after the placement map no longer assigns it to the node or, if it is corrupt,
//	    after it has left its Raft group.
//	M4  A node's address is accepted only after that node has responded at the address.
//	M5  A change of the trust settings advances only after every process has applied the previous step.
//	M6  A process starts no replica, wipes none and announces no address before it has passed [Admission].
package membership
