package chaos

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/chatnode/chatnode/internal/testkit/fault/atrest"
	"github.com/chatnode/chatnode/internal/testkit/launch"
)

// clone: a copy of a running node, started at another address, must stop, and the original must go on. Half of the time the original
// is paused when the copy starts.
func clone(x *env, n *node) error {
	p := n.process()
	if p == nil || !x.take(x.c.spare) {
		return errIdle
	}
	return x.withImage(n, x.c.spare, func(copied *node) error {
		if x.rnd.IntN(2) == 0 {
			x.note("start a copy of %s", n.ID())
			return x.mustBeRejected(copied)
		}
		x.note("pause %s and start a copy of it", n.ID())
		if err := p.Pause(); err != nil {
			return err
		}
		rejected := make(chan error, 1)
		go func() { rejected <- x.mustBeRejected(copied) }()
		x.hold(time.Second, 5*time.Second)
		return errors.Join(p.Resume(), <-rejected)
	})
}

// oldImage: a node that returns from an earlier image of its disk must stop, and its real data directory must still be accepted.
func oldImage(x *env, n *node) error {
	return x.withImage(n, n, func(copied *node) error {
		x.hold(4*time.Second, 6*time.Second)
		n.kill()
		// Peers recognize the image by what the node has written since, or by a later start.
		if x.rnd.IntN(2) == 0 || x.ctx.Err() != nil {
			if err := x.restart(n); err != nil {
				return err
			}
			n.kill()
		}
		x.note("start %s from an older image", n.ID())
		return errors.Join(x.mustBeRejected(copied), x.restart(n))
	})
}

// withImage copies the data directory of the running node n as a disk snapshot would, and calls fn with a node that runs on the copy
// at the addresses of at.
func (x *env) withImage(n, at *node, fn func(copied *node) error) error {
	p := n.process()
	if p == nil {
		return errIdle
	}
	base := filepath.Join(x.cfg.Dir, fmt.Sprintf("image-%d-%x", n.place, x.rnd.Uint32()))
	copied := &node{place: at.place, c: x.c, host: at.host, base: base, log: base + ".log", client: at.client, peer: at.peer, id: n.ID()}
	copied.cgroup = at.cgroup
	copied.old.Store(n.old.Load())
	defer os.RemoveAll(base) //nolint:errcheck // the run's directory is removed as a whole
	x.note("copy the data of %s", n.ID())
	if err := p.Pause(); err != nil {
		return err
	}
	failed := atrest.Copy(n.data(), copied.data())
	if err := p.Resume(); err != nil {
		return err
	}
	if errors.Is(failed, os.ErrNotExist) { // a system call that was under way has removed a file
		return errIdle
	}
	if failed != nil {
		return failed
	}
	return fn(copied)
}

// mustBeRejected starts a node on a copied data directory.
func (x *env) mustBeRejected(copied *node) error {
	defer copied.kill()
	err := copied.start(context.WithoutCancel(x.ctx), false, "")
	if err == nil && !copied.endsWithin(refuseMax) {
		return fmt.Errorf("a copy of %s was admitted", copied.ID())
	}
	if err != nil && !errors.Is(err, launch.ErrEnded) {
		return fmt.Errorf("a copy of %s neither stops nor starts: %w", copied.ID(), err)
	}
	log, err := os.ReadFile(copied.log)
	if err == nil && !strings.Contains(string(log), "Nothing was deleted") {
		err = fmt.Errorf("a copy of %s stopped without saying that it is one: see %s", copied.ID(), copied.log)
	}
	return err
}
