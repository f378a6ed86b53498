package node

import "github.com/chatnode/chatnode/shard"

// Pulse returns a health check for a watchdog. The check returns false if log entries were waiting for the disk at the
// previous call and none has been synced since. It blocks if a lock of the Raft logs is stuck. A node without a quorum
// or with a full disk passes, because a restart would not help.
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
