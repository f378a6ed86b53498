package fanout

import (
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
)

const (
	arrivalSweep = 1                      // the key in ledGroup.sweeps for the members of moved conversations
	arrivalDelay = 500 * time.Millisecond // gives the placement map time to spread, because reads of the group wait for it
)

// Imported records a membership that a slot move is copying to a Raft group, or its end. The conversation's changes are therefore
// signaled as soon as the group serves it, without loading the memberships of any user again.
func (m *Moves) Imported(id shard.GroupID, index uint64, user, conv []byte, member bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	g, u := m.groups[id], m.users[chat.UserID(user)]
	if g == nil {
		return
	}
	g.index = index
	if u != nil {
		g.setMember(u, conv, member)
	}
}

// Gained notifies the members of the conversations in slots that a Raft group has started to serve at the given log index. The source group
// may have lost its last notifications to them.
func (m *Moves) Gained(id shard.GroupID, index uint64, slots *shard.SlotSet) {
	m.mu.Lock()
	defer m.mu.Unlock()
	g := m.groups[id]
	if g == nil {
		return
	}
	g.index = index
	users := g.members.inSlots(slots)
	if earlier := g.sweeps[arrivalSweep]; earlier != nil {
		users = append(users, earlier.users...)
	}
	slices.Sort(users)
	g.sweeps[arrivalSweep] = &sweep{users: slices.Compact(users), batch: largeBatch, nextAt: mono.Now() + int64(arrivalDelay)}
	m.scheduleAfter(arrivalDelay, g)
}
