package chaos

import (
	"errors"
	"fmt"
	"syscall"
	"time"

	"github.com/chatnode/chatnode/internal/testkit/fault/faultfs"
	"github.com/chatnode/chatnode/internal/testkit/launch"
)

// cut takes the power from one node and brings its disk back as it survived.
func (x *env) cut(n *node) error {
	n.mayEnd("power cut")
	err := n.disk.Cut()
	n.kill()
	return errors.Join(err, n.disk.Restore())
}

func power(x *env, n *node) error {
	x.note("power cut of %s", n.ID())
	if err := x.cut(n); err != nil {
		return err
	}
	x.hold(0, 3*time.Second)
	return x.restart(n)
}

func powerAll(x *env) error {
	nodes := x.all()
	if len(nodes) == 0 {
		return errIdle
	}
	x.note("power cut of all nodes")
	if err := errors.Join(launch.Together(nodes, x.cut)...); err != nil {
		return err
	}
	return x.restartAll()
}

// fullRest is what a full disk leaves free: less than the nodes' reserve.
const fullRest = 1 << 20

func full(x *env, n *node) error {
	x.note("disk of %s is full", n.ID())
	n.mayEnd("disk full")
	if err := n.disk.Fill(fullRest); err != nil {
		return err
	}
	x.hold(2*time.Second, 8*time.Second)
	x.note("disk of %s has space again", n.ID())
	if err := n.disk.Free(); err != nil {
		return err
	}
	return x.revive(n)
}

// dyingMax is how long a process may take to end after the fault that ends it
// is over.
const dyingMax = 3 * time.Second

// revive brings back a node that a disk fault has, or may have, ended.
func (x *env) revive(n *node) error {
	if !n.endsWithin(dyingMax) {
		n.mayEnd("")
		return nil
	}
	n.kill()
	return x.restart(n)
}

// fatal sets a rule that must end the process once it acts.
func (x *env) fatal(n *node, rule *faultfs.Rule, what string) error {
	if n.process() == nil {
		return errIdle
	}
	x.note("%s: %s", n.ID(), what)
	n.mayEnd(what)
	rule.Spare = "files" // there it ends an upload, not the node
	n.files.Set(rule)
	x.hold(5*time.Second, 10*time.Second)
	survived := rule.Acted() && !n.endsWithin(30*time.Second)
	n.files.Clear()
	if survived {
		return fmt.Errorf("%s goes on after: %s", n.ID(), what)
	}
	return x.relieve(n, rule)
}

// relieve brings the node back after a rule that was set for it. A rule that did not
// act excuses nothing.
func (x *env) relieve(n *node, rule *faultfs.Rule) error {
	n.files.Clear()
	if !rule.Acted() {
		n.mayEnd("")
	}
	if err := x.revive(n); err != nil {
		return err
	}
	if !rule.Acted() {
		return errIdle // the node did nothing of the kind meanwhile
	}
	return nil
}

func fsyncFails(x *env, n *node) error {
	return x.fatal(n, &faultfs.Rule{Op: faultfs.Fsync, Glob: "*", Skip: int64(x.rnd.IntN(50)), Times: 1, Errno: syscall.EIO}, "an fsync fails")
}

// tornWrite fails two writes: the kernel passes a large write on in pieces, and
// where a later piece fails the process learns of a short write only. It tries the
// rest again, and would get through.
func tornWrite(x *env, n *node) error {
	rule := &faultfs.Rule{Op: faultfs.Write, Glob: "*", Skip: int64(x.rnd.IntN(50)), Times: 2, Errno: syscall.EIO, Short: 1 + x.rnd.IntN(200)}
	return x.fatal(n, rule, "a write is torn")
}

func noSpace(x *env, n *node) error {
	x.note("writes of %s find no space", n.ID())
	n.mayEnd("no space")
	rule := &faultfs.Rule{Op: faultfs.Write, Glob: "*", Skip: int64(x.rnd.IntN(50)), Errno: syscall.ENOSPC}
	n.files.Set(rule)
	x.hold(time.Second, 4*time.Second)
	return x.relieve(n, rule)
}

func slowDisk(x *env, n *node) error {
	d := time.Duration(50+x.rnd.IntN(450)) * time.Millisecond
	x.note("an fsync of %s takes %v", n.ID(), d)
	n.mayEnd("slow disk") // the watchdog may end it
	rule := &faultfs.Rule{Op: faultfs.Fsync, Glob: "*", Delay: d}
	n.files.Set(rule)
	x.hold(3*time.Second, 10*time.Second)
	return x.relieve(n, rule)
}

func stallDisk(x *env, n *node) error {
	x.note("an fsync of %s takes 10 s", n.ID())
	n.mayEnd("stalled disk")
	rule := &faultfs.Rule{Op: faultfs.Fsync, Glob: "*", Times: 1, Delay: 10 * time.Second}
	n.files.Set(rule)
	x.hold(11*time.Second, 13*time.Second)
	return x.relieve(n, rule)
}
