package main

import (
	"context"
	"fmt"
	"net/http"
	"net/netip"
	"slices"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/test/sim"
	"github.com/chatnode/chatnode/test/sim/simdisk"
	"github.com/chatnode/chatnode/test/sim/simnet"
)

// The limits of the liveness phase, at the default election timeout.
const (
	pauseMax     = 5 * time.Second
	hangPauseMax = 12 * time.Second // a client notices a silent server only through its pings
	slowDiskMax  = 10 * time.Second // until the latency is back within twice the usual
	noticeMax    = 15 * time.Second // until the status reflects a fault
	lossPauseMax = time.Minute      // after the additional loss of a node, when the quorum may include a slow disk
)

// runLiveness gives a healthy cluster one permanent fault at a time, and requires that clients are served while it lasts.
func (r *run) runLiveness(ctx context.Context) {
	for i, f := range r.plan.lasting {
		if r.failed() {
			return
		}
		r.cluster.Note("PHASE", "require progress despite %s", f)
		r.newInjection(ctx, ctx, f, r.plan.seed<<8+uint64(i)).inject(f)
		r.awaitHealth(ctx)
	}
}

// endure connects clients to every server, applies a fault, and limits their pauses. A limit of 0 judges their latency instead.
func (x *injection) endure(limit time.Duration, faulty []*place, apply func() (remove func())) error {
	probes, err := x.connectProbes(x.active)
	defer probes.close()
	if err != nil {
		return err
	}
	usual, err := probes.run(x.active, 2*time.Second, x.plan.scaled(pauseMax))
	if err != nil {
		return fmt.Errorf("before the fault, %w", err)
	}
	mono.Sleep(x.active, x.between(0, probeEvery))
	defer apply()()
	noticed := time.Now().Add(noticeMax)
	if limit > 0 {
		_, err = probes.run(x.active, 2*pauseMax, x.plan.scaled(limit))
	} else {
		err = probes.awaitLatency(x.active, x.plan.scaled(slowDiskMax), x.plan.scaled(slowDiskMax), 2*usual)
	}
	x.requireService(err)
	mono.Sleep(x.active, time.Until(noticed))
	x.checkTolerance(probes, faulty)
	return nil
}

// requireService reports an error of the probes as a violation, and returns whether it is nil.
func (x *injection) requireService(err error) bool {
	if err != nil {
		x.violate(ruleAvailability, "%s: %v", x.name, err)
	}
	return err == nil
}

// crash kills a server, and keeps it down until restart is called.
func (x *injection) crash(p *place) (restart func()) {
	x.note("kill -9 %s", p.ID())
	defer p.Kill()
	return p.keepDown()
}

// checkTolerance stops a healthy node if the status on any node says that the cluster would survive that.
func (x *injection) checkTolerance(probes probes, faulty []*place) {
	promised := slices.IndexFunc(x.nodes, func(p *place) bool {
		var status struct{ Survives admin.Survives }
		return x.ask(func(ctx context.Context) error {
			return x.cluster.Call(ctx, http.MethodGet, "http://"+p.Client()+"/v1/admin/status", nil, &status)
		}) == nil && status.Survives.Nodes > 0
	})
	victim := x.anyOf(slices.DeleteFunc(slices.Clone(x.nodes), func(p *place) bool { return slices.Contains(faulty, p) }))
	if promised < 0 || victim == nil {
		return
	}
	x.note("kill -9 %s, as the status allows", victim.ID())
	defer victim.keepDown()()
	victim.Kill()
	if _, err := probes.run(x.active, probeEvery, lossPauseMax); err != nil {
		x.violate(ruleTolerance, "%s: %s reports that any node may be lost, but without %s, %v", x.name, x.nodes[promised].ID(), victim.ID(), err)
	}
}

// sever drops the packets between a place and the others, in one direction or in both.
func (x *injection) sever(p *place, others ...*place) (heal func()) {
	var hosts []netip.Addr
	var names []string
	for _, other := range others {
		if other != p {
			hosts, names = append(hosts, other.Host), append(names, other.ID())
		}
	}
	between, direction := simnet.Between(p.Host, hosts...), pick(x.rnd, "to", "from", "to and from")
	x.note("%s loses all packets %s %v", p.ID(), direction, names)
	return x.cluster.Net.Impair(simnet.Rule{Drop: true, Match: func(from, to netip.Addr) bool {
		return between(from, to) && (direction != "to" || from == p.Host) && (direction != "from" || to == p.Host)
	}})
}

func stayCutOff(x *injection, p *place) error {
	peers := pick(x.rnd, x.nodes, slices.Concat(x.nodes, x.frontends))
	return x.endure(pauseMax, []*place{p}, func() func() { return x.sever(p, peers...) })
}

func stayUnlinked(x *injection, p *place) error {
	other := x.dataLeader()
	if other == p || other == nil {
		other = x.otherNode(p)
	}
	return x.endure(pauseMax, []*place{p, other}, func() func() { return x.sever(p, other) })
}

func staySlow(x *injection, p *place) error {
	d := x.between(200*time.Millisecond, pick(x.rnd, time.Second, 3*time.Second)).Round(time.Millisecond)
	return x.endure(0, []*place{p}, func() func() {
		x.note("a log sync of %s takes %v", p.ID(), d)
		return p.beforeLogSync(func() { mono.Sleep(x.active, d) })
	})
}

func stayDown(x *injection, p *place) error {
	return x.endure(pauseMax, []*place{p}, func() func() { return x.crash(p) })
}

func staySilent(x *injection, p *place) error {
	return x.endure(hangPauseMax, []*place{p}, func() func() { return x.cutPower(p) })
}

// beforeLogSync calls fn just before each sync of the default Raft log completes, until remove is called. fn may sleep.
func (p *place) beforeLogSync(fn func()) (remove func()) {
	return p.Intercept(func(op simdisk.Op, path string) error {
		if op == simdisk.Sync && sim.IsLog(path) {
			fn()
		}
		return nil
	})
}

// runIdle deletes old messages, sometimes disturbs their purge, and then lets the cluster rest. During a second purge, clients only read.
func (r *run) runIdle(ctx context.Context) {
	if r.lackedSpace.Load() {
		mono.Sleep(ctx, 30*time.Second) // compactions pause for this long after a lack of space
	}
	r.cluster.Note("PHASE", "delete old messages, rest, and then only read")
	r.load.DeleteOld(ctx, 2)
	for _, f := range r.plan.duringPurge {
		x := r.newInjection(ctx, ctx, f, r.plan.seed)
		mono.Sleep(ctx, x.between(0, eraseWithin/2))
		x.inject(f)
		r.awaitHealth(ctx)
	}
	r.report(r.load.Rest(ctx, eraseWithin)...)
	r.load.DeleteOld(ctx, 4)
	r.report(r.load.Rest(ctx, time.Second)...)
}
