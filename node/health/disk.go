package health

import (
	"time"

	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

const (
	slowSyncMin = 100 * time.Millisecond // a faster disk is never slow
	slowFactor  = 4                      // relative to the other replicas
	slowFor     = 2 * time.Second        // longer than the peers need to report that they have become slow too
	slowSyncs   = 3                      // within that time or later, unless a single sync is still running
	slowMemory  = 10 * time.Second       // for which a verdict outlasts the latest slow sync

	// unreportedSync is assumed for a peer that runs release 0.6.0 or earlier. It yields that release's fixed threshold of two seconds.
	unreportedSync = 2 * time.Second / slowFactor
)

// disk compares the syncs of this node's Raft log with those of its peers.
type disk struct {
	last    store.LogStats
	took    time.Duration // the mean of the latest interval in which a sync has ended
	lagging streak
	syncs   uint64        // during that streak
	left    time.Duration // of the verdict
}

func (d *disk) judge(s Sample, self shard.NodeID) (syncMS int64, slow bool) {
	ended := s.Log.Syncs - d.last.Syncs
	if ended > 0 {
		d.took = (s.Log.SyncTime - d.last.SyncTime) / time.Duration(ended)
	}
	d.last, d.syncs, d.left = s.Log, d.syncs+ended, max(d.left-Every, 0)

	latency := max(d.took, s.Log.SyncRunning)
	switch lagged := d.lagging.observe(latency >= slowSyncMin && othersAreFaster(s, self, latency)); {
	case lagged == 0:
		d.syncs = 0
	case lagged >= slowFor && (s.Log.SyncRunning >= slowFor || ended > 0 && d.syncs >= slowSyncs):
		d.left = slowMemory
	}
	if latency < slowSyncMin/slowFactor { // it cannot change a peer's verdict, so it is not worth a message
		latency = 0
	}
	return latency.Milliseconds(), d.left > 0
}

// othersAreFaster reports whether at least half of this node's replicated Raft groups have a quorum of much faster replicas. Otherwise
// another leader would gain nothing.
func othersAreFaster(s Sample, self shard.NodeID, latency time.Duration) bool {
	faster := func(id shard.NodeID) bool {
		l, theirs := s.Links[id], unreportedSync
		if l.Health != nil {
			theirs = time.Duration(l.Health.SyncMS) * time.Millisecond
		}
		return l.Up && theirs <= latency/slowFactor
	}
	groups, gaining := 0, 0
	for i := range s.Map.Groups {
		if g := &s.Map.Groups[i]; len(g.Replicas) > 1 && g.Has(self) {
			groups++
			if majority(g.Replicas, faster) {
				gaining++
			}
		}
	}
	return gaining > 0 && 2*gaining >= groups
}
