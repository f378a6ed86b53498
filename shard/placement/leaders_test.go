package placement

import (
	"slices"
	"testing"

	"github.com/chatnode/chatnode/shard"
)

// spread applies leadership transfers until there is none, and returns how many groups each node leads.
func (s *sim) spread(change func(*View)) map[shard.NodeID]int {
	s.t.Helper()
	v := s.view()
	change(v)
	for range 1000 {
		step, ok := Spread(v, s.rules)
		if !ok {
			leads := make(map[shard.NodeID]int)
			for g, c := range v.Group {
				leads[c.Leader] += btoi(g != shard.Meta)
			}
			return leads
		}
		c := v.Group[step.Group]
		c.Leader = step.Node
		v.Group[step.Group] = c
	}
	s.t.Fatal("the transfers do not end")
	return nil
}

// The zone c, with the nodes n02 and n05, is preferred. Each of them leads every group that it can, unless something is wrong with it.
func TestPreferredZoneLeadsWhileItIsHealthy(t *testing.T) {
	const groups = 12
	for name, fault := range map[string]func(*NodeView){
		"healthy":          nil,
		"down":             func(n *NodeView) { n.Up = false },
		"slow or draining": func(n *NodeView) { n.Ending = true },
		"full":             func(n *NodeView) { n.Full = true },
		"on probation":     func(n *NodeView) { n.Health.Probation = true },
		"recently failed":  func(n *NodeView) { n.Unsteady = true },
	} {
		s := zonedSim(t, 1, groups, 3, "abcabc")
		leads := s.spread(func(v *View) {
			v.Map.PreferredZone = "c"
			for g, c := range v.Group {
				c.Leader = c.Voters[slices.IndexFunc(c.Voters, func(id shard.NodeID) bool { return s.zone(id) == "a" })]
				v.Group[g] = c
			}
			if fault != nil {
				n := v.Nodes["n02"]
				fault(&n)
				v.Nodes["n02"] = n
			}
		})
		if want := groups / 2 * btoi(fault == nil); leads["n02"] != want || leads["n05"] != groups/2 {
			t.Errorf("%s: the nodes lead %v", name, leads)
		}
	}
}

// A dead node's replicas need a new place. They go to a slow or draining node only if the zones require that.
func TestReplicasAvoidUnfitNodes(t *testing.T) {
	for letters, wantChosen := range map[string]bool{"abccc": false, "abcca": true} {
		s := zonedSim(t, 1, 12, 3, letters)
		v := s.view()
		unfit := v.Nodes["n03"]
		unfit.Ending = true
		v.Nodes["n02"], v.Nodes["n03"] = NodeView{DownFor: s.rules.DeadAfter}, unfit
		chosen := slices.ContainsFunc(Plan(v, s.rules), func(step Step) bool {
			return step.Group != shard.Meta && slices.Contains(step.Replicas, "n03") && !v.Map.Groups[step.Group].Has("n03")
		})
		if chosen != wantChosen {
			t.Errorf("with the zones %s, the unfit node is chosen: %t", letters, chosen)
		}
	}
}
