package chaos

// needs says what a fault wants of the machine and of the run.
type needs struct {
	network   bool // hosts of their own
	delays    bool // and a packet queue
	disks     bool // an ext4 disk for each node
	files     bool // a failing file system for each node
	clock     bool // all other clocks are right: two wrong ones could be a majority
	frontends bool // that clients connect to
	moves     bool // of slots, which have to end after the heal
	zones     bool // the nodes are in three zones, and no other fault is active
	scrub     bool // the nodes verify their tables every few seconds
	releases  bool // an old and a new binary
	whole     bool // all other nodes keep their data: two that lose theirs are a lost majority
	alone     bool // no other fault at the same time, which could hide the original of a copy from its peers
}

// Fault is one kind of trouble.
type Fault struct {
	Name  string
	About string
	needs needs
	do    func(*env) error
}

// Names lists all faults, in the order of the table.
func Names() []string {
	var res []string
	for _, f := range Faults() {
		res = append(res, f.Name)
	}
	return res
}

func find(name string) (Fault, bool) {
	for _, f := range Faults() {
		if f.Name == name {
			return f, true
		}
	}
	return Fault{}, false
}

// Faults is the table of all kinds of trouble.
func Faults() []Fault {
	network, delays, disks, files := needs{network: true}, needs{network: true, delays: true}, needs{disks: true}, needs{files: true}
	whole, frontends, moves, alone := needs{whole: true}, needs{frontends: true}, needs{moves: true}, needs{whole: true, alone: true}
	repair, releases := needs{whole: true, scrub: true}, needs{releases: true}
	onNode, onLeader, onFront, onClock := on((*env).any), on((*env).leader), on((*env).front), on((*env).timekeeper)
	return []Fault{
		{"kill", "kill one node (SIGKILL) and restart it within 3 s", needs{}, onNode(kill)},
		{"kill-leader", "kill the leader of a Raft group", needs{}, onLeader(kill)},
		{"kill-two", "kill two nodes at the same time, so that quorum is lost", needs{}, killTwo},
		{"kill-all", "kill all nodes at the same time", needs{}, killAll},
		{"kill-zone", "kill all nodes of one of three zones, while the others must keep serving", needs{zones: true}, killZone},
		{"restart", "restart one node gracefully", needs{}, onNode(restart)},
		{"restart-all", "stop all nodes (SIGTERM) and restart them within 2 s", needs{}, stopAll},
		{"pause", "suspend one node (SIGSTOP) for 1 to 6 s", needs{}, onNode(pause)},
		{"pause-leader", "suspend the leader of a Raft group", needs{}, onLeader(pause)},
		{"transfer", "transfer the leadership of Raft groups between nodes", needs{}, transfer},
		{"membership", "add a fourth node under load, then remove it", needs{}, membership},
		{"upgrade", "restart one or two nodes or front-ends with the new release", releases, upgrade},
		{"downgrade", "restart one node or front-end with the old release, unless the upgrade is finalized", releases, downgrade},
		{"finalize", "in the second half of the load, upgrade all remaining processes and raise the feature level", releases, finalize},
		{"descriptors", "lower one node's limit on open files for 1 to 5 s, below the number that it has open", needs{}, onNode(lackDescriptors)},
		{"move", "move the slots of conversations to other Raft groups", moves, moveSlots},
		{"move-kill", "kill the leader of the source, target or meta group during a slot move", moves, moveKill},
		{"move-cancel", "pause or cancel a slot move at a random step", moves, moveCancel},
		{"hot-slot", "isolate a conversation's slot in its own Raft group, then rebalance", moves, hotSlot},
		{"add-groups", "add Raft groups, which receive their slots during the next faults", moves, addGroups},
		{"wipe", "delete a node's data directory, check that it cannot rejoin, and replace it", whole, onNode(wipe)},
		{"corrupt", "flip bits in the files of a killed node, which must repair itself", repair, onNode(corrupt)},
		{"rot", "flip a bit in a file of a running node, which must repair itself", repair, onNode(rot)},
		{"rollback", "replace a node's log with an older copy", whole, onNode(rollback)},
		{"clone", "start a copy of a running node at another address, which must stop", alone, onNode(clone)},
		{"old-image", "start a node from an earlier image of its disk, which must stop", alone, onNode(oldImage)},
		{"clock", "shift the wall clock of a leader or a front-end by an hour or by years, in either direction", needs{clock: true}, onClock(jump)},
		{"clock-restart", "kill a leader, and restart it with a wrong wall clock", needs{clock: true}, onLeader(restartWithWrongClock)},
		{"isolate", "partition one node from all other nodes and clients", network, onNode(isolate)},
		{"isolate-leader", "partition the leader of a Raft group from all other nodes and clients", network, onLeader(isolate)},
		{"split", "partition all nodes from each other, but not from clients", network, split},
		{"bridge", "partition two nodes from each other, while both can reach the third", network, bridge},
		{"one-way", "drop the traffic from one node to another, in one direction only", network, oneWay},
		{"loss", "drop a fraction of the packets on every host", network, loss},
		{"rate", "one node sends at 256 kbit/s", network, onNode(rate)},
		{"delay", "delay and reorder packets", delays, delay},
		{"late", "delay requests to one node until their clients have moved to another node", needs{}, late},
		{"kill-front", "kill one front-end (SIGKILL) and restart it within 3 s", frontends, onFront(kill)},
		{"restart-front", "restart one front-end gracefully", frontends, onFront(restart)},
		{"pause-front", "suspend one front-end (SIGSTOP) for 1 to 6 s", frontends, onFront(pause)},
		{"cut-front", "partition one front-end from one node or from all nodes", needs{network: true, frontends: true}, onFront(cutFront)},
		{"followers-front", "partition one front-end from the leaders, but not from the followers", needs{network: true, frontends: true}, onFront(followersFront)},
		{"delay-front", "delay the packets to one front-end by 100 to 400 ms", needs{network: true, delays: true, frontends: true}, onFront(delayFront)},
		{"power", "power cut of one node", disks, onNode(power)},
		{"power-all", "power cut of all nodes at once", disks, powerAll},
		{"full", "one node's disk is full", disks, onNode(full)},
		{"fsync", "one fsync of one node fails", files, onNode(fsyncFails)},
		{"torn", "one write of one node is torn", files, onNode(tornWrite)},
		{"enospc", "writes on one node fail with ENOSPC", files, onNode(noSpace)},
		{"slow-disk", "fsyncs of one node take 50 to 500 ms", files, onNode(slowDisk)},
		{"stall-disk", "one fsync takes 10 s", files, onNode(stallDisk)},
	}
}

// on gives faults the victim that pick reserves. They are idle when none is free.
func on(pick func(*env) *node) func(func(*env, *node) error) func(*env) error {
	return func(fault func(*env, *node) error) func(*env) error {
		return func(x *env) error {
			if n := pick(x); n != nil {
				return fault(x, n)
			}
			return errIdle
		}
	}
}
