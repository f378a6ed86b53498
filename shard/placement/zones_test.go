package placement

import (
	"flag"
	"fmt"
	"math/bits"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/shard"
)

var zoneSeeds = flag.Uint64("zone-seeds", 50, "number of random topologies that the zone tests try")

// shortSeeds is the number of those topologies that they try under -short.
const shortSeeds = 10

// zonedSim returns a settled cluster with one node for each letter, which names its zone.
func zonedSim(t *testing.T, seed uint64, groups, replicas int, letters string) *sim {
	t.Helper()
	s := newSim(t, seed, groups)
	s.rules.Replicas = replicas
	for i, letter := range letters {
		zone := string(letter)
		if i == 0 {
			s.m.Nodes[0].Zone = zone
		} else {
			s.join(nodeName(i), zone)
		}
		s.run()
	}
	return s
}

func nodeName(i int) shard.NodeID { return shard.NodeID(fmt.Sprintf("n%02d", i)) }

// largestZone returns the largest number of the nodes that share a zone.
func (s *sim) largestZone(nodes []shard.NodeID) (most int) {
	counts := map[string]int{}
	for _, id := range nodes {
		counts[s.zone(id)]++
		most = max(most, counts[s.zone(id)])
	}
	return most
}

// survivesZones reports whether a quorum of the voters is running after the loss of any one zone.
func (s *sim) survivesZones(voters []shard.NodeID) bool {
	running := slices.DeleteFunc(slices.Clone(voters), func(id shard.NodeID) bool { return !s.up[id] })
	return len(running)-s.largestZone(running) > len(voters)/2
}

// usable returns the running nodes that are not being removed.
func (s *sim) usable() (nodes []shard.NodeID) {
	for _, n := range s.m.Nodes {
		if s.up[n.ID] && n.State == shard.Active {
			nodes = append(nodes, n.ID)
		}
	}
	return nodes
}

// possible is the oracle. It tries every set of so many usable nodes, and shares no code with the planner.
func (s *sim) possible(voters int) bool {
	nodes := s.usable()
	for mask := range uint(1) << len(nodes) {
		if bits.OnesCount(mask) != voters {
			continue
		}
		var set []shard.NodeID
		for i, id := range nodes {
			if mask>>i&1 == 1 {
				set = append(set, id)
			}
		}
		if s.survivesZones(set) {
			return true
		}
	}
	return false
}

// checkZones checks a settled cluster whose nodes are either running or dead.
func (s *sim) checkZones() {
	s.t.Helper()
	usable := s.usable()
	wanted := (min(s.rules.Replicas, len(s.m.Nodes)) - 1) | 1
	convPossible, fivePossible, threePossible := s.possible(wanted), s.possible(5), s.possible(3)
	allUp := len(usable) == len(s.m.Nodes)
	votersOf := map[shard.GroupID][]shard.NodeID{}
	for g, c := range s.conf {
		votersOf[shard.GroupID(g)] = c.Voters
		possible := convPossible
		if g == 0 {
			possible = threePossible
		}
		// A dead voter that no node can replace stays, and then only the share of each zone counts.
		stuck := len(usable) < len(s.m.Groups[g].Replicas)
		if possible && !s.survivesZones(c.Voters) && (!stuck || allUp) {
			s.t.Errorf("group %d with the voters %v depends on one zone", g, c.Voters)
		}
		if g == 0 && fivePossible && len(c.Voters) != 5 {
			s.t.Errorf("the meta group has the voters %v, although five are safe", c.Voters)
		}
		if g > 0 && allUp && (len(c.Voters) < wanted || len(c.Voters)+len(c.Nonvoters) != min(s.rules.Replicas, len(usable))) {
			s.t.Errorf("group %d has the voters %v and the non-voters %v", g, c.Voters, c.Nonvoters)
		}
		if g > 0 && allUp {
			s.checkBalance(s.m.Groups[g].Replicas)
		}
	}
	for g, e := range Exposures(s.view(), s.rules, votersOf) {
		if e.Avoidable && allUp {
			s.t.Errorf("group %d is reported as avoidably dependent on zone %s, but nothing is planned", g, e.Zone)
		}
	}
}

// checkBalance checks that no replica could move to a much less loaded node of its own zone or of a zone with fewer.
func (s *sim) checkBalance(replicas []shard.NodeID) {
	s.t.Helper()
	inZone := map[string]int{}
	for _, id := range replicas {
		inZone[s.zone(id)]++
	}
	for _, from := range replicas {
		for _, to := range s.usable() {
			free := s.zone(to) == s.zone(from) || inZone[s.zone(to)] < inZone[s.zone(from)]
			if free && !slices.Contains(replicas, to) && s.holds(from)-s.holds(to) >= 2 {
				s.t.Errorf("a replica of %v could move from %s with %d replicas to %s with %d", replicas, from, s.holds(from), to, s.holds(to))
			}
		}
	}
}

// disturb makes one random change and describes it. It never takes away a quorum.
func (s *sim) disturb(zones []string, fresh shard.NodeID) string {
	n := &s.m.Nodes[s.rng.IntN(len(s.m.Nodes))]
	id, zone := n.ID, zones[s.rng.IntN(len(zones))]
	switch kind := s.rng.IntN(10); {
	case kind < 4 && len(s.m.Nodes) < 10 || len(s.usable()) < 3:
		s.join(fresh, zone)
		return fmt.Sprintf("%s joins zone %q", fresh, zone)
	case kind < 6:
		s.leave(id)
		return fmt.Sprintf("%s is removed", id)
	case kind < 7:
		n.Zone = zone
		return fmt.Sprintf("%s moves to zone %q", id, zone)
	case !s.up[id]:
		s.up[id], s.down[id] = true, 0
		return fmt.Sprintf("%s returns", id)
	}
	s.up[id] = false
	if slices.ContainsFunc(s.conf, func(c GroupView) bool { return !s.quorum(c.Voters) }) {
		s.up[id] = true
		return "nothing"
	}
	return fmt.Sprintf("%s stops", id)
}

// setDowntime sets for how long the planner has missed the nodes that are down.
func (s *sim) setDowntime(d time.Duration) {
	for id, up := range s.up {
		if !up {
			s.down[id] = d
		}
	}
}

// TestZonesOverRandomChanges applies random changes to random topologies, some of them in the middle of the moves that
// the previous change caused. To replay a failure, run its subtest.
func TestZonesOverRandomChanges(t *testing.T) {
	t.Parallel()
	for seed := range *zoneSeeds {
		t.Run(fmt.Sprintf("seed=%d", seed), func(t *testing.T) {
			if seed >= shortSeeds {
				require.Long(t)
			}
			t.Parallel()
			s := newSim(t, seed, 1+int(seed%7))
			s.rules.Replicas = []int{3, 5, 3, 7, 1}[seed%5]
			var zones []string // with repetitions, so that the zones are unequal
			for _, zone := range []string{"a", "b", "c", "d", "e"}[:1+s.rng.IntN(5)] {
				zones = append(zones, slices.Repeat([]string{zone}, 1+s.rng.IntN(3))...)
			}
			zones = append(zones, slices.Repeat([]string{""}, s.rng.IntN(2))...)
			s.m.Nodes[0].Zone = zones[0]
			for i := 1; i <= 20 && !t.Failed(); i++ {
				t.Log(s.disturb(zones, nodeName(i)))
				if s.rng.IntN(3) == 0 {
					for range s.rng.IntN(8) {
						s.round()
					}
					continue
				}
				s.run()
				s.setDowntime(time.Hour)
				s.run()
				s.checkZones()

				// A new leader of the meta group does not know for how long a node has been down.
				s.setDowntime(0)
				s.run()
				s.setDowntime(time.Hour)
				s.run()
				s.checkZones()
			}
		})
	}
}

// TestNoZoneGainsAMajorityDuringAChange adds and removes nodes of a safe cluster, and looks at every step.
func TestNoZoneGainsAMajorityDuringAChange(t *testing.T) {
	t.Parallel()
	for seed := range *zoneSeeds {
		t.Run(fmt.Sprintf("seed=%d", seed), func(t *testing.T) {
			if seed >= shortSeeds {
				require.Long(t)
			}
			t.Parallel()
			s := zonedSim(t, seed, 3, []int{3, 5}[seed%2], "abcab")
			for i := 5; i < 20; i += 3 {
				for j := range s.rng.IntN(4) {
					s.join(nodeName(i+j), string("aabcd"[s.rng.IntN(5)]))
				}
				for range s.rng.IntN(4) {
					n := &s.m.Nodes[s.rng.IntN(len(s.m.Nodes))]
					was := n.State
					n.State = shard.Leaving
					if !s.possible(s.rules.Replicas) {
						n.State = was
					}
				}
				for range 60 {
					s.round()
					for g, c := range s.conf {
						if s.largestZone(c.Voters) > len(c.Voters)/2 {
							t.Fatalf("one zone has a majority of the voters %v of group %d", c.Voters, g)
						}
					}
				}
				s.run()
				s.checkZones()
			}
		})
	}
}

func (s *sim) voterZones(g shard.GroupID) string {
	var all []string
	for _, id := range s.conf[g].Voters {
		all = append(all, s.zone(id))
	}
	slices.Sort(all)
	return strings.Join(all, "")
}

func TestVotersByZone(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		nodes      string
		replicas   int
		meta, conv string
	}{
		{"abcaa", 3, "abc", "abc"},
		{"abcaab", 3, "aabbc", "abc"},
		{"aaaaabc", 3, "abc", "abc"},
		{"aaaab", 3, "aaaab", "aab"},
		{"aabc", 5, "abc", "abc"},
		{"aaabc", 5, "abc", "aaabc"}, // cluster.replicas is never reduced
		{"aaaabbc", 5, "aabbc", "aabbc"},
	} {
		s := zonedSim(t, 1, 2, tt.replicas, tt.nodes)
		if meta, conv := s.voterZones(shard.Meta), s.voterZones(1); meta != tt.meta || conv != tt.conv {
			t.Errorf("nodes %s with %d replicas: the voters are in %s and %s, want %s and %s", tt.nodes, tt.replicas, meta, conv, tt.meta, tt.conv)
		}
	}
}

func TestZoneOutageAndRestartMoveNothing(t *testing.T) {
	t.Parallel()
	for _, down := range [][]int{{0, 3, 4}, {1}, {2}} {
		s := zonedSim(t, 1, 4, 3, "abcaab")
		epoch := s.m.Epoch
		for _, i := range down {
			s.up[nodeName(i)] = false
		}
		s.run()
		if s.m.Epoch != epoch {
			t.Errorf("replicas moved although the nodes %v were down only briefly", down)
		}
	}
}

func TestRemovalWaitsForTheReplacementInItsZone(t *testing.T) {
	t.Parallel()
	s := zonedSim(t, 1, 4, 3, "abcaab")
	s.join("n06", "c")
	s.up["n06"] = false
	s.leave("n02")
	s.run()
	if meta, conv := s.voterZones(shard.Meta), s.voterZones(1); meta != "aabbc" || conv != "abc" {
		t.Errorf("the voters are in %s and %s before the new node of zone c responds", meta, conv)
	}
	s.down["n06"] = time.Hour
	s.run()
	if slices.ContainsFunc(s.m.Nodes, func(n shard.Node) bool { return n.ID == "n02" }) {
		t.Error("the removal still waits for a dead node")
	}
}

func TestReplacementCopiesAttachmentsBeforeItVotes(t *testing.T) {
	t.Parallel()
	s := zonedSim(t, 1, 1, 3, "abc")
	s.join("n03", "a")
	s.leave("n00")
	for range 30 {
		s.settle()
		v := s.view()
		n := v.Nodes["n03"]
		n.Fetches = []shard.GroupID{1}
		v.Nodes["n03"] = n
		for _, step := range Plan(v, s.rules) {
			s.do(step)
		}
	}
	if got := s.voterZones(1); got != "abc" || len(s.conf[1].Nonvoters) != 1 {
		t.Errorf("while attachments are copied, the voters are in %s and the non-voters are %v", got, s.conf[1].Nonvoters)
	}
	s.run()
	s.check()
}

func TestMetaGroupShrinksToSurviveAZone(t *testing.T) {
	t.Parallel()
	s := zonedSim(t, 1, 1, 3, "abcaa")
	s.run()
	if got := s.voterZones(shard.Meta); got != "abc" {
		t.Errorf("the meta voters are in %s, want abc", got)
	}
}
