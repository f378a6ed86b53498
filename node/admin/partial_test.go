package admin

import (
	"strings"
	"testing"

	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/placement"
)

func TestToleranceCountsOnlyDependableVoters(t *testing.T) {
	nodes := []shard.NodeID{"a", "b", "c", "d", "e"}
	for name, tc := range map[string]struct {
		change   func(*shard.NodeStatus)
		survives int
		reason   string
	}{
		"a normal lag":  {func(s *shard.NodeStatus) { s.Groups[1].Last = 50 }, 2, ""},
		"far behind":    {func(s *shard.NodeStatus) { s.Groups[1].Last = 49 }, 1, "group 1 on node b is not keeping up"},
		"no leader":     {func(s *shard.NodeStatus) { s.Groups[1].State = "candidate" }, 1, "group 1 on node b is not keeping up"},
		"a slow disk":   {func(s *shard.NodeStatus) { s.Health.Slow, s.Health.SlowDisk = shard.Disk, true }, 1, "node b has a slow disk"},
		"a slow node":   {func(s *shard.NodeStatus) { s.Health.Slow = shard.Network }, 1, "node b is slow compared with its peers"},
		"a broken link": {func(s *shard.NodeStatus) { s.Health.Unreachable = nodes[2:3] }, 1, "between node b and node c is broken"},
	} {
		m, answers := testMap(t, nodes...), make(map[shard.NodeID]answer)
		for _, id := range nodes {
			a := status(id)
			a.status.UptimeMS = reconnectMS
			for g := range shard.GroupID(2) {
				a.status.Groups = append(a.status.Groups, shard.GroupStatus{Group: g, State: "follower", Leads: id == "a", Last: 90, Due: 50, Voters: nodes})
			}
			if id == "b" {
				tc.change(&a.status)
			}
			answers[id] = a
		}
		r := merge(m, "a", len(nodes), answers, nil)
		r.addZones(viewOf(m, answers), placement.DefaultRules())
		if r.Survives.Nodes != tc.survives || (r.Health == Healthy) != (tc.reason == "") || !strings.Contains(strings.Join(r.Reasons, "\n"), tc.reason) {
			t.Errorf("%s: the cluster is %s (%q) and %v", name, r.Health, r.Reasons, r.Survives)
		}
	}
}
