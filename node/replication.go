package node

import (
	"context"
	"net"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/listindex"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/fsm/move"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/fsm/webhook"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/node/health"
	"github.com/chatnode/chatnode/node/jobs"
	"github.com/chatnode/chatnode/node/membership"
	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/service/calls"
	"github.com/chatnode/chatnode/service/fanout"
	"github.com/chatnode/chatnode/service/listindexer"
	"github.com/chatnode/chatnode/service/overload"
	"github.com/chatnode/chatnode/service/presence"
	"github.com/chatnode/chatnode/service/push"
	"github.com/chatnode/chatnode/service/writes"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/placement"
	"github.com/chatnode/chatnode/shard/raftgroup"
	"github.com/chatnode/chatnode/shard/router"
)

// startReplication starts what brings commands to logs and reads to replicas:
// the Raft host, the connections to other nodes, the router between them, and
// the agent that runs the groups of the map.
func (n *Node) startReplication(ctx context.Context, listener net.Listener, m *shard.Map) error {
	n.restoreClock()
	n.openClock()
	rpc, enrolments, err := n.openReplication(listener)
	if err != nil {
		return err
	}
	return n.serveAndFollow(ctx, rpc, enrolments, m)
}

// openReplication creates the components before any Raft group runs. It returns the peer port's listeners for RPC and for enrolments,
// which are not served yet.
func (n *Node) openReplication(listener net.Listener) (_, _ net.Listener, err error) {
	if n.agent, err = membership.NewAgent(n.memberDeps(), n.reserve, n.fatal); err != nil {
		return nil, nil, err
	}
	if n.admission, err = membership.NewAdmission(n.admissionDeps(), n.certs.Guard(), n.agent.Map, n.fatal); err != nil {
		return nil, nil, err
	}
	n.view = n.agent
	n.openSearch()
	if err := n.openFiles(); err != nil {
		return nil, nil, err
	}
	listener = n.seats(listener, "peer", n.files.Limit, n.files.Unproven)
	split, raft, files, enrolments, tunnels := peer.Split(listener, peer.DefaultConfig(), n.certs.Guard())
	n.onStop("peer port", func() { split.Close(); raft.Close(); files.Close(); enrolments.Close(); tunnels.Close() })
	n.uploads.port, n.tunnels = files, tunnels

	if err := n.openHost(raft); err != nil {
		return nil, nil, err
	}
	n.late.metric = n.metrics.LateRequests()
	n.overload = overload.New(n.leaderJobs().Read, n.metrics.ChannelBusy())
	local := n.traceFanOut(router.LocalOf(guarded{n.host, n.reserve.Full, &n.meter, &n.late, n.refusesUntilRaised, n.overload}))
	if err := n.connectPeers(peer.DefaultConfig(), n.identity(), n.agent, local, n.answer, n.irrelevant); err != nil {
		return nil, nil, err
	}
	n.copies = admin.NewCopies(admin.CopiesDeps{
		Clock: n.clock, Self: n.self, Host: n.host, Router: n.router, Pool: n.pool, Reserve: n.reserve, Logger: n.log, EraseWithin: n.cfg.Storage.EraseWithin,
		Health: n.health,
	})
	n.onStop("copies", n.copies.Stop)
	n.archives = admin.OpenArchives(n.dir, n.copies)
	n.metrics.RegisterBackups(n.archives)
	n.agent.Connect(membership.Parts{
		Host: n.host, Router: n.router, Pool: n.pool, State: n.stores.State, Logs: n.stores.Logs, Status: n.status, Files: n.fileStatus,
		FrontendsFollowed: n.frontends.Followed, Admission: n.admission,
	})

	n.openMover()

	n.bus = fanout.NewBus(func(id chat.ConvID) bool {
		g, err := n.router.GroupOf(string(id))
		return err == nil && n.host.IsLeader(g)
	})
	n.onStop("fan-out bus", n.bus.Close)
	n.moves = fanout.NewMoves(ledGroups{n.host})
	n.moves.SendUpdates(n.readUpdates)
	n.startListIndex()
	n.host.SetSink(func(g shard.GroupID) fsm.Sink {
		if g == shard.Meta {
			return nil
		}
		moves := n.moves.Group(g)
		return feedSink{
			n.bus, moves, n.changes.ends.Lead(g, n.host.Applied(g), moves.ChangeIndexMoved), n.changes.webhooks.Sink(g), n.overload,
			n.listIndex.Lead(g), n.push, n.emailNotices, g,
		}
	})
	n.background("moves", n.moves.Run)
	n.startFollows(n.moves)
	n.openPresence()
	n.startEmailNotices()
	if err := n.startPush(); err != nil {
		return nil, nil, err
	}
	if err := n.startChangeJobs(); err != nil {
		return nil, nil, err
	}
	n.background("backfill", (&jobs.Backfill{Host: n.leaderJobs(), ReserveName: n.keepName}).Run)
	purge := jobs.Purge{Clock: n.clock, Within: n.cfg.Storage.EraseWithin, Replicas: n.host, Logs: n.stores.Logs, Logger: n.log}
	n.background("purge", purge.Run)
	n.background("retention", jobs.Retention{Host: n.leaderJobs(), EraseWithin: n.cfg.Storage.EraseWithin}.Run)
	n.background("forget requests", jobs.ForgetRequests{Host: n.leaderJobs()}.Run)
	n.background("expire calls", calls.Expiry{Host: n.leaderJobs()}.Run)
	n.background("reclaim", jobs.Reclaim{Host: n.leaderJobs(), EraseWithin: n.cfg.Storage.EraseWithin}.Run)
	n.followSlots("moved slots", n.slotsMoved)
	n.onStop("leader watch", n.host.Watch(n.leaderChanged))
	return split, enrolments, nil
}

// pingHandler learns from other nodes who leads, and of newer maps.
type pingHandler interface {
	Heard(node shard.NodeID, epoch uint64, led []shard.GroupID)
	FetchMap(node shard.NodeID)
}

// connectPeers opens the connections to other nodes, and the router between those and the local replicas.
func (n *base) connectPeers(cfg peer.Config, id peer.Identity, h pingHandler, local router.Local, answer answerFunc, irrelevant irrelevantFunc) (err error) {
	n.health = health.New(n.self, max(time.Second, n.cfg.Raft.ElectionTimeout))
	n.metrics.RegisterHealth(n.health)
	n.pool = peer.NewPool(cfg, peer.PoolDeps{
		Identity: id, Dial: n.certs.Dialer(peer.ALPN), Guard: n.certs.Guard(), Routes: n.network, Heard: h.Heard, Logger: n.log, Tracer: n.tracer,
		Follows: func() *fanout.Follows { return n.follows }, Presence: func() *presence.Tracker { return n.present },
	})
	n.onStop("peer connections", n.pool.Close)
	n.metrics.RegisterRoundTrip(n.pool.RoundTrip())
	n.router, err = router.New(router.DefaultConfig(), router.Deps{
		Clock: n.clock,
		Self:  n.self, Local: local, Remote: n.pool, Answer: answer, Irrelevant: irrelevant, FetchMap: h.FetchMap, Metrics: n.metrics.Router(),
		Equivalent: writes.NewEquivalents().Of, Tracer: n.tracer, RoundTrip: n.pool.RoundTrip(), Greet: n.pool.Greet,
	})
	if err == nil {
		n.onStop("router", n.router.Close)
		err = n.connectFiles(id)
	}
	return err
}

func (n *base) startFollows(local *fanout.Moves) {
	n.follows = fanout.NewFollows(local, n.pool.Follow)
	n.follows.UseIndex(n.followByIndex())
	n.background("follows", n.follows.Run)
	slotsMoved := func() { n.follows.SlotsMoved(n.router.Map()) }
	n.onStop("follows of new leaders", n.router.WatchGroups(n.follows.LeaderChanged, slotsMoved))
	slotsMoved()
	n.openChangeStream()
}

func (n *Node) identity() peer.Identity {
	return peer.Identity{
		Clock: n.clock,
		Self:  n.self, Cluster: func() string { return n.cluster }, Epoch: n.agent.Epoch,
		Secret: n.secrets.KeyID, Prover: n.secrets.Prover,
	}
}

// openHost opens the Raft host; its groups are started by the agent.
func (n *Node) openHost(listener net.Listener) error {
	cfg := raftgroup.DefaultConfig()
	cfg.Heartbeat = n.cfg.Raft.ElectionTimeout
	if size := n.dir.Disk().Sizes.Log; size > 0 {
		cfg.LogBytesMax, cfg.LogBytesKeep = size, size/8
	}
	var err error
	n.host, err = raftgroup.Open(cfg, raftgroup.Deps{
		Clock: n.clock, Avoided: func(id shard.NodeID) bool { return n.health.Of(id).Avoided() },
		Cluster: n.cluster, NodeID: n.self, Logs: n.stores.Logs, State: n.stores.State, Machine: n.machine,
		Listener: listener, Dial: n.certs.Dialer(peer.ALPNRaft), Addresses: n.agent.Address, Placed: n.agent.Placed, VerifyPeer: n.certs.Guard().Verify,
		Gate: n.admission.Gate, Watermarks: n.dir, Reserve: n.reserve, Fatal: n.fatal, Logger: n.log, Metrics: n.metrics.Raft(n.cpu.Proposed), Tracer: n.tracer,
	})
	if err != nil {
		return err
	}
	n.run("raft", func(context.Context) error { return n.host.Close() })
	return nil
}

// machine makes the state machine of a group.
func (n *Node) machine(g shard.GroupID) fsm.Machine {
	if g == shard.Meta {
		return n.agent.WatchMeta(fsm.New(uint32(shard.Meta), meta.New()))
	}
	files := n.uploads.reconciler.Watcher(g)
	convs := conv.New().WatchFiles(files).WatchDirectory(n.channels.Watcher(g)).WatchAppends(n.cpu.Served)
	users := user.New().Watch(n.people.Watcher(g)).Track(n.revocations.Record(g))
	slots := move.New().Watch(n.slotsChanged).WatchFiles(files.FileChanged).WatchMembers(n.moves.Imported)
	return fsm.New(uint32(g), convs, users, slots, webhook.New())
}

// serveAndFollow lets other nodes in and begins to follow the map.
func (n *Node) serveAndFollow(ctx context.Context, rpc, enrolments net.Listener, m *shard.Map) error {
	server := peer.NewServer(peer.DefaultConfig(), peer.ServerDeps{
		Identity: n.identity(), Guard: n.certs.Guard(), Backend: n.router, Feed: n.bus, Moves: n.moves, Presence: n.presenceOwners, Typing: n.tellTyping,
		Control: n.agent.Control(), Copies: n.copies, Archives: n.archives, Frontends: n.frontends, Meet: n.agent.Meet, Recall: n.past.Recall,
		Clock: n.clock.Reading, Health: n.health.Own, Logger: n.log, Tracer: n.tracer,
	})
	n.peers = server
	n.metrics.RegisterPeerRequests(server.Requests())
	served := make(chan struct{})
	go func() {
		defer close(served)
		if err := server.Serve(rpc); err != nil {
			n.log.Debug("peer port closed", "err", err)
		}
	}()
	n.onStop("peer server", func() { rpc.Close(); server.Close(); <-served }) // gRPC would wait for the listener while holding a lock
	n.background("tunnels", func(ctx context.Context) { n.pool.ServeTunnels(ctx, n.tunnels, server.Admit) })
	n.background("finder", n.agent.Find)
	if err := n.agent.Admit(ctx, m); err != nil {
		return err
	}
	n.waitFor(startingStores, nil)
	if err := n.agent.Resume(m); err != nil {
		return err
	}
	n.startClock(n.saveClock, n.drains.Notify)
	n.background("search indexer", n.search.Run)
	n.serveFiles(server)
	n.background("enrolments", func(ctx context.Context) { peer.ServeEnrolments(ctx, enrolments, n.agent.Enrol) })
	n.background("agent", n.agent.Run)
	n.agent.Wake()
	return nil
}

// feedSink takes the events of the groups that this node leads.
type feedSink struct {
	*fanout.Bus
	fanout.GroupMoves
	changeSink
	webhookSink
	fsm.LargeChannelSink
	*listindexer.Group
	push  *push.Service
	email *push.Service
	group shard.GroupID
}

var (
	_ fsm.FeedSink   = feedSink{}
	_ fsm.DueSink    = feedSink{}
	_ fsm.ResultSink = feedSink{}
	_ conv.ListSink  = feedSink{}
	_ listindex.Sink = feedSink{}
)

// Moved implements [fsm.FeedSink].
func (s feedSink) Moved(index uint64, id chat.ConvID, head chat.Seq) {
	s.GroupMoves.Moved(index, id, head)
	s.push.Appended(s.group, index, id)
	s.email.Appended(s.group, index, id)
}

// Due implements [fsm.DueSink].
func (s feedSink) Due(group uint32, index uint64, u chat.UserID, bulk bool) {
	s.push.Due(group, index, u, bulk)
}

// EmailDue implements [fsm.DueSink].
func (s feedSink) EmailDue(group uint32, index uint64, u chat.UserID, bulk bool) {
	s.email.Due(group, index, u, bulk)
}

// RingDue implements [fsm.DueSink].
func (s feedSink) RingDue(u chat.UserID, conv chat.ConvID) { s.push.RingDue(u, conv) }

// feed gives the live feed of what a node leads.
func (n *Node) feed(node shard.NodeID) fanout.Feed {
	if node == n.self {
		return n.bus
	}
	return n.pool.Feed(node)
}

// Marked implements [fsm.FeedSink].
func (s feedSink) Marked(index uint64, id chat.ConvID, user chat.UserID, read, delivered chat.Seq) {
	s.GroupMoves.Marked(index, id, user, read, delivered)
	s.Delivered(id, user, read, delivered)
}

// Delivered implements [fsm.FeedSink].
func (s feedSink) Delivered(id chat.ConvID, user chat.UserID, read, delivered chat.Seq) {
	s.Bus.Marked(id, reads.Mark{User: user, Read: read, Delivered: delivered})
}

// readUpdates implements [fanout.ReadLed]. An overloaded node reads none, because sessions combine signals while they are postponed.
func (n *Node) readUpdates(g shard.GroupID, requests [][]byte) (responses [][]byte, slotSum, base uint64) {
	if n.cpu.Delay() > 0 {
		return nil, 0, 0
	}
	return n.router.ReadLed(g, requests)
}

// ledGroups is the groups as [fanout.Moves] reads them.
type ledGroups struct{ *raftgroup.Host }

// Conversations implements [fanout.Source].
func (h ledGroups) Conversations(g shard.GroupID, users []chat.UserID, fn func(user int, conv []byte)) error {
	v, err := h.View(g)
	if err != nil {
		return err
	}
	defer v.Close() //nolint:errcheck // a view holds nothing that could be lost
	if holding := v.Holding(); holding != nil && holding.Step == fsm.Receiving {
		v.ShowHidden()
	}
	for i, u := range users {
		if err := reads.EachConversation(v, uint32(g), u, func(id []byte) { fn(i, id) }); err != nil {
			return err
		}
	}
	return nil
}

// Lacks implements [fanout.Source].
func (h ledGroups) Lacks(g shard.GroupID, u fsm.UserKey, index uint64) bool {
	_, lacks := h.LacksUser(g, u, index)
	return lacks
}

func (n *Node) leaderChanged(c raftgroup.Change) {
	n.router.LeaderChanged(c.Group, c.Leader)
	n.changes.webhooks.LeaderChanged()
	if c.Local {
		n.moves.Lead(c.Group)
		n.push.Leads(c.Group)
		n.emailNotices.Leads(c.Group)
	} else {
		n.moves.Resign(c.Group)
		n.listIndex.Resign(c.Group)
		n.bus.Resign()
		n.presenceOwners.Resign()
		n.push.Resign(c.Group)
		n.emailNotices.Resign(c.Group)
	}
	if c.Group == shard.Meta {
		n.agent.Wake()
	}
}

// status is what the node says of itself besides its groups.
func (n *Node) status() shard.NodeStatus {
	erasures, oldest := jobs.Waiting(n.host, n.clock)
	return shard.NodeStatus{
		Moves: n.mover.Status(), Erasures: erasures, ErasureMS: oldest.Milliseconds(), EraseWithinMS: n.cfg.Storage.EraseWithin.Milliseconds(),
		Level: uint32(fsm.LevelMax), Version: n.how.Version, UptimeMS: time.Since(n.started).Milliseconds(), IndexAtRisk: n.search.PurgeAtRisk(),
		Ready: n.Ready(), Stopping: n.stopping.Load() || n.stepsAside(), KeyIDs: n.secrets.KeyIDs(), Load: n.meter.Load(n.agent.Map(), time.Now()),
		BeforeSend: n.beforeSend.Fingerprint(), Late: n.late.status(), Clock: shard.ClockStatus(n.clock.Status()), Email: n.mailer.Status(),
		FreeBytes: int64(n.reserve.Free()), DiskFull: n.reserve.Full(), LogBytes: n.stores.Logs.Stats().Bytes, Bucket: n.bucketStatus(),
		IndexBehindMS: n.search.Behind().Milliseconds(), ScrubOverdueMS: n.scrub.Overdue().Milliseconds(), Backup: n.archives.Continuous(),
		Health: *n.health.Own(), LateJobs: n.cpu.Late(), BackupDestinations: n.archives.Destinations(), RoundTripsMS: n.pool.ZoneRoundTrips(),
		Secrets: n.resealing.Load().Status(),
	}
}

// startPlacement starts the loop that moves replicas and leaders; it acts on the
// node that leads the meta group.
func (n *Node) startPlacement() error {
	cfg := placement.DefaultConfig()
	cfg.Rules.Replicas, cfg.Rules.ReserveBytes = n.cfg.Cluster.Replicas, n.cfg.Storage.ReserveBytes
	loop, err := placement.New(cfg, n.agent.Cluster(), n.log)
	if err != nil {
		return err
	}
	n.agent.OnMap(func() {
		loop.Kick()
		n.clock.Wake()
		n.mover.Wake()
		n.listIndex.Wake()
		n.uploads.reconciler.Wake()
	})
	n.background("placement", loop.Run)
	n.background("mover", n.mover.Run)
	n.background("slot size measurement", placement.Sizer{Meter: &n.meter, Map: n.agent.Map, Groups: n.host.Groups, State: n.stores.State, Logger: n.log}.Run)
	return nil
}
