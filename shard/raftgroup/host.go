package raftgroup

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
	"golang.org/x/sync/semaphore"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/raftgroup/transport"
	"github.com/chatnode/chatnode/shard/store"
)

// Server is a member of a group.
type Server struct {
	ID    shard.NodeID
	Voter bool
}

// Host runs the node's replicas of Raft groups.
type Host struct {
	cfg   Config
	deps  Deps
	id    raft.ServerID
	log   *slog.Logger
	hub   *transport.Hub
	fatal onceFatal

	receiving, resuming *semaphore.Weighted // see [receiveCores]

	ctx    context.Context //nolint:containedctx // the life of the host
	cancel context.CancelFunc
	wg     sync.WaitGroup

	groups   [shard.GroupsMax + 1]atomic.Pointer[group]
	diverged [shard.GroupsMax + 1]atomic.Pointer[string] // the reason, for each replica that must not run
	started  atomic.Pointer[[]*group]                    // the elements of groups that are not nil; replaced under mu
	retired  atomic.Bool                                 // see Retire
	unfit    atomic.Bool                                 // see SetUnfit

	archives atomic.Pointer[[]Archive] // see KeepLogsFor

	mu     wake.Mutex // one start or stop of a group at a time; guards closed
	closed bool

	watch    sync.Mutex // guards what follows; the groups' goroutines take it
	sink     func(shard.GroupID) fsm.Sink
	watchers map[int]func(Change)
	nextID   int
}

// onceFatal passes on the first fatal error.
type onceFatal struct {
	once sync.Once
	fn   func(error)
	err  atomic.Pointer[error]
}

func (f *onceFatal) fail(err error) {
	if errors.Is(err, store.ErrClosed) {
		return // the node is stopping
	}
	f.once.Do(func() {
		f.err.Store(&err)
		if f.fn != nil {
			go f.fn(err) // called under locks and on Raft's goroutines
		}
	})
}

// Open makes a host. Its groups are started one by one.
func Open(cfg Config, deps Deps) (*Host, error) {
	if err := cfg.Validate(); err != nil {
		return nil, fmt.Errorf("raft host: %w", err)
	}
	if deps.Logs == nil || deps.State == nil || deps.Machine == nil {
		return nil, errors.New("raft host: the log store, state store and state machine are required")
	}
	if deps.Logger == nil {
		deps.Logger = slog.New(slog.DiscardHandler)
	}
	h := &Host{
		cfg: cfg, deps: deps, id: raft.ServerID(deps.NodeID), log: deps.Logger,
		fatal:    onceFatal{fn: deps.Fatal},
		watchers: make(map[int]func(Change)),

		receiving: receiveCores(), resuming: receiveCores(),
	}
	h.ctx, h.cancel = context.WithCancel(context.Background())
	var err error
	h.hub, err = transport.NewHub(transport.Config{
		Cluster: deps.Cluster, NodeID: deps.NodeID, Listener: deps.Listener, Dial: deps.Dial,
		Address: deps.Addresses, VerifyPeer: deps.VerifyPeer, Gate: deps.Gate, OnDead: h.peerDead,
		BeatEvery: cfg.Heartbeat * 2 / 5, StallTimeout: max(2*time.Second, 4*cfg.Heartbeat),
		InstallBytesPerSec: cfg.InstallBytesPerSec, Logger: deps.Logger,
	})
	if err != nil {
		h.cancel()
		return nil, err
	}
	h.wg.Go(h.upkeep)
	h.wg.Go(h.watchLeaders)
	return h, nil
}

// Close stops every group at once and waits for all goroutines.
func (h *Host) Close() error {
	h.mu.Lock()
	if h.closed {
		h.mu.Unlock()
		return nil
	}
	h.closed = true
	h.mu.Unlock()
	h.cancel()
	h.deps.Reserve.Close() // Raft does not end while a write waits for space
	var wg sync.WaitGroup
	for i := range h.groups {
		if g := h.groups[i].Swap(nil); g != nil {
			wg.Go(g.stop)
		}
	}
	h.started.Store(nil)
	wg.Wait()
	err := h.hub.Close()
	h.wg.Wait()
	return err
}

// group gives the running replica of g, or nil.
func (h *Host) group(g shard.GroupID) *group {
	if g > shard.GroupsMax || h.diverged[g].Load() != nil {
		return nil
	}
	return h.groups[g].Load()
}

// running iterates over the running replicas.
func (h *Host) running(yield func(*group) bool) {
	if all := h.started.Load(); all != nil {
		slices.Values(*all)(yield)
	}
}

// setLocked replaces the running replica of g, and returns the previous one. Either may be nil.
func (h *Host) setLocked(g shard.GroupID, gr *group) *group {
	old := h.groups[g].Swap(gr)
	var all []*group
	for i := range h.groups {
		if g := h.groups[i].Load(); g != nil {
			all = append(all, g)
		}
	}
	h.started.Store(&all)
	return old
}

// Groups lists the running groups.
func (h *Host) Groups() (out []shard.GroupID) {
	for g := range h.running {
		out = append(out, g.id)
	}
	return out
}

// Bootstrap writes the first configuration of a new group. Exactly one node does
// it, before Start. For a group that has begun here it does nothing, so it may be
// called at every start: what a crash has ended is completed.
func (h *Host) Bootstrap(g shard.GroupID, servers []Server) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.closed {
		return errStopping
	}
	if g > shard.GroupsMax {
		return fmt.Errorf("the Raft group ID %d exceeds the limit of %d", g, shard.GroupsMax)
	}
	if gr := h.groups[g].Load(); gr != nil {
		if gr.logs.log.LastIndex() == 0 && gr.machine.applied.Load() == 0 {
			return fmt.Errorf("cannot bootstrap group %d: its replica is already running and waiting to be added to the existing Raft group", g)
		}
		return nil
	}
	return bootstrapGroup(h, g, servers)
}

// Start runs the local replica of g. A replica of a group that another node
// bootstrapped starts empty and waits to be added. A diverged replica stays stopped.
func (h *Host) Start(g shard.GroupID) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.closed {
		return errStopping
	}
	if g > shard.GroupsMax {
		return fmt.Errorf("the Raft group ID %d exceeds the limit of %d", g, shard.GroupsMax)
	}
	if h.groups[g].Load() != nil || h.hasDiverged(g) {
		return nil
	}
	gr, err := openGroup(h, g)
	if err != nil {
		return fmt.Errorf("start group %d: %w", g, err)
	}
	h.setLocked(g, gr)
	return nil
}

// Stop ends the local replica of g; its data stays.
func (h *Host) Stop(g shard.GroupID) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if g > shard.GroupsMax {
		return
	}
	if gr := h.setLocked(g, nil); gr != nil {
		gr.stop()
	}
}

// Remove stops the local replica of g and wipes its log and state. The replica
// was removed from the group's configuration before. The data of a diverged
// replica stays, because it may be the only copy of acknowledged writes.
func (h *Host) Remove(g shard.GroupID) error {
	h.Stop(g)
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.closed { // the replica may still be stopping
		return errStopping
	}
	if h.groups[g].Load() != nil {
		return fmt.Errorf("the local replica of group %d was restarted while it was being removed", g)
	}
	if h.hasDiverged(g) {
		return nil
	}
	return wipeGroup(h, g)
}

// Holds reports whether something of a replica of g is on this node, whether it runs or
// not.
func (h *Host) Holds(g shard.GroupID) (bool, error) {
	if h.group(g) != nil {
		return true, nil
	}
	if h.deps.Watermarks != nil {
		if _, ok := h.deps.Watermarks.Watermark(g); ok {
			return true, nil
		}
	}
	if slices.Contains(h.deps.Logs.Groups(), g) {
		return true, nil
	}
	state, err := h.deps.State.Group(g)
	if err != nil {
		return false, err
	}
	applied, _ := state.Applied()
	return applied > 0, nil
}

// Propose queues an encoded command, checked before, with the group's proposer.
// done runs exactly once: at once when it is refused, else on the group's
// goroutine, which it must not block. cmd is not kept after done.
func (h *Host) Propose(g shard.GroupID, cmd []byte, done func(fsm.Result, error)) {
	gr := h.group(g)
	if gr == nil {
		done(fsm.Result{}, errNoGroup)
		return
	}
	gr.proposer.propose(cmd, done)
}

// View takes a consistent snapshot of the local state of g. Close it soon. A replica that
// has got nothing yet has no state: it would show that nothing exists.
func (h *Host) View(g shard.GroupID) (*store.View, error) {
	gr := h.group(g)
	if gr == nil {
		return nil, errNoGroup
	}
	if gr.machine.applied.Load() == 0 {
		return nil, errEmpty
	}
	lead := gr.lead.Load() // before the view, which then has all commands up to the barrier

	if lead != nil && lead.halted && g != shard.Meta { // the node's own repair reads the meta group
		return nil, errHaltedLeader
	}
	v, err := gr.machine.state.View()
	if err == nil && lead != nil && !lead.halted {
		v.Extend(lead.barrier)
	}
	return v, err
}

// LacksUser calls [store.GroupState.LacksUser] on the local replica of g, if there is one.
func (h *Host) LacksUser(g shard.GroupID, u fsm.UserKey, index uint64) (holding *fsm.SlotOwnership, lacks bool) {
	gr := h.group(g)
	if gr == nil {
		return nil, false
	}
	if lead := gr.lead.Load(); lead != nil && lead.halted {
		return nil, false
	}
	return gr.machine.state.LacksUser(u, index)
}

// Applied is the last entry that the local state of g contains.
func (h *Host) Applied(g shard.GroupID) uint64 {
	gr := h.group(g)
	if gr == nil {
		return 0
	}
	return gr.machine.applied.Load()
}

// WaitApplied returns when the local state of g contains the entry.
func (h *Host) WaitApplied(ctx context.Context, g shard.GroupID, index uint64) error {
	gr := h.group(g)
	if gr == nil {
		return errNoGroup
	}
	answer := make(chan error, 1)
	gr.machine.whenApplied(index, func(err error) { answer <- err })
	for {
		select {
		case err := <-answer:
			return err
		case <-ctx.Done():
			return chat.E("wait for entry", chat.Timeout, "", context.Cause(ctx))
		case <-time.After(emptyEntriesPoll): // the machine never sees the empty entries of elections, which may be the last for long
			if r := gr.raft.Load(); r != nil && gr.logs.skipNoops(gr.machine.applied.Load(), r.AppliedIndex()) >= index {
				return nil
			}
		}
	}
}

const emptyEntriesPoll = 200 * time.Millisecond

// SetSink sets where the events of each group go while this node leads it.
func (h *Host) SetSink(sink func(shard.GroupID) fsm.Sink) {
	h.watch.Lock()
	h.sink = sink
	h.watch.Unlock()
	for g := range h.running {
		g.reattach()
	}
}

func (h *Host) sinkOf(g shard.GroupID) fsm.Sink {
	h.watch.Lock()
	fn := h.sink
	h.watch.Unlock()
	if fn == nil {
		return nil
	}
	return fn(g)
}

// Change tells of a leader.
type Change struct {
	Group  shard.GroupID
	Leader shard.NodeID // "" when none is known
	Term   uint64
	Local  bool // this node leads and takes proposals and reads
}

// Watch calls fn, which must not block, after each change of a leader that this
// node sees; the last call for a group has what holds now. The returned function
// ends it.
func (h *Host) Watch(fn func(Change)) (cancel func()) {
	h.watch.Lock()
	defer h.watch.Unlock()
	id := h.nextID
	h.nextID++
	h.watchers[id] = fn
	return func() {
		h.watch.Lock()
		defer h.watch.Unlock()
		delete(h.watchers, id)
	}
}

func (h *Host) tell(c Change) {
	h.watch.Lock()
	fns := slices.Collect(maps.Values(h.watchers))
	h.watch.Unlock()
	for _, fn := range fns {
		fn(c)
	}
}

// Leader is who the local replica of g takes for the leader.
func (h *Host) Leader(g shard.GroupID) (shard.NodeID, bool) {
	gr := h.group(g)
	if gr == nil {
		return "", false
	}
	id := gr.leader()
	return id, id != ""
}

// IsLeader reports whether this node leads g and takes proposals and reads.
func (h *Host) IsLeader(g shard.GroupID) bool {
	gr := h.group(g)
	return gr != nil && gr.leads()
}

// Level returns the feature level that the local replica of a group has applied, or 0 if there is none.
func (h *Host) Level(g shard.GroupID) fsm.Level {
	if gr := h.group(g); gr != nil {
		return fsm.Level(gr.machine.level.Load())
	}
	return 0
}

// Led lists the groups that this node leads.
func (h *Host) Led() []shard.GroupID {
	return slices.DeleteFunc(h.Groups(), func(g shard.GroupID) bool { return !h.IsLeader(g) })
}
