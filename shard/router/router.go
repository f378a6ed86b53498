package router

import (
	"context"
	"errors"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/late"
	"github.com/chatnode/chatnode/internal/net/rtt"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/shard"
)

// Router routes the requests of one node. Its methods may be called from any
// goroutine.
type Router struct {
	cfg  Config
	deps Deps

	m      atomic.Pointer[shard.Map] // nil until a map is known
	groups [shard.GroupsMax + 1]group
	active groupSet                   // the groups that may have proposals or parked slots; a group's mutex guards changes of its bit
	routes [shard.Slots]atomic.Uint32 // the group that has a slot's proposals; the scheduler makes it follow the map
	mapMu  sync.Mutex                 // one new map at a time
	doubt  mapRefresh

	handovers atomic.Pointer[handoverLog] // extended before the map that it describes is published

	flying *Room // for proposals in flight and waiting
	bytes  *Room // for their commands
	reads  *Room
	pool   sync.Pool // of *proposal

	origin   uint64        // identifies this router in an [fsm.Attempt]
	requests atomic.Uint64 // numbers the requests that it wraps in one

	wake    wake.Signal // signals that the scheduler has work
	stop    chan struct{}
	stopped chan struct{}
	closing atomic.Bool
	cutOff  atomic.Pointer[chat.Error] // see [Router.CutOff]

	watchMu  sync.Mutex // guards watchers
	watchers map[*watcher]struct{}

	life context.Context // of what runs in the background
	end  context.CancelFunc

	workMu sync.Mutex // held while closing is set, and while work is added
	work   sync.WaitGroup
}

type watcher struct {
	leader func(shard.GroupID, shard.NodeID)
	slots  func()
}

// New makes a router and starts its scheduler. Until [Router.SetMap] it knows the
// meta group only.
func New(cfg Config, deps Deps) (*Router, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	r := &Router{
		cfg: cfg, deps: deps, origin: rand.Uint64(),
		flying: NewRoom(int64(cfg.ProposalsMax)), bytes: NewRoom(cfg.BytesMax), reads: NewRoom(int64(cfg.ReadsMax)),
		wake: wake.New(), stop: make(chan struct{}), stopped: make(chan struct{}),
		watchers: make(map[*watcher]struct{}),
	}
	r.handovers.Store(new(handoverLog))
	r.life, r.end = context.WithCancel(context.Background())
	for i := range r.groups {
		r.groups[i].r, r.groups[i].id = r, shard.GroupID(i)
		r.groups[i].round = 1 // no attempt of this one has failed
	}
	r.pool.New = func() any { return newProposal() }
	go r.run()
	return r, nil
}

// Close fails what waits with shutting_down or unavailable and stops the scheduler.
func (r *Router) Close() {
	r.workMu.Lock()
	closing := r.closing.Swap(true)
	r.workMu.Unlock()
	if closing {
		<-r.stopped
		return
	}
	close(r.stop)
	<-r.stopped
	r.end()
	r.work.Wait()
}

// SetMap gives a newer map; an older one is ignored.
func (r *Router) SetMap(m *shard.Map) {
	r.mapMu.Lock()
	defer r.mapMu.Unlock()
	old := r.m.Load()
	if old != nil && old.Epoch >= m.Epoch {
		return
	}
	if old == nil {
		for s := range r.routes {
			r.routes[s].Store(uint32(m.GroupOf(shard.Slot(s))))
		}
	} else if !m.SameSlots(old) {
		r.handovers.Store(r.handovers.Load().with(old, m))
	}
	r.m.Store(m)
	r.nudge()
	if !m.SameSlots(old) {
		r.notify(func(w *watcher) { w.slots() })
	}
}

// CutOff makes all requests that need a leader fail at once, for a process that reaches no quorum; nil ends that.
func (r *Router) CutOff(err *chat.Error) { r.cutOff.Store(err) }

// Unreachable gives that error, nil while requests are routed.
func (r *Router) Unreachable() error {
	if err := r.cutOff.Load(); err != nil {
		return err
	}
	return nil
}

// Map is the newest map, nil while none is known.
func (r *Router) Map() *shard.Map { return r.m.Load() }

// RoundTrip returns the round-trip time to the other nodes.
func (r *Router) RoundTrip() *rtt.Estimate { return r.deps.RoundTrip }

// Level is the level of commands that may go to logs now.
func (r *Router) Level() fsm.Level {
	if m := r.m.Load(); m != nil {
		return fsm.Level(m.Level)
	}
	return fsm.Level1
}

// GroupOf is the group of a key.
func (r *Router) GroupOf(key string) (shard.GroupID, error) {
	m := r.m.Load()
	if m == nil {
		return 0, errNoMap()
	}
	return m.GroupOfKey(key), nil
}

// target is where a proposal goes: to a group, and with a key wherever its slot moves from there.
type target struct {
	group shard.GroupID
	slot  shard.Slot
	keyed bool
}

func (r *Router) toSlot(slot shard.Slot) target {
	return target{shard.GroupID(r.routes[slot].Load()), slot, true}
}

func (r *Router) targetOf(key string, cmd []byte) (target, error) {
	if r.m.Load() == nil {
		return target{}, errNoMap()
	}
	to := r.toSlot(shard.SlotOf(key))
	to.keyed = !gathers(cmd) // it must not wait for the slot of its first item
	return to, nil
}

// Propose brings an encoded conversation command to the leader of key's group
// and sends the same bytes again over leader changes until the deadline. It
// does not block. done is called exactly once, maybe before Propose returns,
// and must not be held up. cmd belongs to the router from then on.
func (r *Router) Propose(key string, cmd []byte, deadline time.Time, done func(fsm.Result, error)) {
	r.propose(late.Key{}, key, cmd, deadline, done)
}

func (r *Router) propose(request late.Key, key string, cmd []byte, deadline time.Time, done func(fsm.Result, error)) {
	to, err := r.targetOf(key, cmd)
	if err != nil {
		done(fsm.Result{}, err)
		return
	}
	if (key == "." || key == "..") && r.background(func() { r.proposeDots(request, to, key, cmd, deadline, done) }) {
		return
	}
	r.submit(r.newOrder(to, cmd, deadline, done), request)
}

// ProposeWait is Propose for a caller that can wait. The deadline is the
// context's.
func (r *Router) ProposeWait(ctx context.Context, key string, cmd []byte) (fsm.Result, error) {
	to, err := r.targetOf(key, cmd)
	if err != nil {
		return fsm.Result{}, err
	}
	return r.await(ctx, to, cmd)
}

// ProposeMeta brings a command to the meta group.
func (r *Router) ProposeMeta(ctx context.Context, cmd fsm.Command) (fsm.Result, error) {
	return r.wait(ctx, shard.Meta, fsm.Encode(nil, cmd))
}

// ProposeTo brings a command that is about a whole group to its leader.
func (r *Router) ProposeTo(ctx context.Context, g shard.GroupID, cmd fsm.Command) (fsm.Result, error) {
	return r.wait(ctx, g, fsm.Encode(nil, cmd))
}

// RaiseLevel raises the level of a group: of the meta group for the whole cluster, and
// then of each other one to the level that the cluster has.
func (r *Router) RaiseLevel(ctx context.Context, g shard.GroupID, to fsm.Level) (fsm.Result, error) {
	return r.wait(ctx, g, fsm.Encode(nil, fsm.RaiseLevel{To: to}))
}

func (r *Router) wait(ctx context.Context, g shard.GroupID, cmd []byte) (fsm.Result, error) {
	return r.await(ctx, target{group: g}, cmd)
}

func (r *Router) await(ctx context.Context, to target, cmd []byte) (fsm.Result, error) {
	type answer struct {
		res fsm.Result
		err error
	}
	ch := make(chan answer, 1)
	deadline, _ := ctx.Deadline()
	r.submit(r.newOrder(to, cmd, deadline, func(res fsm.Result, err error) { ch <- answer{res, err} }), KeyOf(ctx))
	select {
	case a := <-ch:
		return a.res, a.err
	case <-ctx.Done():
	}
	if errors.Is(ctx.Err(), context.DeadlineExceeded) { // so is the proposal's, which knows more (R1)
		a := <-ch
		return a.res, a.err
	}
	return fsm.Result{}, errUnavailable(true)
}

// LeaderOf gives the node that leads conv's group, as far as this node knows.
func (r *Router) LeaderOf(conv chat.ConvID) (node shard.NodeID, ok bool) {
	g, err := r.GroupOf(string(conv))
	if err != nil {
		return "", false
	}
	return r.GroupLeader(g)
}

// GroupLeader gives the node that leads g, as far as this node knows.
func (r *Router) GroupLeader(g shard.GroupID) (node shard.NodeID, ok bool) {
	if int(g) >= len(r.groups) {
		return "", false
	}
	return r.groups[g].known()
}

// FindLeader is like [Router.GroupLeader], but first connects to the group's replicas, without which a node of a large cluster may know no
// leader, or a former one.
func (r *Router) FindLeader(ctx context.Context, g shard.GroupID) (node shard.NodeID, ok bool) {
	if m := r.m.Load(); m != nil && r.deps.Greet != nil {
		if row, ok := m.Group(g); ok {
			r.deps.Greet(ctx, row.Replicas)
		}
	}
	return r.GroupLeader(g)
}

// LeaderChanged tells the router what a group's replica, here or elsewhere, has
// learnt: node leads g ("" for nobody).
func (r *Router) LeaderChanged(g shard.GroupID, node shard.NodeID) {
	if int(g) < len(r.groups) && r.groups[g].learn(node) {
		r.nudge()
		r.notify(r.groups[g].announce)
	}
}

// Watch calls changed, which must not block, after any leader changed, or the group of a slot.
func (r *Router) Watch(changed func()) (stop func()) {
	return r.watch(&watcher{func(shard.GroupID, shard.NodeID) { changed() }, changed})
}

// WatchGroups is like [Router.Watch], but distinguishes the two kinds of change, and names the Raft group and its new leader,
// which is "" if there is none. It first names the leaders that are already known.
func (r *Router) WatchGroups(leader func(shard.GroupID, shard.NodeID), slots func()) (stop func()) {
	stop = r.watch(&watcher{leader, slots})
	r.watchMu.Lock()
	defer r.watchMu.Unlock()
	for i := range r.groups {
		if node := r.groups[i].announced(); node != "" {
			leader(shard.GroupID(i), node)
		}
	}
	return stop
}

func (r *Router) watch(w *watcher) (stop func()) {
	r.watchMu.Lock()
	r.watchers[w] = struct{}{}
	r.watchMu.Unlock()
	return func() {
		r.watchMu.Lock()
		delete(r.watchers, w)
		r.watchMu.Unlock()
	}
}

func (r *Router) notify(call func(*watcher)) {
	r.watchMu.Lock()
	defer r.watchMu.Unlock()
	for w := range r.watchers {
		call(w)
	}
}

// Led appends the groups that this node leads to dst.
func (r *Router) Led(dst []shard.GroupID) []shard.GroupID {
	for _, g := range r.deps.Local.Groups() {
		if int(g) < r.groupCount() && r.deps.Local.IsLeader(g) {
			dst = append(dst, g)
		}
	}
	return dst
}

// InFlight is the number of proposals in flight and waiting, and their bytes.
func (r *Router) InFlight() (proposals, bytes int64) { return r.flying.Taken(), r.bytes.Taken() }

func (r *Router) nudge() { r.wake.Notify() }
