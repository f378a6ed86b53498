package main

import (
	"net/netip"
	"slices"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/test/sim"
	"github.com/chatnode/chatnode/test/sim/simnet"
)

const partitionMax = 8 * time.Second

// impair applies a rule for a while.
func (x *injection) impair(rule simnet.Rule, format string, args ...any) error {
	return x.hold(partitionMax, x.cluster.Net.Impair(rule), format, args...)
}

func (x *injection) nodeHosts() []netip.Addr {
	hosts := []netip.Addr{x.spare.Host}
	for _, p := range x.nodes {
		hosts = append(hosts, p.Host)
	}
	return hosts
}

func everything(_, _ netip.Addr) bool { return true }

// amongServers matches the packets between nodes and front-ends.
func amongServers(from, to netip.Addr) bool {
	return from != to && sim.IsServer(from) && sim.IsServer(to)
}

func isolate(x *injection, p *place) error {
	if x.rnd.IntN(2) == 0 {
		return x.impair(simnet.Rule{Match: simnet.Between(p.Host), Drop: true}, "%s reaches nobody", p.ID())
	}
	return x.impair(simnet.Rule{Match: simnet.Between(p.Host, x.nodeHosts()...), Drop: true}, "%s reaches no other node", p.ID())
}

func split(x *injection) error {
	hosts := x.nodeHosts()
	amongNodes := func(from, to netip.Addr) bool {
		return from != to && slices.Contains(hosts, from) && slices.Contains(hosts, to)
	}
	return x.impair(simnet.Rule{Match: amongNodes, Drop: true}, "no node reaches another")
}

func bridge(x *injection, p *place) error {
	other := x.otherNode(p)
	return x.impair(simnet.Rule{Match: simnet.Between(p.Host, other.Host), Drop: true}, "%s and %s do not reach each other", p.ID(), other.ID())
}

func oneWay(x *injection, p *place) error {
	ends := shuffled(x.rnd, []*place{p, x.otherNode(p)})
	match := func(from, to netip.Addr) bool { return from == ends[0].Host && to == ends[1].Host }
	return x.impair(simnet.Rule{Match: match, Drop: true}, "packets from %s to %s are dropped", ends[0].ID(), ends[1].ID())
}

func loss(x *injection) error {
	percent := 2 + x.rnd.IntN(25)
	return x.impair(simnet.Rule{Match: everything, Loss: float64(percent) / 100}, "%d%% of the packets are lost", percent)
}

func lossy(x *injection, p *place) error {
	percent := 10 + x.rnd.IntN(25)
	return x.impair(simnet.Rule{Match: simnet.Between(p.Host), Loss: float64(percent) / 100}, "%s loses %d%% of its packets", p.ID(), percent)
}

func rate(x *injection, p *place) error {
	kbit := pick(x.rnd, 64, 256, 1000)
	return x.hold(partitionMax, p.SlowNetwork(simnet.Rule{BytesPerSecond: kbit * 1000 / 8}), "%s sends and receives %d kbit/s", p.ID(), kbit)
}

func delay(x *injection) error {
	d := x.between(5*time.Millisecond, 130*time.Millisecond).Round(time.Millisecond)
	return x.impair(simnet.Rule{Match: everything, Delay: d}, "packets take %v", d)
}

func reset(x *injection, p *place) error {
	x.note("the connections of %s are reset", p.ID())
	x.cluster.Net.Disconnect(simnet.Between(p.Host))
	return nil
}

// late acts like a proxy that drops its clients, and passes on their last requests seconds later.
func late(x *injection) error {
	p := x.frontend()
	if p == nil {
		p = x.anyNode()
	}
	if p == nil {
		return errIdle
	}
	d := x.between(2*time.Second, 9*time.Second).Round(time.Millisecond)
	x.note("requests to %s arrive %v late", p.ID(), d)
	requests := func(from, to netip.Addr) bool { return from == sim.ClientHost() && to == p.Host }
	defer x.cluster.Net.Impair(simnet.Rule{Match: requests, Delay: d})()
	mono.Sleep(x.active, x.between(200*time.Millisecond, 2*time.Second))
	x.cluster.Net.Disconnect(requests)
	return nil
}

func cutFrontend(x *injection, p *place) error {
	if x.rnd.IntN(3) == 0 {
		return x.impair(simnet.Rule{Match: simnet.Between(p.Host, x.nodeHosts()...), Drop: true}, "%s reaches no node", p.ID())
	}
	return bridge(x, p)
}

func delayFrontend(x *injection, p *place) error {
	d := x.between(50*time.Millisecond, 300*time.Millisecond).Round(time.Millisecond)
	return x.impair(simnet.Rule{Match: simnet.Between(p.Host), Delay: d}, "the packets of %s take %v", p.ID(), d)
}
