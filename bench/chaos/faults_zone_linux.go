package chaos

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/launch"
)

const (
	placementRest   = 2 * time.Second  // without a change to the placement map, after which no replica is about to move
	zoneFailoverMax = 15 * time.Second // for the other zones to elect leaders
)

// zone is the node's zone in runs that need zones. From four nodes on, the three zones are unequal.
func (n *node) zone() string { return string("abcaabca"[n.place-1]) }

// killZone kills all nodes of one zone. The other zones must keep a leader for every Raft group.
func killZone(x *env) error {
	if len(x.all()) < len(x.c.nodes) || !x.awaitPlacement() {
		return errIdle
	}
	zone := x.c.nodes[x.rnd.IntN(len(x.c.nodes))].zone()
	for _, n := range x.taken {
		if n.zone() == zone {
			x.note("kill -9 %s of zone %s", n.ID(), zone)
			n.kill()
		}
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(x.ctx), zoneFailoverMax)
	defer cancel()
	// Counting the reachable voters exposes a leader that has not yet noticed the loss of its quorum.
	err := launch.Until(ctx, "a leader and a quorum for every Raft group", func() error {
		s, err := x.c.Status(ctx)
		for _, g := range s.Groups {
			if g.Leader == "" || g.RunningVoters() <= len(g.Replicas)/2 {
				return fmt.Errorf("group %d has leader %q and %d of %d voters", g.Group, g.Leader, g.RunningVoters(), len(g.Replicas))
			}
		}
		return err
	})
	if err != nil {
		err = fmt.Errorf("the loss of zone %s stopped the cluster: %w", zone, err)
	}
	x.hold(time.Second, 3*time.Second)
	return errors.Join(err, x.restartAll())
}

// awaitPlacement waits until no replica is being moved, because a zone may hold half of the votes between two steps of
// a move. It reports false if the load ends first.
func (x *env) awaitPlacement() bool {
	var epoch uint64
	for {
		s, err := x.c.Status(x.ctx)
		if err == nil && s.Epoch == epoch && !slices.ContainsFunc(s.Groups, func(g launch.Group) bool { return g.RunningVoters() < len(g.Replicas) }) {
			return true
		}
		epoch = s.Epoch
		if !mono.Sleep(x.ctx, placementRest) {
			return false
		}
	}
}
