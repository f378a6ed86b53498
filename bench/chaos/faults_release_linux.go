package chaos

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
)

// switchRelease restarts a node or front-end with the old or the new binary. It is killed half of the time, so that one release has
// to replay the log of the other.
func (x *env) switchRelease(n *node, old bool) error {
	x.note("%s: %s switches its binary", x.name, n.ID())
	if x.rnd.IntN(2) == 0 {
		n.kill()
	} else if err := n.stop(); err != nil {
		return err
	}
	n.old.Store(old)
	return x.restart(n)
}

// onRelease returns the nodes and front-ends that use the old or the new binary.
func (c *cluster) onRelease(old bool) []*node {
	return slices.DeleteFunc(slices.Concat(c.nodes, c.fronts), func(n *node) bool { return n.old.Load() != old })
}

// upgrade upgrades up to two processes. It outpaces downgrade, so that either release gets to be the majority.
func upgrade(x *env) error {
	result := errIdle
	for range 1 + x.rnd.IntN(2) {
		n := x.anyOf(x.c.onRelease(true))
		if n == nil {
			break
		}
		if result = x.switchRelease(n, false); result != nil {
			break
		}
	}
	return result
}

func downgrade(x *env) error {
	if x.c.finalized.Load() {
		return errIdle
	}
	n := x.anyOf(x.c.onRelease(false))
	if n == nil {
		return errIdle
	}
	return x.switchRelease(n, true)
}

// finalize completes the rolling upgrade and raises the feature level. It leaves the first half of the load to the mixed cluster.
func finalize(x *env) error {
	if time.Duration(x.now()) < x.cfg.Load/2 || x.c.finalized.Swap(true) {
		return errIdle
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(x.ctx), repairMax)
	defer cancel()
	for len(x.c.onRelease(true)) > 0 {
		if n := x.anyOf(x.c.onRelease(true)); n != nil {
			if err := x.switchRelease(n, false); err != nil {
				return err
			}
			x.release() // the other fault of a pair may strike it
		} else if !mono.Sleep(ctx, 100*time.Millisecond) {
			return errors.New("another fault does not release the nodes that need an upgrade")
		}
	}
	x.note("finalize the upgrade")
	return x.c.Finalize(ctx)
}
