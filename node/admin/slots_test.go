package admin

import (
	"strings"
	"testing"

	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/placement"
)

func TestStatusOfSlots(t *testing.T) {
	one := []shard.NodeID{"a"}
	report := func(change func(*shard.Map, *shard.NodeStatus)) ClusterReport {
		m := shard.Map{Cluster: "c", Epoch: 9, Level: 10, Nodes: []shard.Node{{ID: "a", Client: "h:1", Peer: "h:2", State: shard.Active}}}
		a := status("a")
		for g := range shard.GroupID(3) {
			m.Groups = append(m.Groups, shard.Group{ID: g, Epoch: 1, Replicas: one})
			a.status.Groups = append(a.status.Groups, shard.GroupStatus{Group: g, Leads: true, Level: 10, Voters: one})
		}
		change(&m, &a.status)
		whole, err := shard.New(m, shard.Spread(2))
		if err != nil {
			t.Fatal(err)
		}
		answers := map[shard.NodeID]answer{"a": a}
		r := merge(whole, "a", 1, answers, nil)
		r.addSlots(whole, placement.DefaultRules(), answers)
		return r
	}
	hot := func(rate float64) shard.Load {
		return shard.Load{Groups: []shard.GroupLoad{{Group: 1, Rate: rate + 100}, {Group: 2, Rate: 100}}, Hot: []shard.SlotRate{{Slot: 7, Rate: rate}}}
	}
	for want, change := range map[string]func(*shard.Map, *shard.NodeStatus){
		"":                        func(_ *shard.Map, s *shard.NodeStatus) { s.Load = hot(200) },
		"groups isolate --slot 7": func(_ *shard.Map, s *shard.NodeStatus) { s.Load = hot(1800) },
		"groups balance":          func(_ *shard.Map, s *shard.NodeStatus) { s.Load = hot(800) },
		"groups resume":           func(m *shard.Map, _ *shard.NodeStatus) { m.MovesPaused = true },
	} {
		if r := report(change); !strings.Contains(strings.Join(r.Hints, ""), want) || len(r.Hints) != min(len(want), 1) || r.Health != Healthy {
			t.Errorf("the cluster is %s, with the hints %q; want %q", r.Health, r.Hints, want)
		}
	}
	r := report(func(m *shard.Map, s *shard.NodeStatus) {
		m.Moves = []shard.Move{{ID: 9, From: 1, To: 2, Slots: shard.SlotSetOf(3, 4), State: shard.MoveCopying}}
		s.Moves = []shard.MoveStatus{{ID: 9, Step: "copying", Bytes: 5, Waits: "why"}}
	})
	want := MoveReport{ID: 9, From: 1, To: 2, Slots: "3-4", Count: 2, Step: "copying", Bytes: 5, Waits: "why"}
	if s := r.Slots; s.Done || s.Left != 2 || len(s.Moves) != 1 || s.Moves[0] != want {
		t.Errorf("during a move: %+v", s)
	}
}
