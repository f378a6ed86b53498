package membership

import (
	"testing"

	"github.com/chatnode/chatnode/shard/raftgroup"
)

// TestChangingLeaderIsNoMeasure: the placement would go by a configuration that may be lost again.
func TestChangingLeaderIsNoMeasure(t *testing.T) {
	t.Parallel()
	st := raftgroup.GroupStatus{
		Leader: "b", State: "leader", Ready: true, PeersCommitted: false, Term: 4,
		Peers: []raftgroup.Server{{ID: "a", Voter: true}, {ID: "b", Voter: true}, {ID: "c"}},
	}
	if s := groupStatus(1, st, 0); s.Leads || !s.Changing {
		t.Errorf("while its members change: %+v", s)
	}
	st.PeersCommitted = true
	if s := groupStatus(1, st, 0); !s.Leads || s.Changing || len(s.Voters) != 2 || len(s.Nonvoters) != 1 {
		t.Errorf("afterwards: %+v", s)
	}
}
