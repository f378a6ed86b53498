package fanout

import (
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
)

const (
	arrivalSweep = 1                      // the key in ledGroup.sweeps for the members of moved conversations
	arrivalDelay = 500 * time.Millisecond // gives the placement map time to spread, because reads of the group wait for it
	scanAtOnce   = 4096                   // conversations examined per lock acquisition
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
	g.gained = append(g.gained, *slots)
	m.schedule(g)
}

// sweepGained adds the members of the conversations in g.gained to the end of the group's sweep of arrivals, so that repeated slot moves
// starve nobody. Only [Moves.Run] may call it.
func (m *Moves) sweepGained(g *ledGroup) {
	m.mu.Lock()
	gained, places := g.gained, len(g.members.convs)
	g.gained = nil
	var users []uint32
	if earlier := g.sweeps[arrivalSweep]; earlier != nil {
		users = earlier.users
	}
	m.mu.Unlock()
	if len(gained) == 0 {
		return
	}
	queued := make(map[uint32]bool, len(users))
	for _, n := range users {
		queued[n] = true
	}
	for first := 0; first < places; first += scanAtOnce {
		m.mu.Lock()
		found := g.members.inSlots(gained, first, min(first+scanAtOnce, places))
		m.mu.Unlock()
		for _, n := range found {
			if !queued[n] {
				queued[n], users = true, append(users, n)
			}
		}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	g.sweeps[arrivalSweep] = &sweep{users: users, batch: largeBatch, nextAt: mono.Now() + int64(arrivalDelay)}
	m.scheduleAfter(arrivalDelay, g)
}
