package node

import "github.com/chatnode/chatnode/shard"

// Pulse returns a health check for a watchdog. The check returns false if Raft log entries were waiting to be synced to
// disk at the previous check and none has been synced since. The check blocks if a lock of the Raft logs is never
// released. A node without a quorum or with a full disk passes the check, because a restart would not help.
func (n *Node) Pulse() func() bool {
	var last unsynced
	return func() bool {
		before := last
		last = make(unsynced)
		for _, g := range n.host.Groups() {
			if s, _ := n.host.Status(g); s.Last > s.Durable {
				last[g] = s.Durable
			}
		}
		return !last.stuckSince(before) || n.reserve.Full()
	}
}

// unsynced holds the durable index of each Raft group that has log entries not yet synced to disk.
type unsynced map[shard.GroupID]uint64

func (u unsynced) stuckSince(before unsynced) bool {
	for g, was := range before {
		if is, waits := u[g]; !waits || is != was {
			return false
		}
	}
	return len(before) > 0
}
