package main

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/test/sim/simdisk"
	"github.com/chatnode/chatnode/test/sim/simnet"
)

const downtimeMax = 4 * time.Second

func kill(x *injection, p *place) error {
	defer p.keepDown()()
	if !p.Kill() {
		return errIdle
	}
	x.note("kill -9 %s", p.ID())
	x.last(downtimeMax)
	return nil
}

func restart(x *injection, p *place) error {
	defer p.keepDown()()
	process := p.Process()
	if process == nil {
		return errIdle
	}
	x.note("stop %s", p.ID())
	_ = process.Stop() // the supervisor judges the error
	x.last(downtimeMax)
	return nil
}

// cutPower silences a machine and discards unsynced writes, until boot is called.
func (x *injection) cutPower(p *place) (boot func()) {
	release, reconnect := p.keepDown(), x.cluster.Net.Impair(simnet.Rule{Match: simnet.Between(p.Host), Drop: true})
	survival := pick(x.rnd, 0, 0, 0.5, 0.9)
	p.LosePower(x.rnd, survival)
	x.note("%s loses power, and keeps %.0f%% of its unsynced writes", p.ID(), 100*survival)
	return func() { reconnect(); release() }
}

func power(x *injection, p *place) error {
	defer x.cutPower(p)()
	x.last(downtimeMax)
	return nil
}

func crashPoint(x *injection, p *place) error {
	// Most operations are writes and syncs of the Raft log, so choosing a kind first reaches the rare ones.
	kind := pick(x.rnd, simdisk.Create, simdisk.Write, simdisk.Sync, simdisk.Rename, simdisk.Remove)
	return x.crashAfter(p, x.rnd.IntN(8), func(op simdisk.Op) bool { return op == kind }, func() {})
}

func crashDuringRestart(x *injection, p *place) error {
	process, graceful := p.Process(), x.rnd.IntN(2) == 0
	if process == nil {
		return errIdle
	}
	return x.crashAfter(p, x.rnd.IntN(100), func(simdisk.Op) bool { return true }, func() {
		x.note("restart %s", p.ID())
		if graceful {
			_ = process.Stop() // the supervisor judges the error
		} else {
			p.Kill()
		}
	})
}

// crashAfter calls begin, lets skip matching disk operations pass, and crashes the node just before the next one.
func (x *injection) crashAfter(p *place, skip int, matches func(simdisk.Op) bool, begin func()) error {
	boot, ok := x.before(p, skip, func(op simdisk.Op, _ string) bool { return matches(op) }, begin, (*injection).killOrCutPower)
	if !ok {
		return errIdle
	}
	defer boot()
	x.last(downtimeMax / 2)
	return nil
}

// killOrCutPower crashes a node in one of the two ways, until boot is called.
func (x *injection) killOrCutPower(p *place) (boot func()) {
	if x.rnd.IntN(3) > 0 {
		return x.cutPower(p)
	}
	return x.killProcess(p)
}

// killProcess kills a node, which stays down until boot is called.
func (x *injection) killProcess(p *place) (boot func()) {
	boot = p.keepDown()
	p.Kill()
	x.note("kill -9 %s", p.ID())
	return boot
}

// before calls begin, lets skip matching disk operations of a node pass, and applies a fault just before the next one. The fault must not
// wait. If no such operation occurs within a few seconds, ok is false and heal does nothing.
func (x *injection) before(
	p *place, skip int, matches func(simdisk.Op, string) bool, begin func(), apply func(*injection, *place) (heal func()),
) (heal func(), ok bool) {
	var left atomic.Int64
	left.Store(int64(skip))
	var once sync.Once // decides between the fault and giving up
	applied, own := make(chan func(), 1), x.fork()
	defer p.Intercept(func(op simdisk.Op, path string) error {
		if !matches(op, path) || left.Add(-1) >= 0 || !p.available() {
			return nil
		}
		once.Do(func() {
			own.note("%s is about to %s %s", p.ID(), op, path)
			applied <- apply(own, p)
		})
		return nil
	})()
	begin()
	for deadline := time.Now().Add(5 * time.Second); len(applied) == 0 && time.Now().Before(deadline) && mono.Sleep(x.active, 250*time.Millisecond); {
	}
	once.Do(func() { close(applied) })
	if heal, ok = <-applied; !ok {
		return func() {}, false
	}
	return heal, true
}
