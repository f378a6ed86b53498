package health

import (
	"time"

	"github.com/chatnode/chatnode/shard"
)

// If all disks stall in turn, as on shared storage, each verdict would send all leaders to the node that stalls next. A slow node therefore
// keeps its leaders for a while if all of its peers have been slow as well.

const (
	slowRemembered = time.Minute
	withoutRefuge  = 20 * time.Second // with the time for a verdict, this is within the guarantee A3
)

// refuge decides whether a slow node's leaders would be better off elsewhere.
type refuge struct {
	slowAgo map[shard.NodeID]time.Duration // the peers that were slow within slowRemembered
	acute   time.Duration                  // of the present verdict, without the time in which the node was recovering
}

// observe reports whether the node should abandon its leaders now.
func (r *refuge) observe(s Sample, self shard.NodeID, p *speed) bool {
	if r.slowAgo == nil {
		r.slowAgo = make(map[shard.NodeID]time.Duration)
	}
	for id := range r.slowAgo {
		if r.slowAgo[id] += Every; r.slowAgo[id] >= slowRemembered {
			delete(r.slowAgo, id)
		}
	}
	for id, l := range s.Links {
		if l.Health != nil && l.Health.IsSlow() {
			r.slowAgo[id] = 0
		}
	}
	if p.slow == "" {
		r.acute = 0
		return false
	}
	if p.score >= scoreMax-latePoints {
		r.acute += Every
	}
	if r.acute >= withoutRefuge {
		return true
	}
	for id := range s.Links {
		if _, wasSlow := r.slowAgo[id]; !wasSlow && shareGroup(s.Map, self, id) {
			return true
		}
	}
	return false
}
