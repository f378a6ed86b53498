package health

import (
	"time"

	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

const (
	syncFloor  = 100 * time.Millisecond // a faster disk is never slow
	slowFactor = 4                      // relative to the other replicas
	slowFor    = 2 * time.Second        // longer than the peers need to report that they have become slow too
	slowSyncs  = 3                      // within that time or later, unless a single sync is still running
	slowMemory = 10 * time.Second       // for which a verdict outlasts the latest slow sync

	// The duration of a sync includes several waits for a processor. Without this allowance, overload would pass the leaderships around,
	// because the node that has them is always the busiest.
	waitsPerSync = 10

	// unreportedSync is assumed for a peer that runs release 0.6.0 or earlier. It yields that release's fixed threshold of two seconds.
	unreportedSync = 2 * time.Second / slowFactor
)

// disk compares the syncs of this node's Raft log with those of its peers.
type disk struct {
	last    store.LogStats
	took    time.Duration // the mean of the latest interval in which a sync has ended
	cpuWait time.Duration // a moving average over about four seconds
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

	d.cpuWait += (min(s.CPUWait, time.Second) - d.cpuWait) / 16

	latency := max(d.took, s.Log.SyncRunning)
	switch lagged := d.lagging.observe(latency >= syncFloor+waitsPerSync*d.cpuWait && othersAreFaster(s, self, latency)); {
	case lagged == 0:
		d.syncs = 0
	case lagged >= slowFor && (s.Log.SyncRunning >= slowFor || ended > 0 && d.syncs >= slowSyncs):
		d.left = slowMemory
	}
	if latency < syncFloor/slowFactor { // it cannot change a peer's verdict, so it is not worth a message
		latency = 0
	}
	return latency.Milliseconds(), d.left > 0
}

// WantsSync reports whether the verdict on an idle disk needs another sync. Only the goroutine that updates the view may call it.
func (v *View) WantsSync() bool {
	return v.disk.lagging > 0 && v.disk.last.SyncRunning == 0 && v.disk.left <= slowMemory/2
}

// othersAreFaster reports whether one of this node's Raft groups has a quorum of much faster replicas, and none is slow as a whole. The
// replicas of idle groups would not have noticed that all disks are slow.
func othersAreFaster(s Sample, self shard.NodeID, latency time.Duration) bool {
	faster := func(id shard.NodeID) bool {
		l, theirs := s.Links[id], unreportedSync
		if l.Health != nil {
			theirs = time.Duration(l.Health.SyncMS) * time.Millisecond
		}
		return l.Up && theirs <= latency/slowFactor
	}
	up, gains := func(id shard.NodeID) bool { return s.Links[id].Up }, false
	for i := range s.Map.Groups {
		if g := &s.Map.Groups[i]; g.Has(self) {
			fast := count(g.Replicas, faster)
			if fast == 0 && count(g.Replicas, up) > 0 {
				return false
			}
			gains = gains || 2*fast > len(g.Replicas)
		}
	}
	return gains
}
