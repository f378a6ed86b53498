package target

import (
	"context"
	"fmt"
	"slices"
)

// startFrontends starts the front-ends that were asked for, once the nodes serve.
func (t *Target) startFrontends(ctx context.Context) error {
	var peers []string
	for _, n := range t.Nodes {
		peers = append(peers, n.peer)
	}
	for i := range t.spawned.Frontends {
		n, err := t.newServer(fmt.Sprintf("f%d", i+1), t.spawned.Nodes+i)
		if err != nil {
			return err
		}
		n.process.Args = slices.Concat([]string{"frontend"}, t.keys.FrontendFlags(n.ID, n.client, peers...), n.process.Args)
		t.Frontends = append(t.Frontends, n)
		if err := n.Start(ctx); err != nil {
			return err
		}
	}
	return nil
}

// Serving returns the servers that clients connect to: the front-ends, or the nodes if there are no front-ends.
func (t *Target) Serving() []*Node {
	if len(t.Frontends) > 0 {
		return t.Frontends
	}
	return t.Nodes
}
