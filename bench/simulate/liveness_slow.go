package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/test/sim/simnet"
)

const (
	slowNodeMax = 30 * time.Second       // until the clients of the other servers are back within twice their usual latency
	noticeable  = 200 * time.Millisecond // a node that adds this much to the latency of other servers' clients must be named

	// A lagging node needs 16 s to catch up.
	backlogBytes     = 1 << 20
	catchUpBandwidth = 64 << 10
)

func stayLossy(x *injection, p *place) error {
	percent := 15 + x.rnd.IntN(16)
	return x.outlast(p, func(*probe) error { return nil }, func() func() {
		x.note("%s loses %d%% of the packets to and from other servers", p.ID(), percent)
		return p.SlowNetwork(simnet.Rule{Match: amongServers, Loss: float64(percent) / 100})
	})
}

func stayThrottled(x *injection, p *place) error {
	kbit := pick(x.rnd, 64, 128)
	return x.outlast(p, func(p *probe) error { p.textBytes = 2 << 10; return nil }, func() func() {
		x.note("%s exchanges %d kbit/s with other servers", p.ID(), kbit)
		return p.SlowNetwork(simnet.Rule{Match: amongServers, BytesPerSecond: kbit * 1000 / 8})
	})
}

func staySlowToRead(x *injection, p *place) error {
	d := x.between(100*time.Millisecond, 500*time.Millisecond).Round(time.Millisecond)
	return x.outlast(p, func(p *probe) error { return p.archive(x.active) }, func() func() {
		x.note("a table read of %s takes %v", p.ID(), d)
		return p.SlowReads(d)
	})
}

// outlast makes one node slow after it has prepared the probes. The clients of the other servers must recover, and the
// status must name the node.
func (x *injection) outlast(slow *place, prepare func(*probe) error, apply func() (remove func())) error {
	all, err := x.connectProbes(x.active)
	defer all.close()
	if err != nil {
		return err
	}
	if err := errors.Join(launch.Together(all, prepare)...); err != nil {
		return err
	}
	var own, others probes
	for _, p := range all {
		if p.server == slow {
			own = append(own, p)
		} else {
			others = append(others, p)
		}
	}
	usual, err := all.run(x.active, 2*time.Second, x.plan.scaled(pauseMax))
	if err != nil {
		return fmt.Errorf("before the fault, %w", err)
	}
	defer apply()()
	ctx, cancel := context.WithCancel(x.active)
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		_, _ = own.run(ctx, time.Hour, time.Hour) // nothing is promised to them
	}()
	defer func() { cancel(); <-stopped }()

	within := x.plan.scaled(slowNodeMax)
	err = others.awaitLatency(x.active, within, within, 2*usual)
	if x.requireService(err) && slices.ContainsFunc(others, func(p *probe) bool { return p.longest > usual+noticeable }) {
		x.require(ruleHealth, x.checkNamed(slow))
	}
	return nil
}

// checkNamed requires that the status on another node names the slow node, and calls no other slow.
func (x *injection) checkNamed(slow *place) error {
	var status struct{ Reasons []string }
	asked := x.otherNode(slow)
	if err := x.cluster.Call(x.active, http.MethodGet, "http://"+asked.Client()+"/v1/admin/status", nil, &status); err != nil {
		return fmt.Errorf("%s: %w", x.name, err)
	}
	reasons := strings.Join(status.Reasons, "\n")
	blamesAnother := slices.ContainsFunc(x.nodes, func(p *place) bool {
		return p != slow && (strings.Contains(reasons, "node "+p.ID()+" is slow") || strings.Contains(reasons, "node "+p.ID()+" has a slow disk"))
	})
	if blamesAnother || !strings.Contains(reasons, "node "+slow.ID()+" ") { // a starved node may also count as lagging or unreachable
		return fmt.Errorf("%s: %s is the slow node, but the status on %s has the reasons %q", x.name, slow.ID(), asked.ID(), status.Reasons)
	}
	x.note("the status on %s has the reasons %q", asked.ID(), status.Reasons)
	return nil
}

// staySlowQuorum leaves a quorum that needs a slow disk.
func staySlowQuorum(x *injection, p *place) error {
	probes, err := x.connectProbes(x.active)
	defer probes.close()
	if err != nil {
		return err
	}
	d := x.between(300*time.Millisecond, 1200*time.Millisecond).Round(time.Millisecond)
	x.note("a sync of %s takes %v", p.ID(), d)
	defer p.SlowSyncs(d)()
	if _, err = probes.run(x.active, x.between(probeEvery, noticeMax), lossPauseMax); err == nil {
		defer x.crash(x.otherNode(p))()
		_, err = probes.run(x.active, noticeMax, lossPauseMax)
	}
	x.requireService(err)
	return nil
}

// stayBehind leaves a quorum that needs a node with a backlog and a slow link.
func stayBehind(x *injection, p *place) error {
	return x.withBacklog(p, func(probes probes, restart, _ func()) error {
		defer x.crash(x.otherNode(p))()
		restart()
		_, err := probes.run(x.active, probeEvery, 2*lossPauseMax) // a snapshot also has the earlier messages
		return err
	})
}

// stayRollout stops the next node as an orchestrator would: as soon as the previous one passes its readiness probe.
func stayRollout(x *injection, p *place) error {
	return x.withBacklog(p, func(probes probes, restart, heal func()) error {
		restart()
		if x.awaitProbe(p, 2*backlogBytes/catchUpBandwidth*time.Second) != nil { // a node that counts as slow does not pass
			x.note("the link of %s is fast again", p.ID())
			heal()
			if err := x.awaitProbe(p, settleMax); err != nil {
				return err
			}
		}
		defer x.crash(x.otherNode(p))()
		_, err := probes.run(x.active, probeEvery, x.plan.scaled(pauseMax))
		return err
	})
}

func (x *injection) awaitProbe(p *place, limit time.Duration) error {
	ctx, cancel := context.WithTimeout(x.active, limit)
	defer cancel()
	return launch.Until(ctx, "the readiness of "+p.ID(), func() error {
		return x.cluster.Call(ctx, http.MethodGet, "http://"+p.Client()+"/readyz?caught_up", nil, nil)
	})
}

// withBacklog lets a node miss many messages, and limits its bandwidth until heal is called. The node stays down until serve restarts it. An error from serve
// means that clients were not served.
func (x *injection) withBacklog(p *place, serve func(_ probes, restart, heal func()) error) error {
	probes, err := x.connectProbes(x.active)
	defer probes.close()
	if err != nil {
		return err
	}
	restart := x.crash(p)
	const textBytes = 16 << 10
	if err := errors.Join(launch.Together(probes, func(p *probe) (err error) {
		for sent := 0; sent < backlogBytes/len(probes) && err == nil; sent += textBytes {
			_, err = p.send(x.active, textBytes)
		}
		return err
	})...); err != nil {
		restart()
		return err
	}
	x.note("%s has missed %d KiB, and exchanges %d KiB/s with other servers", p.ID(), backlogBytes>>10, catchUpBandwidth>>10)
	heal := p.SlowNetwork(simnet.Rule{Match: amongServers, BytesPerSecond: catchUpBandwidth})
	defer heal()
	x.requireService(serve(probes, restart, heal))
	return nil
}
