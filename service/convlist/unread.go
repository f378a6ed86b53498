package convlist

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
)

// handoversMax limits the slot moves that a live list remembers. Beyond it, the list reads all Raft groups once.
const handoversMax = 128

// unread is a user's number of unread messages in each Raft group.
type unread map[shard.GroupID]uint64

// unreadSums holds a user's unread counts, which were read from each Raft group at a different time. Each slot is counted in exactly one
// group. The zero value is empty.
type unreadSums struct {
	unread
	blocked map[shard.GroupID][]chat.UserID // the blocks in each group; read only for a list with last messages

	indexed uint64 // the [listindex.Index.Seq] that the counts reflect; 0 if no list index was read

	epoch   uint64            // of the placement map of the latest read
	pending []router.Handover // the slot moves up to that epoch whose slots are still counted in the source group
}

func (u *unreadSums) forget(g shard.GroupID) {
	delete(u.unread, g)
	delete(u.blocked, g)
}

// prepare returns the Raft groups to read under the map m, given those that have changed. In both lists, nil stands for all groups.
//
// The source and the target of a slot move are read together when either changes next. Otherwise a moved conversation would be counted twice or
// not at all, and a change that the source has signaled would not be found.
func (u *unreadSums) prepare(b Backend, m *shard.Map, groups []shard.GroupID) []shard.GroupID {
	known := u.unread != nil && len(groups) > 0
	if known && u.epoch != m.Epoch {
		moved, complete := b.Handovers(u.epoch, m.Epoch)
		u.epoch, u.pending = m.Epoch, append(u.pending, moved...)
		known = complete && len(u.pending) <= handoversMax
	}
	if !known {
		*u = unreadSums{unread: make(unread), epoch: m.Epoch}
		return nil
	}
	for i := 0; i < len(groups); i++ { //nolint:intrange // the list grows
		g := groups[i]
		if m.SlotSum(g) == 0 { // a group without slots is not read
			u.forget(g)
		}
		u.pending = slices.DeleteFunc(u.pending, func(h router.Handover) bool {
			involved := h.From == g || h.To == g
			if involved {
				groups = append(groups, h.From, h.To)
			}
			return involved
		})
	}
	return groups
}
