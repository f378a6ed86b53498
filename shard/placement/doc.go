// Package placement is the cluster's rebalancer. It decides which nodes hold the replicas of each Raft group and which
// replica leads it, and applies those decisions in small steps.
//
// [Plan] is a pure function that computes the next steps from the status that the nodes report. [Loop] runs on every
// node, but acts only on the leader of the meta group, where it polls the nodes, plans, and executes the steps. [Loop]
// keeps no essential state, so a new leader of the meta group continues from what it observes.
//
// A replica is added in four steps. The placement map assigns the replica to a node, which starts an empty replica. The
// group's leader adds the replica as a non-voter. The replica catches up. Finally, it is promoted to a voter. A replica
// is removed first from the group's Raft configuration and then from the map, after which the node deletes the
// replica's data.
//
// [PlanSlots] is also pure. It computes the slot moves that fulfil an operator's request to rebalance. [Loop] only
// starts these moves, and the leader of each source group executes them.
//
// Invariants:
//
//	L1  Each round changes a group's configuration at most once. The group's leader makes the change, so
//	    nothing changes while no leader reports.
//	L2  No step leaves a group with fewer running voters than the quorum of its new configuration. No
//	    step removes a running voter while its replacement is temporarily down.
//	L3  A node holds at most one replica of a group, which the map enforces. The replicas are spread as
//	    evenly over the zones as the nodes allow, and load is balanced only among equally even placements.
//	    The meta group has fewer voters if only that keeps every zone below half of them. During a
//	    change, a zone can hold exactly half between two steps, because Raft changes one voter at a time.
//	L4  A replica is added to the map before the Raft configuration, and removed from the Raft
//	    configuration before the map.
//	L5  A growing group goes from one odd number of voters to the next as soon as the new replicas have
//	    caught up, because two voters are less available than one.
//	L6  Leaders are rebalanced one transfer at a time, and only when no other step is pending and the
//	    cluster has been stable for a while. Rebalancing therefore adds no further pauses right after a
//	    crash. It leaves out the groups that a node is copying.
//	L7  The same status reports always produce the same steps.
//	L8  The load of a node is computed as it will be after the replica moves in progress. A replica move
//	    never returns to a node that it has already left, so the moves of other groups cannot reverse
//	    it.
//	L9  Slots move only if the map records an operator's request to move them. Each move reduces the
//	    difference in weight between two groups. The weights of the slots stay fixed during the
//	    rebalancing, so the rebalancing terminates.
//	L10 A node with a full disk hands over the leadership of every group in which a quorum of voters has
//	    free space. Rebalancing never makes such a node a leader.
//	L11 Rebalancing moves leaders into the preferred zone, and never out of it. A node that is slow, draining
//	    or recently recovered gets none, whatever its zone.
package placement
