package health

import (
	"math/bits"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

const ms = time.Millisecond

// condition changes the sample with the given number.
type condition func(s *Sample, nth int)

func syncsTake(d time.Duration) condition {
	return func(s *Sample, _ int) { s.Log.Syncs, s.Log.SyncTime = s.Log.Syncs+1, s.Log.SyncTime+d }
}

func readsTake(d time.Duration, count int64) condition {
	return func(s *Sample, _ int) { s.Reads = store.ReadStats{Slowest: d, Uncached: count} }
}

func linksLag(d time.Duration, nodes ...shard.NodeID) condition {
	return func(s *Sample, _ int) {
		for _, id := range nodes {
			l := s.Links[id]
			l.Delay = d
			s.Links[id] = l
		}
	}
}

func runs(wait time.Duration, cores float64) condition {
	return func(s *Sample, _ int) {
		s.CPUWait, s.CPUTime = wait, s.CPUTime+time.Duration(cores*float64(Every+wait))
	}
}

func everyNth(n int, c condition) condition {
	return func(s *Sample, nth int) {
		if nth%n == 0 {
			c(s, nth)
		}
	}
}

// history feeds samples to a view. Only their counters carry over.
type history struct {
	*View
	last Sample
}

func (h *history) live(lasting time.Duration, b, c peer.LinkState, conditions ...condition) {
	for nth := range int(lasting / Every) {
		s := threeNodes(b, c)
		s.Log, s.CPUTime, s.NodeFrames = h.last.Log, h.last.CPUTime, h.last.NodeFrames+1
		for _, change := range conditions {
			change(&s, nth)
		}
		h.Update(s)
		h.last = s
	}
}

func TestVerdict(t *testing.T) {
	fast, old, down := syncing(0), peer.LinkState{Up: true}, peer.LinkState{}
	working := peer.LinkState{Up: true, Health: &shard.Health{CPUTenths: 8}}
	for name, tc := range map[string]struct {
		b, c       peer.LinkState
		conditions []condition
		want       shard.Resource
	}{
		"slow syncs":              {fast, syncing(30), []condition{syncsTake(200 * ms)}, shard.Disk},
		"slower, but fast":        {fast, fast, []condition{syncsTake(40 * ms)}, ""},
		"needed for a quorum":     {fast, down, []condition{syncsTake(time.Second)}, ""},
		"another is slow too":     {fast, syncing(400), []condition{syncsTake(time.Second)}, ""},
		"a pause of the process":  {fast, fast, []condition{everyNth(100, syncsTake(17*time.Second))}, ""},
		"occasional stalls":       {fast, fast, []condition{everyNth(8, syncsTake(time.Second))}, ""},
		"older peers":             {old, old, []condition{syncsTake(time.Second)}, ""},
		"older peers, very slow":  {old, old, []condition{syncsTake(3 * time.Second)}, shard.Disk},
		"slow reads":              {fast, fast, []condition{readsTake(500*ms, 3)}, shard.Disk},
		"a disk with many reads":  {fast, fast, []condition{readsTake(200*ms, 1000)}, ""},
		"packet loss":             {fast, fast, []condition{everyNth(5, linksLag(200*ms, "b")), everyNth(7, linksLag(200*ms, "c"))}, shard.Network},
		"a peer's packet loss":    {fast, fast, []condition{linksLag(time.Second, "b")}, ""},
		"starved":                 {working, working, []condition{runs(200*ms, 0.3)}, shard.Processor},
		"starved and nearly idle": {fast, fast, []condition{runs(200*ms, 0.02)}, shard.Processor},
		"busier":                  {fast, working, []condition{runs(200*ms, 1), syncsTake(500 * ms), linksLag(400*ms, "b", "c")}, ""},
		"busy, with a slow disk":  {fast, working, []condition{runs(ms, 1), syncsTake(500 * ms)}, shard.Disk},
	} {
		h, got := history{View: New("a", time.Second)}, shard.Resource("")
		for range 3 {
			h.live(10*time.Second, tc.b, tc.c, tc.conditions...)
			got = max(got, h.Own().Slow)
		}
		if own := h.Own(); got != tc.want || own.Unfit() != (got != "") || own.SlowDisk != (got == shard.Disk) {
			t.Errorf("%s: the verdict is %q, want %q; the health is %+v", name, got, tc.want, own)
		}
	}
}

// Some of a node's links are late. It blames itself only if most of them are, whichever nodes those are.
func TestNetworkVerdictIgnoresNames(t *testing.T) {
	peers := []shard.NodeID{"b", "c", "d", "e"}
	for lateLinks := range uint(1) << len(peers) {
		h := history{View: New("a", time.Second)}
		h.live(10*time.Second, syncing(0), syncing(0), func(s *Sample, nth int) {
			for i, id := range peers {
				s.Links[id] = syncing(0)
				if lateLinks>>i&1 == 1 {
					linksLag(200*ms, id)(s, nth)
				}
			}
		})
		if want := bits.OnesCount(lateLinks) > 2; h.Own().IsSlow() != want {
			t.Errorf("with the late links %04b, the health is %+v", lateLinks, h.Own())
		}
	}
}

// A node's disk stalls after those of its peers did. It keeps its leaders for a while, unless one peer has been fine.
func TestSlowNodeWithoutARefuge(t *testing.T) {
	fast, slow := syncing(0), peer.LinkState{Up: true, Health: &shard.Health{Slow: shard.Disk}}
	for name, tc := range map[string]struct {
		b, c          peer.LinkState // before the stall
		pause, stall  time.Duration
		wantAbandoned bool
	}{
		"one peer was slow":      {slow, fast, 0, 3 * time.Second, true},
		"both were slow":         {slow, slow, 0, 15 * time.Second, false},
		"both were, long ago":    {slow, slow, time.Minute, 3 * time.Second, true},
		"the stall does not end": {slow, slow, 0, 23 * time.Second, true},
	} {
		h := history{View: New("a", time.Second)}
		h.live(time.Second, tc.b, tc.c)
		h.live(tc.pause, fast, fast)
		h.live(tc.stall, fast, fast, syncsTake(time.Second))
		if !h.Own().IsSlow() || h.Abandons() != tc.wantAbandoned {
			t.Errorf("%s: the health is %+v, and Abandons returns %t", name, h.Own(), h.Abandons())
		}
	}
}

// The stalls of a node without a refuge have short pauses, which must not restart its patience.
func TestIntermittentStallsEndThePatience(t *testing.T) {
	fast, slow := syncing(0), peer.LinkState{Up: true, Health: &shard.Health{Slow: shard.Disk}}
	h := history{View: New("a", time.Second)}
	h.live(time.Second, slow, slow)
	for range 6 {
		h.live(3*time.Second, fast, fast, syncsTake(time.Second))
		h.live(2*time.Second, fast, fast)
	}
	if !h.Abandons() {
		t.Errorf("the node keeps its leaders, with the health %+v", h.Own())
	}
}

func TestWitnessesOfALargeCluster(t *testing.T) {
	s := Sample{Links: make(map[shard.NodeID]peer.LinkState)}
	for i := range 1000 {
		s.Links[shard.NodeID(strconv.Itoa(i))] = syncing(0)
	}
	if own := witnessesOf(s, "a"); len(own) != witnessesMax || !slices.Equal(own, witnessesOf(s, "a")) || slices.Equal(own, witnessesOf(s, "b")) {
		t.Errorf("the witnesses are %v, want a stable sample that differs between nodes", own)
	}
}

func TestVerdictLastsUntilTheNodeIsFast(t *testing.T) {
	h, fast, down := history{View: New("a", time.Second)}, syncing(0), peer.LinkState{}
	for _, step := range []struct {
		name    string
		lasting time.Duration
		b, c    peer.LinkState
		sync    time.Duration
		slow    bool
	}{
		{"the fault begins", 5 * time.Second, fast, fast, 800 * ms, true},
		{"a peer fails", time.Minute, fast, down, 800 * ms, true},
		{"both fail", time.Minute, down, down, 800 * ms, true},
		{"there is no evidence", time.Minute, down, down, 0, true},
		{"all are slow", 13 * time.Second, syncing(700), syncing(900), 800 * ms, false},
		{"the others recover", 5 * time.Second, fast, fast, 800 * ms, true},
		{"it recovers too", 13 * time.Second, fast, fast, ms, false},
	} {
		h.live(step.lasting, step.b, step.c, syncsTake(step.sync))
		if _, testing := h.SelfTest(); h.Own().IsSlow() != step.slow || testing != step.slow {
			t.Errorf("%s: the health is %+v, and the self-test is %v", step.name, h.Own(), testing)
		}
	}
}

func TestPeersOfASuspectTestThemselves(t *testing.T) {
	for health, want := range map[*shard.Health]bool{{}: false, {Suspect: true}: true, {Suspect: true, Slow: shard.Network}: false} {
		h := history{View: New("a", time.Second)}
		h.live(Every, syncing(0), peer.LinkState{Up: true, Health: health})
		if _, due := h.SelfTest(); due != want {
			t.Errorf("with a peer's health %+v, the self-test is %v", health, due)
		}
	}
}

func TestLargeResponsesCauseRoutineTests(t *testing.T) {
	for bytes, want := range map[uint64]time.Duration{burstBytes - 1: 0, burstBytes: 3 * Every} {
		v, s, testing := New("a", time.Second), threeNodes(syncing(0), syncing(0)), time.Duration(0)
		for range 3 * routineEvery / Every {
			s.ResponseBytes += bytes
			v.Update(s)
			if _, due := v.SelfTest(); due {
				testing += Every
			}
		}
		if testing != want {
			t.Errorf("with %d bytes per sample, the test was due for %v, want %v", bytes, testing, want)
		}
	}
}
