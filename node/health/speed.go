package health

import (
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// A request waits for three resources of a node: a processor, the disk and the network. This file takes the longest of those waits in each
// sample, whatever its cause, and compares it with what the other replicas report.

const (
	delayFloor = 50 * time.Millisecond // a shorter wait is never late
	slowFactor = 4                     // relative to the other replicas

	// A late sample adds latePoints to the score, and any other subtracts one. A node is slow from when its score is full until it is
	// empty. That takes two seconds of late samples, or longer if more than one in seven is late, and twelve seconds without any.
	latePoints = 6
	scoreMax   = latePoints * int(2*time.Second/Every)

	// unreportedDelay is assumed for a peer that has not reported its health yet. It yields a threshold of two seconds.
	unreportedDelay = 2 * time.Second / slowFactor
)

// A node that has the most work also has the longest waits. If that counted, overload would pass the leaderships around.
const (
	busyCoresMin  = 0.1
	waitsPerStage = 10 // for a processor, within one sync or round trip
	busyReadsMin  = 64 // uncached reads per sample
)

const (
	witnessesMax = 31 // enough that a sample of a large cluster shows whether most links are late
	linkDelayMax = 500 * time.Millisecond
)

// With fair queuing, pings overtake the large responses that wait for a narrow link. A node that sends those therefore tests itself routinely.
const (
	burstBytes   = 32 << 10 // of responses in one sample
	routineEvery = 10 * time.Second
)

// peak is a maximum that loses a tenth with each sample. Unlike a mean, it is similar on a busy and an idle node with the same hardware.
type peak time.Duration

func (p *peak) observe(d time.Duration) time.Duration {
	*p = max(peak(d), *p*9/10)
	return time.Duration(*p)
}

// speed judges how quickly this node serves.
type speed struct {
	log            store.LogStats // of the previous sample
	cpuTime        time.Duration  // likewise
	links          map[shard.NodeID]time.Duration
	cores          float64 // a decaying maximum, because load rises at once
	cpuWait, delay peak

	responseBytes uint64        // of the previous sample
	routineWait   time.Duration // until the next routine test is allowed

	score int
	slow  shard.Resource // "" unless the node is slow
}

// judge sets the fields of own that describe the speed of the node.
func (p *speed) judge(s Sample, self shard.NodeID, own *shard.Health) {
	if p.cpuTime != 0 {
		p.cores = max(float64(s.CPUTime-p.cpuTime)/float64(Every+s.CPUWait), p.cores*19/20)
	}
	p.cpuTime = s.CPUTime
	resource, delay, excused := p.longestWait(s, self)
	late := !excused && delay >= delayFloor
	if p.slow == "" {
		late = late && othersAreFaster(s, self, delay)
	} else {
		late = late && !othersAreAsSlow(s, self, delay)
	}
	if late {
		p.score = min(p.score+latePoints, scoreMax)
	} else if !reachesNobody(s) { // a very slow network can make all links time out
		p.score = max(p.score-1, 0)
	}
	switch {
	case p.score == 0:
		p.slow = ""
	case p.score == scoreMax && p.slow == "":
		p.slow = resource
	}

	own.Slow, own.SlowDisk, own.Suspect = p.slow, p.slow == shard.Disk, p.score > 0
	if recent := p.delay.observe(delay); recent >= delayFloor/slowFactor { // less cannot change a peer's verdict, so it is not worth a message
		own.DelayMS = recent.Milliseconds()
	}
	own.CPUTenths = int(p.cores * 10)
}

// longestWait returns the resource that has delayed requests the most, and reports whether the node's own load explains that.
func (p *speed) longestWait(s Sample, self shard.NodeID) (_ shard.Resource, delay time.Duration, excused bool) {
	sync := s.Log.SyncRunning
	if ended := s.Log.Syncs - p.log.Syncs; ended > 0 {
		sync = max(sync, (s.Log.SyncTime-p.log.SyncTime)/time.Duration(ended))
	}
	p.log = s.Log
	disk, network := max(sync, s.Reads.Slowest), p.networkDelay(s, self)
	delay = max(s.CPUWait, disk, network)

	cpuWait := p.cpuWait.observe(min(s.CPUWait, time.Second)) // the other waits include it
	excused = delay < delayFloor+waitsPerStage*cpuWait && p.busy(s, self)
	switch {
	case delay <= 2*cpuWait:
		return shard.Processor, delay, excused
	case network > disk:
		return shard.Network, delay, excused
	}
	return shard.Disk, delay, excused || sync < delayFloor && s.Reads.Uncached >= busyReadsMin
}

// busy reports whether the node uses about as much CPU time as any replica that it shares a Raft group with. A starved node uses less.
func (p *speed) busy(s Sample, self shard.NodeID) bool {
	return p.cores >= busyCoresMin && !anyPeer(s, self, func(h *shard.Health) bool { return float64(h.CPUTenths)/10 > 1.5*p.cores })
}

// networkDelay returns the delay of the links to the witnesses, as far as most of them have recently been late. Otherwise the fault is at the
// other end. A few nodes behind one bad switch thus blame themselves, and the others do not.
func (p *speed) networkDelay(s Sample, self shard.NodeID) time.Duration {
	recent := make(map[shard.NodeID]time.Duration, len(s.Links))
	var latest time.Duration
	for _, id := range witnessesOf(s, self) {
		delay := min(s.Links[id].Delay, linkDelayMax)
		recent[id] = max(delay, p.links[id]*19/20) // an idle link has a ping in only every fourth sample
		latest = max(latest, delay)
	}
	p.links = recent
	if latest == 0 {
		return 0
	}
	sorted := slices.Sorted(maps.Values(recent))
	return min(latest, sorted[(len(sorted)-1)/2])
}

// reachesNobody reports whether there are other nodes, and none responds.
func reachesNobody(s Sample) bool {
	for _, l := range s.Links {
		if l.Up {
			return false
		}
	}
	return len(s.Links) > 0
}

// witnessesOf returns the nodes by which this one measures its own network: those that respond and are not slow, or a sample of them.
func witnessesOf(s Sample, self shard.NodeID) (nodes []shard.NodeID) {
	for id, l := range s.Links {
		if l.Up && (l.Health == nil || !l.Health.IsSlow()) {
			nodes = append(nodes, id)
		}
	}
	slices.Sort(nodes)
	if len(nodes) <= witnessesMax {
		return nodes
	}
	shuffle := rand.New(rand.NewPCG(uint64(shard.SlotOf(string(self))), 0)) // the same for each sample, and unrelated to racks
	shuffle.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
	return nodes[:witnessesMax]
}

// wantsTest reports whether the node should test itself.
func (p *speed) wantsTest(s Sample, self shard.NodeID) bool {
	p.routineWait = max(p.routineWait-Every, 0)
	if s.ResponseBytes-p.responseBytes >= burstBytes && p.routineWait == 0 {
		p.routineWait = routineEvery
	}
	p.responseBytes = s.ResponseBytes
	routine := p.routineWait == routineEvery
	// Until a suspect is found slow, its peers take the same test. They might be just as slow without knowing it.
	return routine || p.score > 0 || anyPeer(s, self, func(h *shard.Health) bool { return h.Suspect && !h.IsSlow() })
}

// anyPeer reports whether the condition holds for a node that responds and shares a Raft group with this one.
func anyPeer(s Sample, self shard.NodeID, holds func(*shard.Health) bool) bool {
	for id, l := range s.Links {
		if l.Health != nil && holds(l.Health) && shareGroup(s.Map, self, id) {
			return true
		}
	}
	return false
}

func shareGroup(m *shard.Map, a, b shard.NodeID) bool {
	return slices.ContainsFunc(m.Groups, func(g shard.Group) bool { return g.Has(a) && g.Has(b) })
}

// othersAreFaster reports whether one of this node's Raft groups has a quorum of much faster replicas, and none is slow as a whole. The
// replicas of idle groups would not have noticed that all nodes are slow.
func othersAreFaster(s Sample, self shard.NodeID, delay time.Duration) bool {
	faster := func(id shard.NodeID) bool {
		l, theirs := s.Links[id], unreportedDelay
		if l.Health != nil {
			theirs = l.Health.Delay()
		}
		return l.Up && theirs <= delay/slowFactor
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

// othersAreAsSlow reports whether this node has peers, and none is clearly faster. The failure of a peer therefore ends no verdict.
func othersAreAsSlow(s Sample, self shard.NodeID, delay time.Duration) bool {
	return anyPeer(s, self, func(*shard.Health) bool { return true }) && !anyPeer(s, self, func(h *shard.Health) bool { return h.Delay() <= delay/2 })
}
