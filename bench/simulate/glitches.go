package main

import (
	"errors"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/test/sim/simnet"
)

const (
	glitchExchanges = 200                    // small clusters get more rounds
	glitchMax       = 200 * time.Millisecond // within which the faults and exchanges of a round begin
)

// glitches reaches the paths on which a recovery itself fails. Under load, the next message or fault repairs what a missing retry has left
// undone. So in each round, several brief faults coincide with one exchange of every client, and nothing else happens until all are complete.
func glitches(x *injection) error {
	probes, err := x.connectProbes(x.active)
	defer probes.close()
	if err != nil {
		return err
	}
	for _, p := range probes {
		if p.sender, err = x.dial(x.active, string(p.conv), x.otherNode(p.server)); err != nil { // it may outrun the probe's own server
			return err
		}
		defer p.sender.Close() //nolint:errcheck // nothing is pending
		p.watchList(x.active)
	}
	for range glitchExchanges / len(probes) {
		span := x.between(glitchMax/4, glitchMax)
		var faults sync.WaitGroup
		for range 1 + x.rnd.IntN(2) {
			interrupting, delaying := x.fork(), x.fork()
			name, links := x.someLinks()
			faults.Go(func() { interrupting.interrupt(span, name, links) })
			faults.Go(func() { delaying.hamper(span, name, links) })
		}
		forks := map[*probe]*injection{}
		for _, p := range probes {
			forks[p] = x.fork()
		}
		err := probes.together(x.plan.scaled(hangPauseMax), func(p *probe, limit time.Duration) error {
			own := forks[p]
			mono.Sleep(x.active, own.between(0, span))
			if own.rnd.IntN(4) == 0 {
				return errors.Join(p.subscribe(), p.exchange(x.active, limit))
			}
			return p.exchange(x.active, limit)
		})
		faults.Wait()
		if !x.requireService(err) {
			break
		}
	}
	return nil
}

// someLinks selects the links of one server or of all. It spares the clients, whose reconnection would renew their subscriptions.
func (x *injection) someLinks() (name string, match func(from, to netip.Addr) bool) {
	p := x.anyOf(slices.Concat(x.nodes, x.frontends))
	if p == nil || x.rnd.IntN(4) == 0 {
		return "all servers", amongServers
	}
	own := simnet.Between(p.Host)
	return p.ID(), func(from, to netip.Addr) bool { return own(from, to) && amongServers(from, to) }
}

// interrupt makes servers begin a recovery within a time span.
func (x *injection) interrupt(span time.Duration, name string, links func(from, to netip.Addr) bool) {
	mono.Sleep(x.active, x.between(0, span))
	if p := x.anyNode(); p != nil && x.rnd.IntN(3) == 0 {
		_ = transfer(x, p) // the other faults may prevent it
		return
	}
	x.note("the connections of %s are reset", name)
	x.cluster.Net.Disconnect(links)
}

// hamper delays or stalls packets from some moment within a time span, and for long enough to reach the recovery from an interruption.
func (x *injection) hamper(span time.Duration, name string, links func(from, to netip.Addr) bool) {
	mono.Sleep(x.active, x.between(0, span))
	rule := simnet.Rule{Match: links, Drop: x.rnd.IntN(4) == 0}
	if rule.Drop {
		x.note("the packets of %s are dropped", name)
	} else {
		rule.Delay = x.between(20*time.Millisecond, 200*time.Millisecond).Round(time.Millisecond)
		x.note("the packets of %s take %v", name, rule.Delay)
	}
	defer x.cluster.Net.Impair(rule)()
	mono.Sleep(x.active, span+x.between(0, 800*time.Millisecond))
}
