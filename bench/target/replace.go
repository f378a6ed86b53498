package target

import (
	"context"
	"errors"
	"fmt"
	"os"

	"golang.org/x/sync/errgroup"
)

// Cut drops the packets that a server receives from its peers (in), those that it sends to them (out), or both. It requires
// [Config.Network]. The load still reaches every server.
func (t *Target) Cut(n *Node, peers []*Node, in, out bool) error {
	if t.network == nil {
		return errors.New("the cluster was not started in network namespaces")
	}
	var cuts errgroup.Group // concurrent, so that the links fail at nearly the same time
	for _, peer := range peers {
		if in && peer != n {
			cuts.Go(func() error { return t.network.drop(peer.place, n.place) })
		}
		if out && peer != n {
			cuts.Go(func() error { return t.network.drop(n.place, peer.place) })
		}
	}
	return cuts.Wait()
}

// Heal takes back every cut.
func (t *Target) Heal() error {
	if t.network == nil {
		return nil
	}
	return t.network.heal()
}

// Replace lets a new node join, removes the old one from the cluster, and
// returns when every group has its replicas again. The old process is ended
// once the cluster knows it no more, and its data is deleted.
func (t *Target) Replace(ctx context.Context, old *Node) (*Node, error) {
	if old.process == nil || len(t.Nodes) < 2 {
		return nil, errors.New("replace: needs a spawned cluster of several nodes")
	}
	via := t.Nodes[0]
	if via == old {
		via = t.Nodes[1]
	}
	n, err := t.newNode(old.place, "join", "--peer", via.peer)
	if err != nil {
		return nil, fmt.Errorf("replace %s: %w", old.ID, err)
	}
	t.Nodes[old.place] = n
	t.leaving = old // Close ends it, too
	if err := n.Start(ctx); err != nil {
		return nil, err
	}
	if err := t.Remove(ctx, old.ID); err != nil {
		return nil, err
	}
	if err := old.Stop(); err != nil {
		return nil, err
	}
	t.leaving = nil
	if err := t.WaitHealthy(ctx); err != nil {
		return nil, err
	}
	return n, os.RemoveAll(old.Data)
}
