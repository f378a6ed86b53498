package changestream

import (
	"sync"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/changes"
	"github.com/chatnode/chatnode/shard"
)

// Ends serves reads of the change index on a node, with a cache of where each slot ends in the Raft groups that the node leads. The zero
// value is ready for use.
type Ends struct {
	groups sync.Map // shard.GroupID → *GroupEnds
}

// GroupEnds is the cache for one term in which the node leads a Raft group. It implements [changes.Sink].
type GroupEnds struct {
	notify func(index uint64)

	mu    sync.Mutex                   // guards the fields below
	ends  *[shard.Slots]changes.Offset // 0 = unknown; nil until the first read
	since uint64                       // the cache has missed changes up to this Raft log index, so older views must not fill it
}

// Lead starts a new cache for a Raft group whose log the node has applied up to the given index. The cache calls notify with the index of
// each later Raft log entry that changes the change index.
func (e *Ends) Lead(g shard.GroupID, applied uint64, notify func(index uint64)) *GroupEnds {
	ends := &GroupEnds{notify: notify, since: applied}
	e.groups.Store(g, ends)
	return ends
}

// ChangesAppended implements [changes.Sink].
func (g *GroupEnds) ChangesAppended(index uint64, ends []changes.Position) {
	g.mu.Lock()
	if g.ends == nil {
		g.since = index
	} else {
		for _, end := range ends {
			g.ends[end.Slot] = end.Offset
		}
	}
	g.mu.Unlock()
	g.notify(index)
}

// ChangesReset implements [changes.Sink].
func (g *GroupEnds) ChangesReset(index uint64) {
	g.mu.Lock()
	g.ends, g.since = nil, index
	g.mu.Unlock()
	g.notify(index)
}

// Answer executes a request for which [changes.IsRead] is true.
func (e *Ends) Answer(dst []byte, r fsm.Reader, g shard.GroupID, req []byte) ([]byte, error) {
	cache := viewEnds{group: new(GroupEnds)}
	if v, ok := r.(interface{ Index() uint64 }); ok {
		if group, ok := e.groups.Load(g); ok {
			cache.group, _ = group.(*GroupEnds)
			cache.index = v.Index()
		}
	}
	return changes.Answer(dst, r, uint32(g), cache, req)
}

// viewEnds is the [changes.EndCache] for a view of the Raft log up to index.
type viewEnds struct {
	group *GroupEnds
	index uint64
}

// End implements [changes.EndCache].
func (v viewEnds) End(s shard.Slot) changes.Offset {
	g := v.group
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.ends == nil {
		g.ends = new([shard.Slots]changes.Offset)
	}
	return g.ends[s]
}

// Remember implements [changes.EndCache].
func (v viewEnds) Remember(s shard.Slot, end changes.Offset) {
	g := v.group
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.ends != nil && g.ends[s] == 0 && v.index >= g.since {
		g.ends[s] = end
	}
}
