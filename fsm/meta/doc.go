// Package meta is the replicated state machine of the meta group (Raft group 0), which stores the cluster metadata: the
// cluster ID, the nodes, the Raft groups with their replicas and slots, the feature level and the certificate
// authority. These rows make up the placement map, [shard.Map], which every node uses to route requests. The meta group
// also stores the join tokens and the audit log.
//
// Invariants:
//
//	M1  A cluster is bootstrapped once. Until then, every other command is rejected.
//	M2  A node ID that was removed is never accepted again. An ID that is in use is accepted only from
//	    the data directory (incarnation) that joined with it.
//	M3  A change to a group's replicas applies only if the group still has the epoch that the proposer
//	    saw, so two placement loops cannot undo each other's steps.
//	M4  A node that holds a replica cannot be removed.
//	M5  Every accepted change to the map increments its epoch by one. A rejected or repeated command
//	    changes nothing, except that it may be recorded in the audit log.
//	M6  Only the hashes of join tokens are stored. No read returns those hashes or the private key of a
//	    certificate authority.
//	M7  The group halts if it reaches a feature level that this version does not support.
//
// Like every package under fsm, this package is deterministic.
package meta
