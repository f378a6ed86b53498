package health

import (
	"testing"
	"time"

	"github.com/chatnode/chatnode/node/peer"
	"github.com/chatnode/chatnode/shard"
)

func threeNodes(b, c peer.LinkState) Sample {
	return Sample{
		Map:   &shard.Map{Nodes: []shard.Node{{ID: "a"}, {ID: "b"}, {ID: "c"}}, Groups: []shard.Group{{Replicas: []shard.NodeID{"a", "b", "c"}}}},
		Links: map[shard.NodeID]peer.LinkState{"b": b, "c": c},
	}
}

func syncing(ms int64) peer.LinkState {
	return peer.LinkState{Up: true, Health: &shard.Health{SyncMS: ms}}
}

func TestService(t *testing.T) {
	up, silent, stopped := syncing(0), peer.LinkState{}, peer.LinkState{Stopped: true}
	for name, tc := range map[string]struct {
		self        shard.NodeID
		b, c        peer.LinkState
		soon, later Service
	}{
		"an election":                    {"a", up, silent, Serving, Serving},
		"an isolated node":               {"a", silent, silent, CutOff, CutOff},
		"the last running node":          {"a", stopped, stopped, Shedding, Serving},
		"no quorum on either side":       {"a", stopped, silent, Shedding, Serving},
		"a front-end with a leader":      {"f", peer.LinkState{Up: true, Leads: true}, silent, Serving, Serving},
		"a front-end with the minority":  {"f", up, silent, CutOff, CutOff},
		"a front-end with stopped nodes": {"f", stopped, stopped, Shedding, CutOff},
	} {
		v := New(tc.self, time.Second)
		v.Update(threeNodes(up, up))
		want := map[time.Duration]Service{time.Second: Serving, 2 * time.Second: tc.soon, time.Minute: tc.later}
		for at := Every; at <= time.Minute; at += Every {
			v.Update(threeNodes(tc.b, tc.c))
			if service, ok := want[at]; ok && v.Service() != service {
				t.Errorf("%s: the service after %v is %d, want %d", name, at, v.Service(), service)
			}
		}
	}
}

func TestNodeThatNobodyReachesIsUnfit(t *testing.T) {
	v, s := New("a", time.Second), threeNodes(syncing(0), syncing(0))
	for range unheardAfter / Every {
		v.Update(s)
	}
	if !v.Own().Unfit() || v.Service() != Serving {
		t.Errorf("the health is %+v, and the service %d", v.Own(), v.Service())
	}
	s.NodeFrames++
	v.Update(s)
	if v.Own().Unfit() || !v.Own().Probation {
		t.Errorf("after a ping, the health is %+v", v.Own())
	}
}

func TestSlowDisk(t *testing.T) {
	old := peer.LinkState{Up: true}
	for name, tc := range map[string]struct {
		b, c  peer.LinkState
		took  time.Duration
		syncs uint64
		slow  bool
	}{
		"slower than both":       {syncing(0), syncing(30), 200 * time.Millisecond, 20, true},
		"slower, but fast":       {syncing(0), syncing(0), 50 * time.Millisecond, 20, false},
		"needed for a quorum":    {syncing(0), peer.LinkState{}, time.Second, 20, false},
		"another is slow too":    {syncing(0), syncing(400), time.Second, 20, false},
		"a pause of the process": {syncing(0), syncing(0), 17 * time.Second, 1, false},
		"older peers":            {old, old, time.Second, 20, false},
		"older peers, very slow": {old, old, 3 * time.Second, 20, true},
	} {
		v, s := New("a", time.Second), threeNodes(tc.b, tc.c)
		for range 20 {
			if s.Log.Syncs < tc.syncs {
				s.Log.Syncs++
				s.Log.SyncTime += tc.took
			}
			v.Update(s)
		}
		if v.Own().SlowDisk != tc.slow {
			t.Errorf("%s: the health is %+v", name, v.Own())
		}
	}
}

func TestOverloadIsNoSlowDisk(t *testing.T) {
	v, s := New("a", time.Second), threeNodes(syncing(0), syncing(0))
	for _, wait := range []time.Duration{200 * time.Millisecond, time.Millisecond} {
		for range 10 * time.Second / Every {
			s.CPUWait, s.Log.Syncs, s.Log.SyncTime = wait, s.Log.Syncs+1, s.Log.SyncTime+500*time.Millisecond
			v.Update(s)
		}
		if v.Own().SlowDisk != (wait == time.Millisecond) {
			t.Errorf("with waits of %v for a processor, the health is %+v", wait, v.Own())
		}
	}
}
