package membership

import (
	"testing"

	"github.com/chatnode/chatnode/shard"
)

// TestWhoMayConfirmARemoval: the damaged replica is that of a, and so in no survey.
func TestWhoMayConfirmARemoval(t *testing.T) {
	follows := func(term uint64, voters ...shard.NodeID) shard.GroupStatus {
		return shard.GroupStatus{Term: term, Voters: voters}
	}
	leads := func(term uint64, voters ...shard.NodeID) shard.GroupStatus {
		return shard.GroupStatus{Term: term, Voters: voters, Leads: true}
	}
	for _, tt := range []struct {
		name string
		s    survey
		want shard.NodeID
	}{
		{"two of three", survey{"b": leads(4, "a", "b", "c"), "c": follows(4, "a", "b", "c")}, "b"},
		{"after the removal", survey{"b": leads(4, "b", "c"), "c": follows(4, "b", "c")}, "b"},
		{"the third is away or damaged", survey{"b": leads(4, "a", "b", "c")}, ""},
		{"the third is being repaired", survey{"b": leads(4, "a", "b"), "c": follows(4, "a", "b")}, ""},
		{"no leader", survey{"b": follows(4, "a", "b", "c"), "c": follows(4, "a", "b", "c")}, ""},
		{"a deposed leader", survey{"b": leads(3, "b", "c"), "c": follows(4, "b", "c")}, ""},
		{"the third still counts on a", survey{"b": leads(4, "b", "c"), "c": follows(4, "a", "b", "c")}, ""},
	} {
		if got, _ := tt.s.leader(3); got != tt.want {
			t.Errorf("%s: leader %q, want %q", tt.name, got, tt.want)
		}
	}
}

// Of five replicas a was wiped, and e has not heard of that. If b were wiped too, a and b could elect e, which lacks entries.
func TestWipedReplicasStayAMinority(t *testing.T) {
	follower := shard.GroupStatus{Term: 4, Voters: []shard.NodeID{"c", "d", "e"}}
	leader := follower
	leader.Leads = true
	s := survey{"a": {}, "c": leader, "d": follower}
	if _, ok := s.leader(5); ok {
		t.Error("two of five replicas confirm a removal")
	}
	s["e"] = follower
	if _, ok := s.leader(5); !ok {
		t.Error("three of five replicas do not confirm a removal")
	}
}
