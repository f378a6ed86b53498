package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/permanent"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
	"github.com/chatnode/chatnode/test/sim"
	"github.com/chatnode/chatnode/test/sim/simdisk"
)

// membership lets the spare machine join as a new node, and removes it again.
func membership(x *injection) error {
	p, inUse := x.spare, false
	p.change(func() { inUse, p.mayFail = p.mayFail, true })
	if inUse {
		return errIdle
	}
	defer p.allowFailure(false)
	p.Install(x.cluster.NewID(), simdisk.New())
	x.note("%s joins", p.ID())
	p.change(func() { p.downs, p.refusal = p.downs-1, nil })
	err := launch.Until(x.repair, "the join of "+p.ID(), func() error { return x.knownToAll(p) })
	if err = errors.Join(err, p.refused()); err == nil {
		x.last(10 * time.Second)
		x.note("%s is removed", p.ID())
		err = x.cluster.Remove(x.repair, p.ID())
	}
	p.keepDown()
	p.Kill()
	return err
}

// knownToAll returns nil if a node has joined, and no running node would respond that it is not a member.
func (x *injection) knownToAll(p *place) error {
	if !p.Serving() {
		return errors.New("it is still starting")
	}
	for _, other := range x.nodes {
		if m, _ := datadir.ReadMap(other.Disk(), sim.DataDir); m != nil { // a node without a readable map is not serving
			if _, ok := m.Node(shard.NodeID(p.ID())); !ok && other.Serving() {
				return fmt.Errorf("%s does not know it", other.ID())
			}
		}
	}
	return nil
}

// replace removes a node from the cluster, and lets its machine join as a new one.
func (x *injection) replace(p *place) error {
	for !x.take(rightClocks) && mono.Sleep(x.repair, time.Second) { // one wrong clock of two is not a minority
	}
	x.note("%s is removed", p.ID())
	err := x.cluster.Remove(x.repair, p.ID())
	release := p.keepDown()
	p.Kill()
	if err == nil {
		p.Install(x.cluster.NewID(), simdisk.New())
		x.note("%s takes its place", p.ID())
		p.change(func() { p.refusal = nil })
	}
	release()
	return err
}

// awaitRepair waits until the cluster is healthy with the damaged node, and has stayed so for a scrub. A node gives up if other faults keep
// it from a majority, and is then restarted, as its error advises. It is replaced only if it reports the loss of acknowledged entries.
func (x *injection) awaitRepair(p *place) error {
	defer p.allowFailure(false)
	var healthy *sim.Process
	var since time.Time
	for mono.Sleep(x.repair, time.Second) {
		if refusal := p.refused(); errors.Is(refusal, store.ErrPromise) {
			if err := x.replace(p); err != nil {
				return err
			}
		} else if refusal != nil {
			p.change(func() { p.refusal = nil })
		}
		switch process := p.Process(); {
		case process == nil || !p.Serving():
		case process != healthy:
			healthy, since = process, time.Now()
		case time.Since(since) > scrubEvery+time.Second && x.isHealthy():
			x.note("%s is repaired", p.ID())
			return nil
		}
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(x.repair), askMax)
	defer cancel()
	return errors.Join(fmt.Errorf("%s is not repaired %v after the last fault", p.ID(), repairMax), x.cluster.AwaitHealthy(ctx))
}

func (x *injection) isHealthy() bool {
	s, err := x.cluster.Status(x.repair)
	return err == nil && s.Health == "healthy"
}

func removeNode(x *injection, p *place) error {
	if p == x.spare {
		return errIdle
	}
	p.allowFailure(true)
	if err := x.replace(p); err != nil {
		return err
	}
	return x.awaitRepair(p)
}

func wipe(x *injection, p *place) error {
	if p == x.spare {
		return errIdle
	}
	release := p.keepDown()
	p.allowFailure(true)
	p.Kill()
	x.note("%s loses its disk", p.ID())
	p.Install(p.ID(), simdisk.New())
	release()
	mono.Sleep(x.repair, 5*time.Second)
	if p.Serving() {
		return fmt.Errorf("%s joined again under its old ID with an empty data directory", p.ID())
	}
	return removeNode(x, p)
}

// flipBit corrupts a random file that the node reads back.
func (x *injection) flipBit(p *place) bool {
	const table = "state/*.sst"
	disk := p.Disk()
	pattern := pick(x.rnd, table, table, table, "state/MANIFEST-*", "log-*/*.log", "log-*/*.log", "search/*.sst", "search/MANIFEST-*",
		"promises", "map", "identity", "incarnation", "identity.copy", "peer.pem", "clock")
	files, _ := fs.Glob(disk, path.Join(sim.DataDir, pattern)) // the patterns are valid
	if len(files) == 0 {
		return false
	}
	file := pick(x.rnd, files...)
	content, _ := fs.ReadFile(disk, file) // a file that has just been deleted counts as empty
	// Corruption in the last record of a log is indistinguishable from a write that a crash has interrupted.
	bits := int64(len(bytes.TrimRight(content, "\x00"))) * 8 * 3 / 4
	if bits == 0 {
		return false
	}
	bit := x.rnd.Int64N(bits)
	p.allowFailure(true)
	x.note("%s: byte %d of %s is corrupt", p.ID(), bit/8, file)
	return disk.FlipBit(file, bit) == nil
}

func corrupt(x *injection, p *place) error {
	if p == x.spare {
		return errIdle
	}
	release := p.keepDown()
	p.Kill()
	x.note("kill -9 %s", p.ID())
	flipped := x.flipBit(p)
	release()
	if !flipped {
		return errIdle
	}
	return x.awaitRepair(p)
}

func rot(x *injection, p *place) error {
	if p == x.spare || !x.flipBit(p) {
		return errIdle
	}
	mono.Sleep(x.active, x.between(0, 2*scrubEvery))
	_ = restart(x, p) // most files are read only during a start
	return x.awaitRepair(p)
}

// rollback keeps the promises file, which a graceful stop brings up to date, and by which the node must notice the loss.
func rollback(x *injection, p *place) error {
	if p == x.spare {
		return errIdle
	}
	old := p.Disk().Clone()
	mono.Sleep(x.active, x.between(0, 8*time.Second))
	process := p.Process()
	if process == nil || !p.Serving() || !p.available() {
		return errIdle
	}
	release := p.reserve()
	x.note("stop %s", p.ID())
	stores, _ := fs.Glob(old, sim.DataDir+"/log-*")
	if process.Stop() != nil || len(stores) == 0 {
		release()
		return errIdle
	}
	x.note("%s gets an older log and state", p.ID())
	p.allowFailure(true)
	err := errors.Join(p.Disk().Copy(stores[0], old, stores[0]), p.Disk().Copy(sim.DataDir+"/state", old, sim.DataDir+"/state"))
	release()
	return errors.Join(err, x.awaitRepair(p))
}

// mustExit starts a process on a copy of a node's disk, which the other nodes must reject.
func mustExit(m *sim.Machine) error {
	defer m.Kill()
	process := m.Start()
	select {
	case <-process.Exited():
	case <-time.After(15 * time.Second):
		return fmt.Errorf("a copy of %s was admitted", m.ID())
	}
	if err := process.Wait(); !permanent.Is(err) {
		return errors.Join(fmt.Errorf("a copy of %s exited without a permanent error", m.ID()), err)
	}
	return nil
}

func clone(x *injection, p *place) error {
	if p == x.spare || !x.isHealthy() {
		return errIdle
	}
	x.note("start a copy of %s", p.ID())
	m := x.cluster.AddMachine()
	m.Install(p.ID(), p.Disk().Clone())
	return mustExit(m)
}

// oldImage also requires that the node's real disk is still accepted afterwards.
func oldImage(x *injection, p *place) error {
	if p == x.spare || !x.isHealthy() {
		return errIdle
	}
	image := p.Disk().Clone()
	x.note("take an image of %s, and restart it", p.ID())
	defer p.reserve()()
	p.Kill()
	if err := p.Start().AwaitReady(x.repair); err != nil { // peers recognize the image by this later start
		return err
	}
	p.Kill()
	current := p.Disk()
	defer p.Install(p.ID(), current)
	x.note("start %s from the image", p.ID())
	p.Install(p.ID(), image)
	p.Start()
	p.harm()
	return mustExit(p.Machine)
}
