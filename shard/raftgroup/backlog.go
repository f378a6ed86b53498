package raftgroup

import "github.com/chatnode/chatnode/shard/store"

// backlogFloor returns the first log entry to keep for a replica or a backup whose last entry is `has`. A position that is not known is 0.
//
// The latest `minimum` bytes are always kept for it. A longer backlog is kept either completely or not at all, because whoever misses one
// entry needs a snapshot anyway.
func (g *group) backlogFloor(has uint64, minimum int64) uint64 {
	short := g.logs.size.newest(minimum)
	if has >= short {
		return has
	}
	truncated := has != 0 && has+1 < g.logs.log.FirstIndex()
	if truncated || g.logs.size.from(has) > g.machine.state.Bytes() || !g.host.logsFit() {
		return short
	}
	return has
}

// logsFit reports whether the node can afford its Raft logs at their current length. They may use half of the space that would be free
// above the reserve without them. Groups are truncated one at a time, so the others keep their backlogs once the total fits again.
func (h *Host) logsFit() bool {
	var bytes, entries int64
	for g := range h.running {
		size, _ := g.logs.size.held()
		bytes += size
		entries += int64(g.logs.log.LastIndex()) - int64(g.logs.log.FirstIndex())
	}
	reserve := h.deps.Reserve
	return bytes <= h.cfg.BacklogBytesMax && entries <= h.cfg.BacklogEntriesMax &&
		(reserve == nil || !reserve.Full() && reserve.Room(uint64(bytes), store.ShareOfInstalls) == nil)
}
