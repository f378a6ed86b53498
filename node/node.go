package node

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/permanent"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/node/frontends"
	"github.com/chatnode/chatnode/node/jobs"
	"github.com/chatnode/chatnode/node/membership"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/service/account/usersearch"
	"github.com/chatnode/chatnode/service/channels"
	"github.com/chatnode/chatnode/service/email"
	"github.com/chatnode/chatnode/service/fanout"
	"github.com/chatnode/chatnode/service/feedcache"
	"github.com/chatnode/chatnode/service/listindexer"
	"github.com/chatnode/chatnode/service/overload"
	"github.com/chatnode/chatnode/service/presence"
	"github.com/chatnode/chatnode/service/push"
	"github.com/chatnode/chatnode/service/reseal"
	"github.com/chatnode/chatnode/service/search"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/mover"
	"github.com/chatnode/chatnode/shard/placement"
	"github.com/chatnode/chatnode/shard/raftgroup"
	"github.com/chatnode/chatnode/shard/store"
)

// Options says how a node begins.
type Options struct {
	Bootstrap bool     // make a cluster when the directory is empty
	JoinPeers []string // join the cluster of one of these when it is empty
	Attended  bool     // a person is watching the join, so it stops if the cluster cannot reach this node
	Peers     []string // where other members may be; with an empty directory the node waits until one has a cluster
	Dev       bool     // make a secret where there is none
	AnyID     bool     // nobody has chosen the node id: that of the directory goes before it
	GrowCache bool     // the operator has not set storage.cache_bytes, so the cache may grow with the stored data
	Version   string
	Machine   Machine // the zero value means the real machine
	MovedFrom string  // a previous peer address at which, as the operator confirms, this node no longer runs

	patience time.Duration // in tests: the interval of the address announcer

	Waiting func(at Addresses, why string) // told while the node waits for a cluster; may be nil
}

// Node is a running node of a cluster, with replicas.
type Node struct {
	base

	free  func(dir string) (uint64, error) // bytes of a file system
	token string                           // the join token, when this start made the cluster and drew it

	stores         datadir.Stores
	reserve        *store.Reserve
	scrub          *jobs.Scrub
	resealing      atomic.Pointer[reseal.Job] // nil until the node has started
	host           *raftgroup.Host
	peers          *peer.Server
	tunnels        net.Listener
	copies         *admin.Copies
	archives       *admin.Archives
	bus            *fanout.Bus
	moves          *fanout.Moves
	arrivals       presence.Arrivals
	guesses        account.LoginThrottle // counts failed sign-ins for the Raft groups that this node leads
	emailLimiter   email.Limiter         // serves the cluster while this node leads the Raft group of its key
	presenceOwners *presence.Owners
	push           *push.Service
	emailNotices   *push.Service
	agent          *membership.Agent
	admission      *membership.Admission
	mover          *mover.Mover
	meter          placement.Meter
	late           lateRequests
	overload       *overload.Limiter
	listIndex      *listindexer.Indexer
	search         *search.Index // nil when the operator wants none
	lists          *feedcache.Cache
	people         *usersearch.Directory
	channels       *channels.Index
	revocations    account.Revocations
	frontends      *frontends.Directory
	drains         wake.Signal // it may have a reason to give its leaderships away
	selfTests      wake.Signal // the health view wants its speed to be measured
	agentWake      wake.Signal // exists before the agent, because the stores may find corruption while they are opened
}

// New starts a node and returns when it serves. A start that fails leaves
// nothing running. Damaged stores are replaced by copies from other nodes, where that is safe.
func New(ctx context.Context, cfg Config, how Options, log *slog.Logger) (*Node, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	n := newNode(cfg, how, log)
	failed := n.start(ctx)
	for errors.Is(failed, membership.ErrCanceled) { // the next start returns to the old cluster
		if err := n.abort(ctx, nil); err != nil {
			return nil, permanent.Transient(errors.Join(failed, err))
		}
		n = newNode(cfg, how, log)
		failed = n.start(ctx)
	}
	if failed == nil {
		return n, nil
	}
	unclosed := n.abort(ctx, nil)
	if !errors.Is(failed, store.ErrCorrupt) {
		return nil, errors.Join(failed, unclosed)
	}
	if errors.Is(unclosed, errStuck) { // the data directory is still locked
		return nil, permanent.Transient(damageError(failed, restartAdvice))
	}
	if err := n.discardStores(ctx, failed); permanent.Marked(err) {
		return nil, err // the directory is a copy
	} else if err != nil {
		log.Error("cannot repair corrupt data automatically", "damage", failed, "err", err)
		return nil, damageError(failed, datadir.DamageAdvice)
	}
	if unclosed != nil { // a storage engine that has failed is left running: it takes a new process
		return nil, permanent.Transient(damageError(failed, restartAdvice))
	}
	n = newNode(cfg, how, log)
	n.log.Warn("discarded the corrupt stores; their data is being re-replicated from the other nodes", "file", store.DamagedPlace(failed))
	if err := n.start(ctx); err != nil {
		return nil, n.abort(ctx, err)
	}
	return n, nil
}

// abort stops Raft before the other components. After a storage failure they may be stuck, and this node must lead nothing meanwhile.
func (n *Node) abort(ctx context.Context, cause error) error {
	if n.host != nil {
		n.run("raft", func(context.Context) error { return n.host.Close() })
	}
	return n.base.abort(ctx, cause)
}

func newNode(cfg Config, how Options, log *slog.Logger) *Node {
	n := &Node{
		base: newBase(cfg, how, log), free: how.Machine.Disk.OrLocal().FreeBytes, frontends: frontends.New(),
		drains: wake.New(), selfTests: wake.New(), agentWake: wake.New(),
		lists: feedcache.New(), people: usersearch.NewDirectory(), channels: channels.NewIndex(),
	}
	n.emailLimiter.Clock = n.clock
	return n
}

// start is the order in which the parts come to life. Each may use what stands
// above it.
func (n *Node) start(ctx context.Context) error {
	secret, err := givenSecret(n.cfg, n.how.Dev)
	if err != nil {
		return permanent.Error(err)
	}
	if err := n.certs.Load(n.reloader, n.metrics); err != nil {
		return permanent.Error(err)
	}

	// Ports and the directory's lock come first: what is wrong with them is
	// found before anything is written.
	bound, err := bind(ctx, n.how.Machine.Network, n.cfg.Listen)
	if err != nil {
		return n.explainBusyPort(err)
	}
	n.run("ports", func(context.Context) error { return bound.close() })
	n.addrs = bound.addresses(n.cfg)
	if err := n.certs.VerifyPeer(n.addrs.Peer); err != nil {
		return permanent.Error(err)
	}
	if err := n.abandon(); err != nil {
		return err
	}
	if n.dir, err = datadir.Open(n.how.Machine.Disk, n.cfg.DataDir, n.log); err != nil {
		return err
	}
	n.run("directory", func(context.Context) error { return n.dir.Close() })
	if err := errors.Join(datadir.CheckRoom(n.dir, n.free), datadir.CheckLogKind(n.dir, n.cfg.Storage.Log)); err != nil {
		return err
	}
	cluster, err := n.awaitCluster(ctx, bound, secret)
	if err != nil {
		return err
	}
	if err := errors.Join(datadir.CopyIdentity(n.dir), datadir.TakeDamage(n.dir)); err != nil {
		return err
	}
	n.secrets.KeepKeysIn(n.dir, n.log)
	if err := n.openAuth(secret); err != nil {
		return err
	}
	if err := n.startTraces(ctx); err != nil {
		return err
	}
	if err := n.openStores(); err != nil {
		return err
	}
	if err := n.startReplication(ctx, bound.peer, cluster.Map); err != nil {
		return err
	}
	if cluster.Plan != nil {
		if err := n.found(ctx, cluster.Plan); err != nil {
			return err
		}
	}
	n.background("certificate", n.agent.KeepCertificate)
	if err := n.startPlacement(); err != nil {
		return err
	}
	if err := n.awaitLevel(ctx, cluster); err != nil {
		return err
	}
	if cluster.Drawn && cluster.Map != nil {
		n.background("succession", func(ctx context.Context) { n.agent.Succeed(ctx, cluster.Map) })
	}
	// What a failed neighbour left to this node while clients went is handed on.
	n.run("leaderships", func(ctx context.Context) error { n.host.HandOver(ctx); return nil })
	n.background("leadership transfer for drain", n.giveLeadershipsAway)
	n.registerStoreMetrics()
	n.catchUp = n.newCatchUpProbe()
	if err := n.startClientServer(ctx, bound.client, n.feed, admin.Deps{
		Cluster: n.agent.Cluster(), Copies: n.copies, Frontends: func(context.Context) []frontends.Frontend { return n.frontends.List() },
		Archives: n.archives, Drain: n.Drain, Resume: n.Resume, Clock: n.clock, SpentAbandon: datadir.SpentAbandon(n.dir),
	}); err != nil {
		return err
	}
	return n.finishStart(ctx, bound.debug)
}

// finishStart starts what needs the client port, and waits until the node can serve.
func (n *Node) finishStart(ctx context.Context, debug net.Listener) error {
	n.watchHealth(n.sampleHealth, n.healthChanged)
	n.background("self-test", n.testSpeed)
	n.startAccountDuties()
	n.startAddressAnnouncer()
	n.background("reachability", n.warnIfUnreached)
	n.serveDebug(debug)
	n.background("file watcher", n.reloader.Run)
	if n.how.Dev {
		if err := n.agent.UseLevel(ctx, fsm.LevelMax); err != nil {
			n.log.Warn("failed to raise the cluster's feature level; the current level stays in effect", "err", err)
		}
	}
	if err := n.writeRunFile(); err != nil {
		return err
	}
	if err := n.awaitService(ctx); err != nil {
		return err
	}
	n.log.Info("node started", "ready", n.Ready(), "node", n.self, "cluster", n.cluster, "client", n.addrs.Client, "peer", n.addrs.Peer,
		"data_dir", n.cfg.DataDir, "took_ms", time.Since(n.started).Milliseconds())
	return nil
}

// DataDir is where the node keeps everything.
func (n *Node) DataDir() string { return n.dir.Path() }

// Stores returns the Raft log and the state, for read-only inspection while the node runs.
func (n *Node) Stores() datadir.Stores { return n.stores }

// Leads reports whether this node is the leader of a Raft group.
func (n *Node) Leads(g shard.GroupID) bool { return n.host.IsLeader(g) }

// Groups is the number of the cluster's conversation groups, 0 while the node does not know it.
func (n *Node) Groups() int {
	if m := n.agent.Map(); m != nil {
		return len(m.Groups) - 1
	}
	return 0
}

// JoinToken is the token that was drawn for the cluster that this start made, or an
// earlier one that could not show it, else "".
func (n *Node) JoinToken() string { return n.token }

// Stop ends the node gracefully: it stops being ready, which tells the placement to
// spare it, gives its leaderships away while it still serves, drains its clients,
// and stops its parts in the reverse order of their start.
func (n *Node) Stop(ctx context.Context) error {
	n.stopping.Store(true)
	if n.copies != nil {
		n.copies.Cancel() // they may take hours
	}
	if n.clients != nil {
		n.clients.refuse()
	}
	if n.host != nil {
		n.host.Retire()
		n.host.HandOver(ctx)
	}
	return n.stopParts(ctx)
}

// guarded is the Raft host as the router may use it: below the disk's reserve
// nothing new is proposed.
type guarded struct {
	*raftgroup.Host
	full  func() bool
	meter *placement.Meter
	late  *lateRequests
	early func(g shard.GroupID, cmd []byte) bool // see [Node.refusesUntilRaised]
	limit *overload.Limiter
}

// Propose refuses with disk_full while the disk is below its reserve. The meta
// group goes on: it is small, and it is what moves replicas away.
func (h guarded) Propose(g shard.GroupID, cmd []byte, done func(fsm.Result, error)) {
	if h.full() && g != shard.Meta && !decidesMove(cmd) {
		done(fsm.Result{}, errDiskFull)
		return
	}
	if h.early(g, cmd) {
		done(fsm.Result{}, errNotRaised)
		return
	}
	if done = h.limit.Admit(g, cmd, done); done == nil {
		return
	}
	h.meter.Count(cmd)
	h.Host.Propose(g, cmd, h.late.watch(cmd, done))
}
