package fanout

import (
	"hash/maphash"
	"math"
	"slices"

	"github.com/chatnode/chatnode/internal/tuning/memlimit"
	"github.com/chatnode/chatnode/shard"
)

// membershipBytes bounds the memory of a membership, which is highest if it is the only one of both its user and its conversation.
const membershipBytes = 200

// membershipsMax returns how many memberships are tracked per Raft group: as many as fit into a sixteenth of the given memory, but at
// least four million. Beyond the limit, users are treated as members of all conversations (anyConv).
func membershipsMax(memory int64) int {
	return int(min(max(memory/16/membershipBytes, 4_000_000), math.MaxInt32))
}

// anyConv is a special conversation number. A user recorded with it is treated as a member of every conversation.
const anyConv = 0

// memberships records which subscribed users are members of which conversations in a Raft group. Users and conversations are
// represented by small integers, because there may be millions of pairs.
type memberships struct {
	seed   maphash.Seed
	places map[uint64]uint32 // conversation indexes, by the hash of the conversation ID
	convs  []convUsers       // by conversation index
	free   []uint32          // unused conversation indexes
	of     map[uint32][]membership
	pairs  int
	most   int
}

// membership locates a user in convs[place].users, so that leaving does not search a large conversation.
type membership struct{ place, at uint32 }

type convUsers struct {
	hash  uint64
	users []uint32
}

func newMemberships() memberships {
	return memberships{
		seed: maphash.MakeSeed(), places: make(map[uint64]uint32), convs: make([]convUsers, anyConv+1), of: make(map[uint32][]membership),
		most: membershipsMax(memlimit.Bytes()),
	}
}

// hash identifies a conversation. Its remainder modulo [shard.Slots] is the conversation's slot.
func (m *memberships) hash(conv []byte) uint64 {
	return maphash.Bytes(m.seed, conv)&^(shard.Slots-1) | uint64(shard.SlotOfBytes(conv))
}

// inSlots returns the members of the conversations in the given slots, with duplicates. It examines only m.convs[first:end].
func (m *memberships) inSlots(sets []shard.SlotSet, first, end int) (users []uint32) {
	for place := first; place < end; place++ {
		c := &m.convs[place]
		for i := range sets {
			if place == anyConv || sets[i].Has(shard.Slot(c.hash%shard.Slots)) {
				users = append(users, c.users...)
				break
			}
		}
	}
	return users
}

// add records that a user is a member of a conversation.
func (m *memberships) add(user uint32, hash uint64) {
	place, ok := m.places[hash]
	if m.pairs >= m.most {
		place, ok = anyConv, true
	}
	if !ok {
		if n := len(m.free); n > 0 {
			place, m.free = m.free[n-1], m.free[:n-1]
		} else {
			place = uint32(len(m.convs))
			m.convs = append(m.convs, convUsers{})
		}
		m.places[hash], m.convs[place].hash = place, hash
	}
	if m.find(user, place) >= 0 {
		return
	}
	m.of[user] = append(m.of[user], membership{place, uint32(len(m.convs[place].users))})
	m.convs[place].users = append(m.convs[place].users, user)
	m.pairs++
}

// remove records that a user is no longer a member of a conversation.
func (m *memberships) remove(user uint32, hash uint64) {
	place, ok := m.places[hash]
	i := m.find(user, place)
	if !ok || i < 0 {
		return
	}
	m.leave(m.of[user][i])
	m.of[user] = slices.Delete(m.of[user], i, i+1)
}

// find returns the index of a conversation in m.of[user], or -1.
func (m *memberships) find(user, place uint32) int {
	return slices.IndexFunc(m.of[user], func(in membership) bool { return in.place == place })
}

// forget removes a user from all conversations.
func (m *memberships) forget(user uint32) {
	for _, in := range m.of[user] {
		m.leave(in)
	}
	delete(m.of, user)
}

func (m *memberships) leave(in membership) {
	place, c := in.place, &m.convs[in.place]
	last := len(c.users) - 1
	if int(in.at) < last {
		other := c.users[last]
		c.users[in.at], m.of[other][m.find(other, place)].at = other, in.at
	}
	c.users = c.users[:last]
	m.pairs--
	if last == 0 && place != anyConv {
		delete(m.places, c.hash)
		*c = convUsers{}
		m.free = append(m.free, place)
	}
}
