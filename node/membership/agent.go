package membership

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/raftgroup"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/shard/store"
)

// Parts are what the agent works with. They are made after it, since they ask it for
// addresses and tell it what they hear.
type Parts struct {
	Host   *raftgroup.Host
	Router *router.Router
	Pool   *peer.Pool
	State  *store.State
	Status func() shard.NodeStatus  // of the node, without its groups
	Files  func(*shard.GroupStatus) // adds what there is to say of its files; may be nil

	FrontendsFollowed func(trust uint64) bool // all that are listed have followed a version of the trust; may be nil
}

// Agent makes this node follow the placement map: it runs the groups that the
// map puts here, removes those that the map took away, and gives every newer map
// to those who route by it.
type Agent struct {
	Deps
	Parts
	own     shard.Node // as the map shall know it
	reserve *store.Reserve
	fatal   func(error)
	finder  *peerResolver
	holder  *holder
	failed  map[shard.GroupID]string  // what was logged last of groups that cannot follow
	present atomic.Pointer[shard.Map] // the newest map, with the members where they were found

	blockedAt time.Time // when damage began to hold up merging or applying; zero while none does
	flushed   uint64    // see [Agent.flushTrust]

	mapWatcher
	metaIdx atomic.Uint64 // index of the newest entry of the meta group seen here

	adopting sync.Mutex // one at a time: the founder adopts besides the agent

	mu   sync.Mutex // guards told
	told func()     // after a newer map; must not block
}

// NewAgent makes the agent of a node whose cluster is known. fatal is told what the node
// cannot go on after.
func NewAgent(d Deps, reserve *store.Reserve, fatal func(error)) (*Agent, error) {
	own, err := d.record()
	return &Agent{
		Deps: d, own: own, reserve: reserve, fatal: fatal, failed: make(map[shard.GroupID]string), mapWatcher: newHearing(d.Logger), holder: newHolder(&d),
	}, err
}

// Connect gives the agent its parts, before any group runs and any other node calls.
func (a *Agent) Connect(p Parts) {
	a.Parts = p
	a.connect(p.Router, p.Pool)
	a.finder = newFinder(a)
}

// OnMap sets what is called after a newer map.
func (a *Agent) OnMap(fn func()) {
	a.mu.Lock()
	a.told = fn
	a.mu.Unlock()
}

// Map gives the newest map, with the members where they are, nil while none is known.
func (a *Agent) Map() *shard.Map { return a.present.Load() }

// Address is where a node's peer port is, "" when that is not known.
func (a *Agent) Address(id shard.NodeID) string {
	if m := a.Map(); m != nil {
		return m.Peer(id)
	}
	return ""
}

// Placed reports whether the newest map gives a node a replica of g. Without a map any node may have one.
func (a *Agent) Placed(g shard.GroupID, id shard.NodeID) bool {
	m := a.Map()
	if m == nil {
		return true
	}
	row, ok := m.Group(g)
	return ok && row.Has(id)
}

// Epoch is that of the newest map, 0 while none is known.
func (a *Agent) Epoch() uint64 {
	if m := a.Router.Map(); m != nil {
		return m.Epoch
	}
	return 0
}

var errRemoved = chat.E("follow the cluster", chat.Forbidden,
	"this node was removed from the cluster: to rejoin, use an empty data directory and a new node ID", nil)

// Run follows the map until ctx ends.
func (a *Agent) Run(ctx context.Context) { lookAgain(ctx, a.wake, a.look) }

// look takes the newest map there is and acts on it. It reports whether all is
// as the map wants.
func (a *Agent) look(ctx context.Context) bool {
	seen := a.metaIdx.Load()
	current := a.Host.Applied(shard.Meta) >= seen
	if m := a.readOwn(); m != nil && a.adopt(m) != nil {
		return true // the node ends
	}
	if m := a.fetch(ctx); m != nil {
		_ = a.adopt(m) // what it cannot do is fatal
	}
	m := a.Router.Map()
	if m == nil {
		return current // told when there is one, which may be just before it can be read
	}
	if _, member := m.Node(a.own.ID); !member {
		a.fatal(errRemoved)
		return true
	}
	sound := a.repair(ctx, m)
	done := a.follow(m)
	a.announce(ctx, m)
	return sound && done && current
}

// readOwn reads the map from the own replica of the meta group.
func (a *Agent) readOwn() *shard.Map {
	v, err := a.Host.View(shard.Meta)
	if err != nil {
		return nil // no replica here
	}
	defer v.Close() //nolint:errcheck // a view holds nothing that could be lost
	m, ok, err := meta.Read(v)
	if err != nil && !a.State.LeaveToRepair(err) {
		a.fatal(fmt.Errorf("read the placement map: %w", err))
	}
	if err != nil || !ok {
		return nil
	}
	return m
}

// adopt keeps a newer map and gives it to those who route by it. When it returns,
// this map or a newer one is on disk; that it cannot be is fatal.
func (a *Agent) adopt(m *shard.Map) error {
	a.adopting.Lock()
	defer a.adopting.Unlock()
	if old := a.Router.Map(); old != nil && old.Epoch >= m.Epoch {
		return nil
	}
	if level := fsm.Level(m.Level); level > fsm.LevelMax {
		err := store.TooNew(level)
		a.fatal(err)
		return err
	}
	err := a.reserve.Await(nil, "placement map", func() error {
		if err := a.Dir.Raise(fsm.Level(m.Level)); err != nil { // first: the groups follow the map
			return err
		}
		return datadir.WriteMap(a.Dir.Path(), m)
	})
	if err == nil {
		err = a.holder.follow(m)
	}
	if err != nil {
		err = fmt.Errorf("save the placement map: %w", err)
		if !errors.Is(err, store.ErrClosed) {
			a.fatal(err)
		}
		return err
	}
	a.Router.SetMap(m)
	a.finder.follow(m)
	wake(a.holder.wake)
	a.mu.Lock()
	told := a.told
	a.mu.Unlock()
	if told != nil {
		told()
	}
	return nil
}
