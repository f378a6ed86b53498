package ids

import "github.com/chatnode/chatnode/chat"

// When a conversation is overloaded, its messages queue up and their client IDs become too old for the in-memory window of
// recent IDs to rule out a duplicate. Looking each ID up in the rows takes longer than appending the message, so the queue
// would keep growing. Such a conversation therefore gets two alternating Bloom filters, which cover many more entries than the
// window. All bits of an ID are in one cache line; see Putze, Sanders and Singler, "Cache-, Hash- and Space-Efficient Bloom
// Filters", 2007, section 3.
const (
	filterIDs     = 256 << 10            // IDs per filter; together, the two filters cover between filterIDs and 2*filterIDs IDs
	filterLines   = filterIDs * 16 / 512 // 16 bits for each client ID
	filterProbes  = 6
	filtersMax    = 4      // conversations per Raft group that may have filters, at 1 MiB each
	filterFromIDs = 1024   // a conversation gets filters once its in-memory window has this many IDs
	filterIdleMS  = 60_000 // idle time after which another conversation may take over the filters
)

type filterLine [8]uint64

type bloomFilter struct {
	lines  []filterLine
	count  int
	latest int64 // the latest timestamp in any of the filter's IDs
}

// idFilter is a pair of Bloom filters over the client IDs of a conversation's recent entries.
type idFilter struct {
	now, before bloomFilter
	floor       int64 // a UUIDv7 with a later timestamp is new unless one of the filters contains it
}

// newIDFilter returns an empty pair of Bloom filters for client IDs. The parameter `floor` must be at least the latest
// timestamp in the client IDs of existing entries.
func newIDFilter(floor int64) *idFilter {
	l := &idFilter{floor: floor}
	l.now.lines, l.before.lines = make([]filterLine, filterLines), make([]filterLine, filterLines)
	return l
}

func (l *idFilter) add(id *chat.ClientID) {
	if l.now.count == filterIDs {
		l.floor = max(l.floor, l.before.latest)
		l.now, l.before = l.before, l.now
		clear(l.now.lines)
		l.now.count, l.now.latest = 0, 0
	}
	if ms, ok := id.TimeMS(); ok {
		l.now.latest = max(l.now.latest, ms)
	}
	l.now.count++
	line, bits := filterBits(id)
	for range filterProbes {
		l.now.lines[line][bits>>6&7] |= 1 << (bits & 63)
		bits >>= 9
	}
}

// filterBits returns the position of a client ID in a Bloom filter: the index of a cache line, and hash bits that select the
// bits within that line. Each probe uses nine of the hash bits.
func filterBits(id *chat.ClientID) (line int, bits uint64) {
	h := idHash(id) * 0x9e3779b97f4a7c15
	return int(h >> 32 % filterLines), (h ^ h>>29) * 0xbf58476d1ce4e5b9 >> 8
}

// isNew reports whether the Bloom filters prove that a client ID has not been used.
func (l *idFilter) isNew(id *chat.ClientID) bool {
	ms, ok := id.TimeMS()
	if !ok || ms <= l.floor {
		return false
	}
	line, bits := filterBits(id)
	return !l.now.lines[line].has(bits) && !l.before.lines[line].has(bits)
}

func (l *filterLine) has(bits uint64) bool {
	for range filterProbes {
		if l[bits>>6&7]>>(bits&63)&1 == 0 {
			return false
		}
		bits >>= 9
	}
	return true
}
