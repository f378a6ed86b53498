package admin

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/placement"
)

// Survives lists the failures after which every Raft group would still have a quorum. They are in addition to the nodes
// that are already down.
type Survives struct {
	Nodes           int             `json:"nodes"`            // how many can fail at the same time, whichever they are
	Zones           []string        `json:"zones"`            // those that can fail, one at a time
	CriticalZones   []string        `json:"critical_zones"`   // the others
	MisplacedGroups []shard.GroupID `json:"misplaced_groups"` // these depend on one zone, although the nodes allow a safe placement
}

// String returns the line that chatnode status prints.
func (s *Survives) String() string {
	text := "survives the loss of: "
	switch {
	case s.Nodes > 1:
		text += fmt.Sprintf("any %d nodes", s.Nodes)
	case s.Nodes == 1:
		text += "any 1 node"
	case len(s.Zones) > 0:
		text += "only some nodes"
	default:
		text += "no node"
	}
	switch {
	case len(s.Zones) == 0 && len(s.CriticalZones) == 0:
		return text
	case len(s.Zones) == 0:
		return text + "; no zone"
	case len(s.CriticalZones) == 0:
		return fmt.Sprintf("%s, or any one zone (%s)", text, strings.Join(s.Zones, ", "))
	}
	return fmt.Sprintf("%s, or zone %s, but not zone %s", text, strings.Join(s.Zones, " or "), strings.Join(s.CriticalZones, " or "))
}

// addZones adds the failures that the cluster would survive. A dependence on one zone degrades the health only if the
// cluster can correct it. Otherwise it is a hint.
func (r *ClusterReport) addZones(v *placement.View, rules placement.Rules) {
	if r.Health == Down {
		return // only leaders report who votes
	}
	votersOf := map[shard.GroupID][]shard.NodeID{}
	for _, g := range r.Groups {
		for _, p := range g.Replicas {
			if p.Voter {
				votersOf[g.Group] = append(votersOf[g.Group], p.Node)
			}
		}
	}
	r.Survives = survives(v, votersOf)
	exposures, unavoidable := placement.Exposures(v, rules, votersOf), false
	for _, g := range slices.Sorted(maps.Keys(exposures)) {
		e := exposures[g]
		if !e.Avoidable {
			unavoidable = true
			continue
		}
		r.Survives.MisplacedGroups = append(r.Survives.MisplacedGroups, g)
		r.worsen(Degraded, "Raft group %d would stop if zone %s failed, because that zone holds at least half of its voters: "+
			"keep all nodes running while the cluster moves its replicas", g, e.Zone)
	}
	r.Hints = append(r.Hints, r.zoneHints(rules.Replicas, unavoidable)...)
}

func survives(v *placement.View, votersOf map[shard.GroupID][]shard.NodeID) *Survives {
	s := &Survives{Nodes: len(v.Map.Nodes), Zones: []string{}, CriticalZones: []string{}, MisplacedGroups: []shard.GroupID{}}
	critical := map[string]bool{}
	for g, voters := range votersOf {
		spare, inZone := -(len(voters)/2 + 1), map[string]int{} // spare counts the dependable voters beyond the quorum
		dependable := v.Dependable(g, voters)
		for _, id := range voters {
			n, _ := v.Map.Node(id)
			if slices.Contains(dependable, id) {
				spare++
				inZone[n.Zone]++
			} else if len(dependable) <= len(voters)/2 { // the group needs even those that only partly work
				critical[n.Zone] = true
			}
		}
		s.Nodes = max(min(s.Nodes, spare), 0)
		for zone, n := range inZone {
			critical[zone] = critical[zone] || n > spare
		}
	}
	for _, zone := range slices.Sorted(maps.Keys(zonesWithRunningNodes(v))) {
		if critical[zone] {
			s.CriticalZones = append(s.CriticalZones, zone)
		} else {
			s.Zones = append(s.Zones, zone)
		}
	}
	return s
}

func zonesWithRunningNodes(v *placement.View) map[string]bool {
	zones := map[string]bool{}
	for i := range v.Map.Nodes {
		if n := &v.Map.Nodes[i]; n.Zone != "" && v.Nodes[n.ID].Up {
			zones[n.Zone] = true
		}
	}
	return zones
}

// zoneHints says what keeps the cluster from surviving the loss of a zone. Clusters with fewer than three nodes and
// clusters with unreachable nodes get other advice first.
func (r *ClusterReport) zoneHints(replicas int, unavoidable bool) (hints []string) {
	var unzoned []string
	for _, n := range r.Nodes {
		if !n.Reachable || len(r.Nodes) < 3 {
			return nil
		}
		if n.Zone == "" {
			unzoned = append(unzoned, string(n.Node))
		}
	}
	switch len(unzoned) {
	case 0:
	case len(r.Nodes):
		hints = append(hints, "no node has a zone, so the loss of a rack or site may stop the cluster: set --zone on each node")
	default:
		hints = append(hints, "nodes without a zone are assumed to fail independently of all others: set --zone on "+strings.Join(unzoned, ", "))
	}
	switch {
	case !unavoidable:
	case replicas == 1:
		hints = append(hints, "with cluster.replicas 1, the loss of a zone stops the Raft groups in it: set cluster.replicas to 3")
	default:
		hints = append(hints, fmt.Sprintf("the nodes allow no placement that survives the loss of every zone: add nodes until %d of them have free disk space "+
			"and are spread so that no zone has more than %d", replicas, replicas/2))
	}
	return hints
}
