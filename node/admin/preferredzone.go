package admin

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
)

// PreferZoneRequest is a request to move the leaders to a zone, or to end that preference.
type PreferZoneRequest struct {
	Zone string `json:"zone,omitempty"`
	Off  bool   `json:"off,omitempty"`
}

func (a *admin) preferZone(r *http.Request) (any, error) {
	const op = "prefer zone"
	var req PreferZoneRequest
	valid := func() bool { return req.Off == (req.Zone == "") }
	if err := a.decode(r, &req, bodyShape{example: `{"zone": "ZONE"} or {"off": true}`, valid: valid}); err != nil {
		return nil, err
	}
	m, err := router.Ask(r.Context(), a.Router, meta.MapQuery{})
	if err != nil {
		return nil, err
	}
	switch zones := m.Zones(); {
	case req.Off, slices.Contains(zones, req.Zone):
	case len(zones) == 0:
		return nil, chat.E(op, chat.NotFound, "no node has a zone: restart each node with --zone first", nil)
	default:
		return nil, chat.E(op, chat.NotFound, fmt.Sprintf("no node is in the zone %.80q: choose one of %.400s", req.Zone, strings.Join(zones, ", ")), nil)
	}
	if err := a.propose(r.Context(), recordOf(r), meta.PreferZone{Zone: req.Zone}); err != nil {
		return nil, err
	}
	a.by(r).Info("changed the preferred zone for leaders", "zone", req.Zone)
	return req, nil
}

// ZoneReport says what a zone leads, and how far it is from the others.
type ZoneReport struct {
	Zone         string             `json:"zone"`
	Nodes        int                `json:"nodes"`
	Leads        int                `json:"leads"`                    // Raft groups, apart from the meta group
	RoundTripsMS map[string]float64 `json:"round_trips_ms,omitempty"` // by zone, between the nearest nodes
}

// addLeaderZones adds the zones with their leaders and distances, and says why leaders are outside the preferred one.
func (r *ClusterReport) addLeaderZones(m *shard.Map, answers map[shard.NodeID]answer) {
	r.PreferredZone = m.PreferredZone
	names, leads := m.Zones(), make(map[shard.NodeID]int)
	for _, name := range names {
		r.Zones = append(r.Zones, ZoneReport{Zone: name, RoundTripsMS: make(map[string]float64)})
	}
	for _, g := range r.Groups[1:] {
		leads[g.Leader]++
	}
	for _, n := range m.Nodes {
		at, zoned := slices.BinarySearch(names, n.Zone)
		if !zoned {
			continue
		}
		z := &r.Zones[at]
		z.Nodes, z.Leads = z.Nodes+1, z.Leads+leads[n.ID]
		for other, ms := range answers[n.ID].status.RoundTripsMS {
			if nearest, measured := z.RoundTripsMS[other]; !measured || ms < nearest {
				z.RoundTripsMS[other] = ms
			}
		}
	}
	if m.PreferredZone == "" {
		return
	}
	at, exists := slices.BinarySearch(names, m.PreferredZone)
	switch groups := len(m.Groups) - 1; {
	case !exists:
		r.Hints = append(r.Hints, fmt.Sprintf("the preferred zone %s has no node: change it with chatnode groups prefer-zone", m.PreferredZone))
	case r.Zones[at].Leads < groups:
		r.Hints = append(r.Hints, fmt.Sprintf("the preferred zone %s leads only %d of %d Raft groups: %s",
			m.PreferredZone, r.Zones[at].Leads, groups, r.obstacleToLeading(m)))
	}
}

// obstacleToLeading explains why the preferred zone does not lead every Raft group.
func (r *ClusterReport) obstacleToLeading(m *shard.Map) string {
	inZone := make(map[shard.NodeID]bool)
	for _, n := range r.Nodes {
		if n.Zone != m.PreferredZone {
			continue
		}
		inZone[n.Node] = true
		if obstacle := n.obstacleToLeading(); obstacle != "" {
			return fmt.Sprintf("node %s %s", n.Node, obstacle)
		}
	}
	for _, g := range m.Groups[1:] {
		if !slices.ContainsFunc(g.Replicas, func(id shard.NodeID) bool { return inZone[id] }) {
			return fmt.Sprintf("Raft group %d has no replica there, and gets one only if there are no more zones than cluster.replicas", g.ID)
		}
	}
	return "leaders move there once its nodes have caught up, and have worked for one to five minutes since their last failure"
}

func (n *NodeReport) obstacleToLeading() string {
	switch {
	case !n.Reachable:
		return "does not answer"
	case n.Draining:
		return "is draining"
	case n.DiskFull:
		return "has a full disk"
	case n.SlowDisk, n.Slow != "":
		return "is slow"
	}
	return ""
}
