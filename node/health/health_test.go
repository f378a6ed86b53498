package health

import (
	"fmt"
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
	return peer.LinkState{Up: true, Health: &shard.Health{DelayMS: ms}}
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

func TestRank(t *testing.T) {
	at := func(trip time.Duration, h shard.Health) peer.LinkState {
		return peer.LinkState{Up: true, RoundTrip: trip, Health: &h}
	}
	for name, tc := range map[string]struct {
		b, c     peer.LinkState
		draining bool
		want     string
	}{
		"a LAN":               {at(3*ms, shard.Health{}), at(ms, shard.Health{}), false, "[a b c]"},
		"a distant peer":      {at(80*ms, shard.Health{}), at(15*ms, shard.Health{}), false, "[a c b]"},
		"a slow peer":         {at(ms, shard.Health{Slow: shard.Network}), at(80*ms, shard.Health{}), false, "[a c b]"},
		"a draining peer":     {at(ms, shard.Health{Draining: true}), peer.LinkState{Up: true}, false, "[a c b]"},
		"it drains by itself": {at(ms, shard.Health{}), at(80*ms, shard.Health{}), true, "[a b c]"},
	} {
		v, s, nodes := New("a", time.Second), threeNodes(tc.b, tc.c), []shard.NodeID{"a", "b", "c"}
		s.Draining = tc.draining
		v.Update(s)
		v.Rank(nodes)
		if fmt.Sprint(nodes) != tc.want {
			t.Errorf("%s: the order is %v, want %s", name, nodes, tc.want)
		}
	}
}
