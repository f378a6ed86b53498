package main

import (
	"fmt"
	"slices"
)

// needs is a set of conditions for a fault.
type needs uint

const (
	frontends   needs = 1 << iota // the cluster has front-ends
	segmentLog                    // the default Raft log store, because Pebble holds a mutex while its log waits or has failed
	slotMoves                     // the run waits for slot moves at its end
	scrubbing                     // the nodes scan their tables often
	coldReads                     // the block cache is too small for the tables
	intactPeers                   // no other node has lost data, until this one is repaired
	rightClocks                   // no other clock is wrong
	alone                         // the cluster is healthy, and no other fault is active
	beyondModel                   // see [plan.beyondModel]
	bursts                        // it pauses half of the time; see [plan.burstTime]
	lasting                       // it belongs to the liveness phase instead of the schedule
	tableCopies                   // snapshots are sent as table files; see [plan.addCopies]
	regions                       // the nodes are in three regions; see [plan.addRegions]
)

// fault is one kind of fault. Those that chatbench chaos has too have the same name there.
type fault struct {
	name  string
	about string
	needs needs

	// inject applies the fault, and returns once it is removed and repaired. It returns errIdle if there was nothing to act on, and any other
	// error for a violation.
	inject func(*injection) error
}

func (f fault) String() string { return f.name }

func faults() []fault {
	onNode, onLeader, onFront := on((*injection).anyNode), on((*injection).leader), on((*injection).frontend)
	onDataLeader := on((*injection).dataLeader)
	return []fault{
		{"kill", "kill one node", bursts, onNode(kill)},
		{"kill-leader", "kill the leader of a Raft group", bursts, onLeader(kill)},
		{"kill-two", "kill two nodes at the same time", bursts, onSeveral(2, kill)},
		{"kill-all", "kill all nodes at the same time", bursts, onSeveral(nodesMax, kill)},
		{"restart", "restart one node gracefully", bursts, onNode(restart)},
		{"restart-all", "restart all nodes gracefully", bursts, onSeveral(nodesMax, restart)},
		{"power", "cut the power of one node", bursts, onNode(power)},
		{"power-all", "cut the power of all nodes at the same time", bursts, onSeveral(nodesMax, power)},
		{"power-ack", "the same just after an acknowledgment, with slow syncs", bursts, powerAfterAck},
		{"power-vote", "cut the power of one node just after it has voted", segmentLog, onNode(powerAfterVote)},
		{"crash-point", "kill a node or cut its power between two file operations", 0, onNode(crashPoint)},
		{"crash-start", "the same while the node starts or stops", bursts, onNode(crashDuringRestart)},

		{"isolate", "partition one node from all others", 0, onNode(isolate)},
		{"isolate-leader", "partition the leader of a Raft group from all others", 0, onLeader(isolate)},
		{"split", "partition all nodes from each other, but not from clients", 0, split},
		{"bridge", "partition two nodes from each other, while both reach the rest", 0, onLeader(bridge)},
		{"one-way", "drop the traffic between two nodes in one direction", 0, onLeader(oneWay)},
		{"loss", "drop a fraction of all packets", 0, loss},
		{"lossy", "drop a fraction of the packets of one node", 0, onLeader(lossy)},
		{"rate", "limit the bandwidth of one node to between 64 and 1,000 kbit/s", 0, onNode(rate)},
		{"delay", "delay all packets", 0, delay},
		{"reset", "reset the connections of one node", 0, onNode(reset)},
		{"late", "deliver requests to one node after their clients have moved to another", 0, late},

		{"cut-region", "partition one region from the others", regions, cutRegion},
		{"power-region", "cut the power of all servers in one region", regions | bursts, powerRegion},
		{"prefer-zone", "change or remove the preferred zone", regions, preferZone},

		{"kill-front", "kill one front-end", frontends, onFront(kill)},
		{"restart-front", "restart one front-end gracefully", frontends, onFront(restart)},
		{"cut-front", "partition one front-end from one node or from all nodes", frontends, onFront(cutFrontend)},
		{"delay-front", "delay the packets of one front-end by 50 to 300 ms", frontends, onFront(delayFrontend)},

		{"fsync", "fail one sync", segmentLog, onNode(failSync)},
		{"torn", "tear one write", segmentLog, onNode(tearWrite)},
		{"read-error", "fail one read", segmentLog | intactPeers, onNode(failRead)},
		{"enospc", "fail the writes of one node with ENOSPC", segmentLog, onNode(noSpace)},
		{"full", "fill the disk of one node", segmentLog, onNode(full)},
		{"slow-disk", "delay the syncs of one node by 0.05 to 1 s", segmentLog, onNode(slowDisk)},
		{"slow-read", "delay the table reads of one node by 10 to 500 ms", segmentLog | coldReads, onLeader(slowReads)},
		{"stall-disk", "delay one log sync by up to 10 s", segmentLog, onLeader(stallDisk)},

		{"wipe", "delete a node's data directory, check that it cannot rejoin, and replace it", intactPeers, onNode(wipe)},
		{"corrupt", "flip a bit in a file of a stopped node, and require its repair", intactPeers | scrubbing, onNode(corrupt)},
		{"rot", "flip a bit in a file of a running node, and require its repair", intactPeers | scrubbing, onNode(rot)},
		{"rollback", "replace a node's log and state with older copies, which it must notice", intactPeers, onNode(rollback)},
		{"copy", "interrupt a snapshot of table files with crashes, partitions or disk faults", tableCopies | intactPeers | segmentLog, interruptCopy},
		{"clone", "start a copy of a running node on another machine, which must exit", alone, onNode(clone)},
		{"old-image", "start a node from an earlier image of its disk, which must exit", alone, onNode(oldImage)},
		{"restore-image", "return a node to an earlier image of its disk while others are down, which may lose messages", beyondModel, restoreImage},

		{"clock", "shift the wall clock of a leader by minutes or years", rightClocks, onLeader(jumpClock)},
		{"clock-front", "shift the wall clock of a front-end", rightClocks | frontends, onFront(jumpClock)},
		{"clock-restart", "restart a leader with a wrong wall clock", rightClocks, onLeader(restartWithWrongClock)},
		{"clock-stale", "boot a node with the time of its shutdown", rightClocks, onNode(bootWithStaleClock)},

		{"transfer", "transfer the leadership of a Raft group", 0, onNode(transfer)},
		{"drain", "drain a node, and cancel the drain", 0, onNode(drain)},
		{"membership", "add a node, and remove it again", 0, membership},
		{"remove", "remove a running leader from the cluster, and let its machine join as a new node", intactPeers, onLeader(removeNode)},
		{"move", "move the slots of a conversation to another Raft group", slotMoves, moveSlots},
		{"move-kill", "kill the leader of the source, target or meta group during a slot move", slotMoves, moveKill},
		{"move-cancel", "pause or cancel a slot move", slotMoves, moveCancel},
		{"add-groups", "add a Raft group", slotMoves, addGroup},
		{"finalize", "finalize the upgrade to the latest feature level", 0, finalize},
		{"rotate-ca", "replace the certificate authority of the nodes", 0, rotateAuthority},

		{"stay-cut", "permanently cut a node off from its peers, in one or both directions", lasting, onLeader(stayCutOff)},
		{"stay-cut-front", "the same for a front-end", lasting | frontends, onFront(stayCutOff)},
		{"stay-link", "permanently break the link between two nodes, in one or both directions", lasting, onLeader(stayUnlinked)},
		{"stay-link-front", "the same between a front-end and a node", lasting | frontends, onFront(stayUnlinked)},
		{"stay-slow", "permanently delay the log syncs of one node by 0.2 to 3 s", lasting | segmentLog, onDataLeader(staySlow)},
		{"stay-lossy", "permanently drop 15 to 30% of the packets of one node", lasting, onDataLeader(stayLossy)},
		{"stay-rate", "permanently limit one node to less bandwidth than its Raft groups need", lasting, onDataLeader(stayThrottled)},
		{"stay-read", "permanently delay the table reads of one node by 0.1 to 0.5 s", lasting | segmentLog | coldReads, onDataLeader(staySlowToRead)},
		{"stay-quorum", "permanently delay the syncs of one node by 0.3 to 1.2 s, and kill another", lasting | segmentLog, onNode(staySlowQuorum)},
		{"stay-behind", "start a node with a backlog on a slow link, and kill another", lasting, onNode(stayBehind)},
		{"stay-rollout", "the same, but kill the other once the first passes its readiness probe", lasting, onNode(stayRollout)},
		{"stay-down", "kill a node, and do not restart it", lasting, onLeader(stayDown)},
		{"stay-silent", "let a node hang without closing its connections", lasting, onLeader(staySilent)},
		{"stay-region", "move the leaders to a region, and permanently cut off that one or another", lasting | regions, stayWithoutRegion},
		{"glitches", "combine brief faults between servers with one message per client, which must arrive without another", lasting, glitches},
	}
}

// findFaults returns the faults with the given names.
func findFaults(names ...string) (found []fault, err error) {
	all := faults()
	for _, name := range names {
		i := slices.IndexFunc(all, func(f fault) bool { return f.name == name })
		if i < 0 {
			return nil, fmt.Errorf("there is no fault %q: choose from %v", name, all)
		}
		found = append(found, all[i])
	}
	return found, nil
}

// named is findFaults for names that are known to exist.
func named(names ...string) []fault {
	return slices.DeleteFunc(faults(), func(f fault) bool { return !slices.Contains(names, f.name) })
}
