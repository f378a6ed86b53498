package chaos

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/testkit/launch"
)

const stopGrace = 60 * time.Second

func kill(x *env, n *node) error {
	x.note("kill -9 %s", n.ID())
	n.kill()
	x.hold(0, 3*time.Second)
	return x.restart(n)
}

func killTwo(x *env) error {
	if x.any() == nil {
		return errIdle
	}
	_ = x.any() // beside another fault one may be all that is left
	for _, n := range x.taken {
		x.note("kill -9 %s", n.ID())
		n.kill()
	}
	x.hold(0, 3*time.Second)
	return x.restartAll()
}

func killAll(x *env) error {
	if len(x.all()) == 0 {
		return errIdle
	}
	var wg sync.WaitGroup
	for _, n := range x.taken {
		x.note("kill -9 %s", n.ID())
		wg.Go(n.kill)
	}
	wg.Wait()
	x.hold(0, time.Second)
	return x.restartAll()
}

// restartAll starts the reserved nodes at once: none of them can serve without
// the others.
func (x *env) restartAll() error { return errors.Join(launch.Together(x.taken, x.restart)...) }

func restart(x *env, n *node) error {
	x.note("stop %s", n.ID())
	if err := n.stop(); err != nil {
		return err
	}
	x.hold(0, 2*time.Second)
	return x.restart(n)
}

// stopAll differs from killAll in what comes back: no log is replayed, so every conversation is cold when the backlog arrives.
func stopAll(x *env) error {
	if len(x.all()) == 0 {
		return errIdle
	}
	errs := launch.Together(x.taken, func(n *node) error {
		x.note("stop %s", n.ID())
		return n.stop()
	})
	x.hold(0, 2*time.Second)
	return errors.Join(append(errs, x.restartAll())...)
}

func pause(x *env, n *node) error {
	p := n.process()
	if p == nil {
		return errIdle
	}
	x.note("pause %s", n.ID())
	if err := p.Pause(); err != nil {
		return err
	}
	x.hold(time.Second, 6*time.Second)
	x.note("resume %s", n.ID())
	return p.Resume()
}

func transfer(x *env) error {
	moved := errIdle
	for range 5 {
		s, asked := x.c.Status(x.ctx)
		if asked != nil || len(s.Groups) == 0 {
			continue // another fault leaves nobody to ask
		}
		g := s.Groups[x.rnd.IntN(len(s.Groups))]
		to := x.c.nodes[x.rnd.IntN(len(x.c.nodes))]
		if to.ID() == g.Leader || to.process() == nil {
			continue
		}
		ctx, cancel := context.WithTimeout(x.ctx, 10*time.Second)
		err := x.c.Transfer(ctx, g.Group, to.ID())
		cancel()
		x.note("leadership of group %d goes from %s to %s (%v)", g.Group, g.Leader, to.ID(), err)
		if err == nil {
			moved = nil
		}
		x.hold(50*time.Millisecond, 500*time.Millisecond)
	}
	return moved
}
