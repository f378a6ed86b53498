package node

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/service/reseal"
)

// agreementWait is the timeout for asking the other nodes which auth secrets they accept.
const agreementWait = 2 * time.Second

// startResealing starts the job that keeps stored secrets up to date with the auth secret.
func (n *Node) startResealing() {
	job := &reseal.Job{Host: n.leaderJobs(), Secret: n.secrets.Signer, Agreed: n.peersAcceptSecret}
	job.Rotating = func() bool { return len(n.secrets.KeyIDs()) > 1 }
	n.resealing.Store(job)
	n.whenServed("stored secrets", job.Run)
}

// peersAcceptSecret reports whether every node that responds accepts this node's signing secret.
func (n *Node) peersAcceptSecret(ctx context.Context) bool {
	m, own := n.agent.Map(), n.secrets.KeyID()
	if m == nil {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, n.router.RoundTrip().Timeout(agreementWait))
	defer cancel()
	var disputed atomic.Bool
	var asking sync.WaitGroup
	for i := range m.Nodes {
		if id := m.Nodes[i].ID; id != n.self {
			asking.Go(func() {
				if s, err := n.pool.Status(ctx, id); err == nil && !slices.Contains(s.KeyIDs, own) {
					disputed.Store(true)
				}
			})
		}
	}
	asking.Wait()
	return !disputed.Load()
}
