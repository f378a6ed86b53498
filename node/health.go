package node

import (
	"context"
	"runtime"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/node/health"
	"github.com/chatnode/chatnode/shard"
)

const selfTestPauseMax = 8 * time.Second // shorter than a verdict lasts without evidence

const cutOffText = "this server cannot reach a quorum of the cluster's nodes: try another address or retry later"

var (
	errCutOff = &chat.Error{Op: "route", Code: chat.Unavailable, NoEffect: true, Msg: cutOffText}
	// errGoElsewhere has the only code after which every released SDK tries another server at once. They would wait for a RetryAfter first.
	errGoElsewhere = &chat.Error{Op: "connect", Code: chat.ShuttingDn, Msg: cutOffText}
)

// watchHealth keeps the health view up to date, and sends the clients away when it says so. The function sample adds what only a store node
// observes, and changed is called when the process's own health has changed.
func (n *base) watchHealth(sample func(*health.Sample), changed func(was, now shard.Health)) {
	n.background("health", func(ctx context.Context) {
		for due := range mono.Ticks(ctx, health.Every) {
			runtime.Gosched() // to queue like a goroutine that returns from a sync
			s := health.Sample{CPUWait: time.Since(due), Map: n.view.Map(), Links: n.pool.Links()}
			if s.Map == nil {
				continue
			}
			sample(&s)
			was, served := n.health.Own(), n.health.Service()
			n.health.Update(s)
			n.applyService(served, n.health.Service())
			if now := n.health.Own(); now != was {
				changed(*was, *now)
			}
		}
	})
	n.background("cut-off diagnosis", func(ctx context.Context) {
		for range mono.Ticks(ctx, time.Second) {
			if n.health.Service() == health.CutOff {
				n.view.TellMissing(ctx)
				mono.Sleep(ctx, time.Minute)
			}
		}
	})
}

func (n *base) applyService(was, now health.Service) {
	if now != health.Serving { // repeated, because a client may have been connecting, or an operator may have ended a drain
		n.sessions.EndAll(errGoElsewhere.Code, errGoElsewhere.Msg, time.Now())
		n.clients.api.Drain(0)
	} else if was != now && !n.draining.Load() && !n.stopping.Load() {
		n.clients.api.Resume()
	}
	switch {
	case was == now:
	case now == health.CutOff:
		n.router.CutOff(errCutOff)
		n.log.Error("cannot reach a quorum of the cluster's nodes, and disconnecting all clients; check the network and the other nodes")
	case was == health.CutOff:
		n.router.CutOff(nil)
		n.log.Info("accepting clients again")
	}
}

// sendsAway returns the error for new connections while the process sends its clients to other servers, and otherwise nil.
func (n *base) sendsAway() error {
	if n.health.Service() == health.Serving {
		return nil
	}
	return errGoElsewhere
}

// offered reports whether discovery lists a store node. It lists a slow one only if no other accepts clients.
func (n *base) offered(s shard.Node) bool {
	isBetter := func(other shard.Node) bool { return n.acceptsClients(other) && !n.health.Of(other.ID).IsSlow() }
	return n.acceptsClients(s) && (isBetter(s) || !slices.ContainsFunc(n.view.Map().Nodes, isBetter))
}

// acceptsClients reports whether a store node may do so. A process that has lost the cluster assumes that of the nodes that it cannot reach.
func (n *base) acceptsClients(s shard.Node) bool {
	h := n.health.Of(s.ID)
	if s.ID == n.self {
		return !h.CutOff && !n.draining.Load()
	}
	serving, refuses := n.sendsAway() == nil, h.CutOff || h.Draining
	return s.State == shard.Active && n.pool.Up(s.ID) == serving && !refuses
}

func (n *Node) sampleHealth(s *health.Sample) {
	s.Leads, s.NodeFrames, s.Log = slices.ContainsFunc(n.host.Groups(), n.host.IsLeader), n.peers.NodeFrames(), n.host.LogStats()
	s.Reads, s.CPUTime = n.stores.State.TakeReadStats(), n.how.Machine.CPU.Time()
	s.ResponseBytes, s.Draining = n.peers.ResponseBytes(), n.stepsAside()
	if _, due := n.health.SelfTest(); due {
		n.selfTests.Notify()
	}
}

// testSpeed does the work of a request about once per second, while the health view asks for that.
func (n *Node) testSpeed(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-n.selfTests:
		}
		n.host.ProbeDisk()
		n.stores.State.ProbeReads()
		began := time.Now()
		witnesses, _ := n.health.SelfTest()
		n.pool.ProbeTransfer(ctx, witnesses)
		mono.Sleep(ctx, min(max(time.Since(began), time.Second), selfTestPauseMax)) // leaves most of a narrow link to Raft
	}
}

func (n *Node) healthChanged(was, now shard.Health) {
	n.host.SetUnfit(now.Unfit())
	n.drains.Notify()
	if now.IsSlow() && !was.IsSlow() {
		n.log.Error("this node is much slower than its peers; transferring leadership to other nodes", "resource", string(now.Slow), "waiting_ms", now.DelayMS)
	}
	if was.IsSlow() && !now.IsSlow() {
		n.log.Info("this node is as fast as its peers again")
	}
	if now.Unheard && !was.Unheard {
		n.log.Error("no other node can connect to this node; transferring leadership to other nodes; check the firewall", "peer", n.addrs.Peer)
	}
}
