package placement

import (
	"slices"
	"testing"
	"time"

	"github.com/chatnode/chatnode/shard"
)

const newcomer = "n03"

// beginCopies lets a fourth node join, and runs rounds in which it receives no data. It returns the Raft groups that it is copying.
func beginCopies(t *testing.T, atOnce int) (s *sim, copying []shard.GroupID) {
	t.Helper()
	s = newSim(t, 1, 8)
	s.join("n01", "")
	s.join("n02", "")
	s.run()
	s.join(newcomer, "")
	for range 20 {
		s.settle()
		for _, log := range s.log[1:] {
			if _, runs := log[newcomer]; runs {
				log[newcomer] = 0
			}
		}
		v := s.view()
		n := v.Nodes[newcomer]
		n.CopiesMax = atOnce
		v.Nodes[newcomer] = n
		for _, st := range Plan(v, s.rules) {
			s.do(st)
		}
	}
	for g, c := range s.conf {
		if g > 0 && slices.Contains(c.Nonvoters, newcomer) {
			copying = append(copying, shard.GroupID(g))
		}
	}
	return s, copying
}

func TestNodeCopiesAsManyGroupsAsItReports(t *testing.T) {
	t.Parallel()
	for reported, want := range map[int]int{0: 1, 1: 1, 4: 4} {
		if _, copying := beginCopies(t, reported); len(copying) != want {
			t.Errorf("a node that reports a limit of %d copies the groups %v, want %d groups", reported, copying, want)
		}
	}
}

func TestCopySurvivesARestartOfTheReceiver(t *testing.T) {
	t.Parallel()
	for down, stays := range map[time.Duration]bool{DefaultRules().DeadAfter - time.Second: true, DefaultRules().DeadAfter: false} {
		s, copying := beginCopies(t, 2)
		s.up[newcomer], s.down[newcomer] = false, down
		s.run()
		for _, g := range copying {
			if s.m.Groups[g].Has(newcomer) != stays || slices.Contains(s.conf[g].Nonvoters, newcomer) != stays {
				t.Errorf("after %v without the receiver, group %d has the replicas %v and the non-voters %v", down, g, s.m.Groups[g].Replicas, s.conf[g].Nonvoters)
			}
		}
		s.up[newcomer], s.down[newcomer] = true, 0
		s.run()
		s.check()
	}
}

func TestLeaderStaysDuringACopy(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		nonvoter bool
		node     NodeView
		stays    bool
	}{
		"new replica":        {true, NodeView{Up: true}, true},
		"restarting replica": {true, NodeView{DownFor: time.Minute}, true},
		"dead replica":       {true, NodeView{DownFor: time.Hour}, false},
		"complete replica":   {true, NodeView{Up: true, Runs: map[shard.GroupID]uint64{1: 1000, 2: 1000}}, false},
		"voter with a copy":  {false, NodeView{Up: true, Receives: []shard.GroupID{1, 2}}, true},
		"voter that is down": {false, NodeView{}, false},
	} {
		s := newSim(t, 1, 2)
		s.join("n01", "")
		s.join("n02", "")
		s.run()
		v := s.view()
		v.Nodes["n02"] = tt.node
		for g, c := range v.Group {
			c.Leader = "n00"
			if tt.nonvoter {
				c.Voters, c.Nonvoters = []shard.NodeID{"n00", "n01"}, []shard.NodeID{"n02"}
			}
			v.Group[g] = c
		}
		if step, moves := Spread(v, s.rules); moves == tt.stays {
			t.Errorf("%s: the step is %+v", name, step)
		}
	}
}
