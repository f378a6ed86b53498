package main

import (
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/bench/workload"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/check"
	"github.com/chatnode/chatnode/shard/store"
	"github.com/chatnode/chatnode/test/sim"
	"github.com/chatnode/chatnode/test/sim/simdisk"
	"github.com/chatnode/chatnode/test/sim/simnet"
)

// The files of a snapshot that is sent as table files. See shard/store.
const (
	incomingDirs = sim.DataDir + "/state/incoming-"
	pinnedDirs   = sim.DataDir + "/state/pinned-"
	ownTable     = "own.sst" // arrives after all others
	commitRecord = "commit"
)

// copyFaultsMax is the number of times that a schedule forces a copy, for each of which a node must be down for long.
const copyFaultsMax = 2

// copyCounts counts the snapshots of table files that nodes have installed.
type copyCounts struct {
	Installed int
	Resumed   int // with files that an earlier process had received
	Completed int // by the next process, after a crash during the commit
}

func (c *copyCounts) add(more copyCounts) {
	c.Installed, c.Resumed, c.Completed = c.Installed+more.Installed, c.Resumed+more.Resumed, c.Completed+more.Completed
}

// countCopies derives [result.Copies] from the disk operations of a place, whatever has caused the snapshots.
func (r *run) countCopies(p *place) (stop func()) {
	creators := map[string]*sim.Process{} // of received tables and commit records, by their names without a suffix; guarded by r.mu
	return p.Intercept(func(op simdisk.Op, name string) error {
		if !isIncoming(op, name) {
			return nil
		}
		process, disk := p.Process(), p.Disk()
		r.mu.Lock()
		defer r.mu.Unlock()
		switch isRecord := path.Base(name) == commitRecord; {
		case op == simdisk.Create && path.Ext(name) == ".part":
			if _, err := disk.Stat(name); err != nil {
				creators[strings.TrimSuffix(name, ".part")] = process
			}
		case op == simdisk.Rename && isRecord:
			creators[name] = process
		case op == simdisk.Remove && isRecord:
			r.result.Copies.Installed++
			if creators[name] != process {
				r.result.Copies.Completed++
			}
			tables, _ := fs.Glob(disk, path.Dir(name)+"/*-*.sst") // the pattern is valid
			if slices.ContainsFunc(tables, func(table string) bool { return creators[strings.TrimSuffix(table, ".sst")] != creators[name] }) {
				r.result.Copies.Resumed++
			}
		}
		return nil
	})
}

// addCopies adds the fault "copy" to the plans that can send table files.
func (p *plan) addCopies(ownFaults bool) {
	if ownFaults && p.sendsTables() && !p.beyondModel {
		p.faults = append(p.faults, named("copy")...)
	}
	if p.needs(tableCopies) {
		if !slices.Contains(p.features, workload.Amend) {
			p.features = append(p.features, workload.Amend)
		}
	}
}

// sendsTables reports whether the plan's nodes can send table files to each other.
func (p *plan) sendsTables() bool { return p.nodes > 1 && p.logStore == "segment" }

// leaveBehind keeps a follower of the drill's Raft group down until it needs a snapshot. It calls `erase`, whose purge truncates the log, and
// then again, so that the snapshot has a pending purge.
func (d drill) leaveBehind(erase func() error) (p *place, boot func(), err error) {
	var last uint64
	d.eachReplica(func(other *place, at replica, log store.GroupLog, state *store.GroupState) error {
		if at.group == d.group && !at.node.Leads(d.group) && other != d.spare && other.available() {
			applied, _ := state.Applied()
			p, last = other, max(applied, log.LastIndex())
		}
		return nil
	})
	if p == nil {
		return nil, func() {}, errIdle
	}
	boot = p.keepDown()
	p.Kill()
	d.note("kill -9 %s, until it needs a snapshot of group %d", p.ID(), d.group)
	err, behind := erase(), false
	for end := time.Now().Add(eraseWithin); err == nil && !behind; {
		if time.Now().After(end) || !mono.Sleep(d.active, inspectEvery) {
			return p, boot, errIdle
		}
		d.eachReplica(func(_ *place, at replica, log store.GroupLog, _ *store.GroupState) error {
			behind = behind || at.group == d.group && at.node.Leads(d.group) && log.FirstIndex() > last+1
			return nil
		})
	}
	if err == nil {
		err = erase()
	}
	return p, boot, err
}

func isIncoming(_ simdisk.Op, name string) bool { return strings.HasPrefix(name, incomingDirs) }

// afterWrite matches the operations on received tables, once the node has written to one. It stores the name of the latest in `written`.
func afterWrite(written *atomic.Pointer[string]) func(simdisk.Op, string) bool {
	return func(op simdisk.Op, name string) bool {
		matches := isIncoming(op, name) && written.Load() != nil
		if isIncoming(op, name) && op == simdisk.Write && path.Ext(name) == ".part" {
			written.Store(&name)
		}
		return matches
	}
}

// crashReceiver starts a node and crashes it while it receives tables. Sometimes it also corrupts one, which the node must not install.
func (x *injection) crashReceiver(p *place, boot func()) (bootAgain func(), ok bool) {
	var written atomic.Pointer[string]
	bootAgain, ok = x.before(p, x.rnd.IntN(pick(x.rnd, 2, 8)), afterWrite(&written), boot, (*injection).killOrCutPower)
	if !ok || x.rnd.IntN(2) == 0 {
		return bootAgain, ok
	}
	name := *written.Load()
	if _, err := p.Disk().Stat(path.Join(path.Dir(name), commitRecord)); err == nil {
		return bootAgain, true // the tables already count as the replica's own
	}
	for _, file := range []string{name, strings.TrimSuffix(name, ".part") + ".sst"} {
		if info, err := p.Disk().Stat(file); err == nil && info.Size() > 0 && p.Disk().FlipBit(file, x.rnd.Int64N(info.Size()*6)) == nil {
			x.note("%s: %s is corrupt", p.ID(), file)
		}
	}
	return bootAgain, true
}

// crashCommit starts a node, and cuts its power during the commit of a snapshot, after a number of its ingestions.
func (x *injection) crashCommit(p *place, ingestions int64, boot func()) (bootAgain func(), ok bool) {
	var committing atomic.Bool
	var left atomic.Int64
	left.Store(ingestions)
	return x.before(p, 0, func(op simdisk.Op, name string) bool {
		if isIncoming(op, name) && path.Base(name) == commitRecord {
			return committing.Swap(true) && op == simdisk.Remove
		}
		return committing.Load() && op == simdisk.Sync && strings.HasPrefix(name, sim.DataDir+"/state/MANIFEST") && left.Add(-1) < 0
	}, boot, (*injection).cutPower)
}

// crashSender crashes a node that has pinned tables.
func (x *injection) crashSender(receiver *place) (boot func()) {
	for _, p := range x.nodes {
		if pinned, _ := fs.Glob(p.Disk(), pinnedDirs+"*"); p != receiver && len(pinned) > 0 && p.available() { // the pattern is valid
			return x.killOrCutPower(p)
		}
	}
	return func() {}
}

// stall drops the packets between a node and its peers.
func (x *injection) stall(p *place) (heal func()) {
	x.note("%s reaches no other server", p.ID())
	links := simnet.Between(p.Host, x.otherHosts(p)...)
	heal = x.cluster.Net.Impair(simnet.Rule{Match: links, Drop: true})
	x.cluster.Net.Disconnect(links) // or the rest of a small snapshot would already be in the receive buffer
	return heal
}

// interruptCopy makes a node need a snapshot, perhaps during a slot move, and interrupts that once or twice.
func interruptCopy(x *injection) error {
	d, err := x.newDrill()
	if err != nil || len(x.nodes) < 3 || x.injected(x.name) >= copyFaultsMax {
		return errIdle
	}
	if x.plan.needs(slotMoves) && moveSlots(x) == nil {
		x.someStep()
	}
	p, end, err := d.leaveBehind(func() error {
		x.load.DeleteRecent(x.active, d.room)
		return nil
	})
	defer func() { end() }()
	if err != nil {
		return err
	}
	var interrupted, ok bool
	if x.rnd.IntN(2) == 0 {
		end, interrupted = x.crashReceiver(p, end)
	}
	switch x.rnd.IntN(5) {
	case 0:
		boot := end
		end = func() {}
		return x.failOnce(p, pick(x.rnd, simdisk.Write, simdisk.Sync), incomingDirs, boot)
	case 1:
		end, ok = x.crashCommit(p, x.rnd.Int64N(4), end)
	default:
		fault := pick(x.rnd, (*injection).crashSender, (*injection).stall, (*injection).exhaustDisk)
		end, ok = x.before(p, x.rnd.IntN(4), afterWrite(new(atomic.Pointer[string])), end, fault)
	}
	if !interrupted && !ok {
		return errIdle
	}
	x.last(diskFaultMax)
	return nil
}

func (x *injection) exhaustDisk(p *place) (heal func()) { return x.fillDisk(p, 1<<20) }

// resumeCopy kills a node while it receives a snapshot, and cuts its power while it commits the resumed one.
func (d drill) resumeCopy() error {
	p, boot, err := d.leaveBehind(d.erase)
	if err == nil {
		boot, _ = d.before(p, 0, afterWrite(new(atomic.Pointer[string])), boot, (*injection).killProcess)
		boot, _ = d.crashCommit(p, 1+d.rnd.Int64N(2), boot)
	}
	boot()
	return err
}

// abandonCopy restarts and cuts off a node that has received all tables, and deletes messages in them. Their text must leave the
// received and the pinned files in time.
func (d drill) abandonCopy() error {
	p, heal, err := d.leaveBehind(d.erase)
	defer func() { heal() }()
	if err != nil {
		return err
	}
	last := fmt.Sprint(incomingDirs, d.group, "/", ownTable)
	heal, stalled := d.before(p, 0, func(_ simdisk.Op, name string) bool { return name == last }, heal, func(x *injection, p *place) func() {
		x.killProcess(p)()
		return x.stall(p)
	})
	if !stalled {
		return nil
	}
	if err := d.erase(); err != nil {
		return err
	}
	mono.Sleep(d.active, eraseWithin)
	for _, n := range locate(d.nodes)() {
		files, err := d.load.FilesWithErased(n)
		files = slices.DeleteFunc(files, func(name string) bool {
			name = path.Join(sim.DataDir, name)
			return !strings.HasPrefix(name, incomingDirs) && !strings.HasPrefix(name, pinnedDirs)
		})
		if d.require(check.KeptText, err) && len(files) > 0 {
			d.violate(check.KeptText, "an erased text is in %q of %s", files, n.Node)
		}
	}
	return nil
}
