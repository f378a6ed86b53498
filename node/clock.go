package node

import (
	"context"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/shard"
)

var errTimeInDoubt = &chat.Error{
	Op: "authenticate", Code: chat.Unavailable, NoEffect: true, RetryAfter: time.Second,
	Msg: "this node cannot check the token's times, because its own clock may be wrong: try another address or retry later",
}

// openClock must precede the connections to other nodes, because certificates are checked against cluster time.
func (n *base) openClock() {
	n.verifier.Untimely = func(early bool) error {
		if n.clock.InDoubt() || early && n.clock.WasBehind() {
			return errTimeInDoubt
		}
		return nil
	}
	n.metrics.RegisterClock(n.clock.Status)
	n.clock.Use()
}

// startClock starts comparing clocks with the replicas of the meta group. They are few however large the cluster is, and spread over its zones.
func (n *base) startClock(save func(clustertime.Saved) error, changed func()) {
	voters := func() (others []clustertime.Peer, self bool) {
		m := n.view.Map()
		switch {
		case m == nil && n.founding:
			return nil, true
		case m == nil: // the map is lost, so there may be voters that this node cannot ask
			return []clustertime.Peer{func(context.Context) (clustertime.Reading, error) { return clustertime.Reading{}, errTimeInDoubt }}, true
		}
		for _, id := range m.Groups[shard.Meta].Replicas {
			if id != n.self {
				others = append(others, func(ctx context.Context) (clustertime.Reading, error) { return n.pool.Clock(ctx, id) })
			}
		}
		return others, m.Groups[shard.Meta].Has(n.self)
	}
	n.background("clock comparison", func(ctx context.Context) {
		n.clock.Run(ctx, clustertime.Deps{Voters: voters, Save: save, Changed: changed, Logger: n.log})
	})
}

func (n *Node) restoreClock() {
	switch saved, found, err := datadir.ReadClock(n.dir); {
	case err != nil:
		n.log.Warn("cannot read the time at which this node last ran, so deletions may be postponed; the file is being replaced", "err", err)
		n.clock.Restore(datadir.EarliestClock(n.dir)) // without a saved time, this node would confirm a wrong clock to its peers
	case found:
		n.clock.Restore(saved.After(n.how.Machine.Uptime()))
	}
}

func (n *Node) saveClock(saved clustertime.Saved) error {
	saved.Uptime = n.how.Machine.Uptime()
	return datadir.WriteClock(n.dir, saved)
}

// Now returns the cluster time.
func (n *base) Now() time.Time { return n.clock.Now() }
