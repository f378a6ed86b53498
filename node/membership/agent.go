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
	"github.com/chatnode/chatnode/internal/net/stall"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/raftgroup"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/shard/store"
)

// Parts are the components that the [Agent] controls. They are created after the agent, because they use the agent to
// look up addresses and to report events.
type Parts struct {
	Host      *raftgroup.Host
	Router    *router.Router
	Pool      *peer.Pool
	State     *store.State
	Logs      store.Log
	Admission *Admission
	Status    func() shard.NodeStatus  // returns the node's status, without its Raft groups
	Files     func(*shard.GroupStatus) // optional; adds attachment statistics to a group's status

	FrontendsFollowed func(trust uint64) bool // optional; reports whether all front-ends applied a trust version
}

// Agent reconciles this node with the placement map. It runs the replicas that the map assigns to the node, and removes
// all other local replicas. It also distributes each new map to the components that route requests.
type Agent struct {
	Deps
	Parts
	own     shard.Node // this node's desired entry in the placement map
	reserve *store.Reserve
	fatal   func(error)
	finder  *peerResolver
	holder  *holder
	failed  map[shard.GroupID]string  // last error logged for each group, to avoid repeats
	present atomic.Pointer[shard.Map] // the latest map, with the addresses at which nodes were found

	blockedFor stall.Meter
	blockedAt  time.Time // when corruption began to block compaction or applying log entries; zero if not blocked
	flushed    uint64    // trust version last flushed by [Agent.flushTrust]

	mapWatcher
	metaIdx atomic.Uint64 // latest log index applied by the local meta group replica

	adopting wake.Mutex // serializes adopt, which bootstrap also calls

	unreached sync.Map // node ID to the peer address for which [Agent.callBack] has rejected that node

	mu   sync.Mutex // guards the field told
	told func()     // called after each new map; must not block
}

// NewAgent returns the agent for a node that belongs to a cluster. The agent calls the function `fatal` with any error
// that must stop the node.
func NewAgent(d Deps, reserve *store.Reserve, fatal func(error)) (*Agent, error) {
	own, err := d.record()
	a := &Agent{
		Deps: d, own: own, reserve: reserve, fatal: fatal, failed: make(map[shard.GroupID]string), mapWatcher: newMapWatcher(d.Logger), holder: newHolder(&d),
	}
	if d.Wakeup != nil {
		a.wake = d.Wakeup
	}
	return a, err
}

// Connect sets the agent's [Parts]. Call it before any Raft group starts and before the peer port is served.
func (a *Agent) Connect(p Parts) {
	a.Parts = p
	a.connect(p.Router, p.Pool)
	a.finder = newFinder(a)
}

// OnMap sets a function to call after each new placement map. The function must not block.
func (a *Agent) OnMap(fn func()) {
	a.mu.Lock()
	a.told = fn
	a.mu.Unlock()
}

// Map returns the latest placement map, updated with the addresses at which nodes were found. It returns nil if no map
// is known yet.
func (a *Agent) Map() *shard.Map { return a.present.Load() }

// Address returns the peer address of a node, or "" if it is unknown.
func (a *Agent) Address(id shard.NodeID) string {
	if m := a.Map(); m != nil {
		return m.Peer(id)
	}
	return ""
}

// Placed reports whether the latest placement map assigns a replica of g to the node. It returns true if no map is
// known yet.
func (a *Agent) Placed(g shard.GroupID, id shard.NodeID) bool {
	m := a.Map()
	if m == nil {
		return true
	}
	row, ok := m.Group(g)
	return ok && row.Has(id)
}

// Epoch returns the epoch (version number) of the latest placement map, or 0 if no map is known yet.
func (a *Agent) Epoch() uint64 {
	if m := a.Router.Map(); m != nil {
		return m.Epoch
	}
	return 0
}

// Level returns the cluster's feature level, or 0 if no map is known yet.
func (a *Agent) Level() fsm.Level {
	if m := a.Map(); m != nil {
		return fsm.Level(m.Level)
	}
	return 0
}

var errRemoved = chat.E("follow the cluster", chat.Forbidden,
	"this node was removed from the cluster: to rejoin, use an empty data directory and a new node ID", nil)

// Run reconciles the node with the placement map until ctx is canceled.
func (a *Agent) Run(ctx context.Context) { lookAgain(ctx, a.wake, a.look) }

// look runs one reconciliation against the latest placement map. It reports whether the node now matches the map.
func (a *Agent) look(ctx context.Context) bool {
	seen := a.metaIdx.Load()
	current := a.Host.Applied(shard.Meta) >= seen
	if m := a.readOwn(); m != nil && a.adopt(m) != nil {
		return true // adopt has reported a fatal error
	}
	if m := a.fetch(ctx); m != nil {
		_ = a.adopt(m) // adopt reports its errors as fatal
	}
	m := a.Router.Map()
	if m == nil {
		return current // retry if the entry that woke the agent is not readable yet
	}
	if _, member := m.Node(a.own.ID); !member {
		a.fatal(errRemoved)
		return true
	}
	if !a.Admission.holdsIdentity(ctx, m) {
		return false
	}
	sound := a.repair(ctx, m)
	done := a.follow(m)
	a.announce(ctx, m)
	return sound && done && current
}

// readOwn reads the placement map from the local replica of the meta group. It returns nil if the map is unavailable.
func (a *Agent) readOwn() *shard.Map {
	v, err := a.Host.View(shard.Meta)
	if err != nil {
		return nil // this node has no replica of the meta group
	}
	defer v.Close() //nolint:errcheck // a view is read-only, so a failed Close loses no data
	m, ok, err := meta.Read(v)
	if err != nil && !a.State.LeaveToRepair(err) {
		a.fatal(fmt.Errorf("read the placement map (cluster metadata): %w", err))
	}
	if err != nil || !ok {
		return nil
	}
	return m
}

// adopt saves a newer placement map and distributes it to the components that route requests. On success, m or a newer
// map is on disk. A failure to save the map is fatal.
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
		if err := a.Dir.Raise(fsm.Level(m.Level)); err != nil { // raise the level before saving the map, because the Raft groups act on the map
			return err
		}
		return datadir.WriteMap(a.Dir.Disk(), a.Dir.Path(), m)
	})
	if err == nil {
		err = a.holder.follow(m)
	}
	if err != nil {
		err = fmt.Errorf("save the placement map (cluster metadata) to disk: %w", err)
		if !errors.Is(err, store.ErrClosed) {
			a.fatal(err)
		}
		return err
	}
	a.Router.SetMap(m)
	a.finder.follow(m)
	a.holder.wake.Notify()
	a.mu.Lock()
	told := a.told
	a.mu.Unlock()
	if told != nil {
		told()
	}
	return nil
}
