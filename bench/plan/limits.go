package plan

import (
	"fmt"
	"math"

	"github.com/chatnode/chatnode/internal/tuning/memlimit"
)

// The limits of the product.
const (
	groupsPerCluster    = 1024
	nodesPerCluster     = 2048
	frontendsPerCluster = 5000    // shard.FrontendsMax
	socketsPerProcess   = 930_000 // that clients get of the open file limit in the systemd units
)

// overheadShare is the part of a machine's usable cores and memory that the costs which grow with the cluster may take.
const overheadShare = 0.5

// The values of [Row.ClustersBound].
const (
	boundNodes     = "nodes"
	boundGroups    = "groups"
	boundFrontends = "front-ends"
	boundLinks     = "links"
	boundMeta      = "meta group"
)

// ceiling is the most of something that one cluster can have, and the reason.
type ceiling struct {
	most  float64
	unit  string
	bound string
}

func (c ceiling) String() string {
	text := fmt.Sprintf("%.0f %s", c.most, c.unit)
	switch c.bound {
	case boundLinks:
		return text + " (links between servers)"
	case boundMeta:
		return text + " (load on the meta group)"
	}
	return text
}

// lower reduces the ceiling to the number of units whose cost fits a budget. Clusters without the list index are always possible.
func (c *ceiling) lower(bound string, budget, cost float64) {
	if most := max(indexNodes-1, math.Floor(budget/cost)); most < c.most {
		c.most, c.bound = most, bound
	}
}

// ceilings holds the limits of one cluster of the load's machines.
type ceilings struct{ nodes, groups, frontends ceiling }

func (l Load) usableCores() float64 { return l.NodeCores * l.UtilisationMax }

func (l Load) usableMemory(f Figures) float64 {
	return l.NodeMemoryBytes*l.UtilisationMax - f.NodeBaseBytes
}

func (l Load) ceilings(f Figures) ceilings {
	c := ceilings{
		nodes:     ceiling{nodesPerCluster, "nodes", boundNodes},
		groups:    ceiling{groupsPerCluster, "groups", boundGroups},
		frontends: ceiling{frontendsPerCluster, "front-ends", boundFrontends},
	}
	micros, memory := l.usableCores()*1e6*overheadShare, l.usableMemory(f)*overheadShare

	// A front-end has a link to every node, and polls it. A store node has those links too, and one to every other node.
	pair := f.FrontLinkMicros + (f.ListNodeMicros+f.ListGroupMicros)/pollSeconds
	c.nodes.lower(boundLinks, micros, pair)
	c.nodes.lower(boundLinks, memory, f.FrontLinkBytes)
	c.nodes.lower(boundLinks, micros/2, f.ListNodeMicros)
	c.nodes.lower(boundLinks, memory/2, f.NodeLinkBytes)
	c.frontends.lower(boundLinks, micros/2, pair)
	c.frontends.lower(boundLinks, memory/2, f.FrontLinkBytes)

	// The meta group's leader polls every node and renews its leases. A board renews one lease at a time, so more cores do not help it.
	c.nodes.lower(boundMeta, micros, f.ListNodeMicros+leasesPerSec*(f.ListNodeMicros+f.LeaseMicros))
	c.nodes.lower(boundMeta, l.UtilisationMax*1e6, leasesPerSec*f.LeaseMicros)
	return c
}

// split returns the number of clusters for the given totals, and the ceiling that determines it.
func (c ceilings) split(nodes, groups, frontends float64) (clusters float64, by ceiling) {
	clusters, by = math.Ceil(nodes/c.nodes.most), c.nodes
	if n := math.Ceil(groups / c.groups.most); n > clusters {
		clusters, by = n, c.groups
	}
	if n := math.Ceil(frontends / c.frontends.most); n > clusters {
		clusters, by = n, c.frontends
	}
	if clusters == 1 {
		by = ceiling{nodesPerCluster, "nodes", boundNodes} // no limit is reached, and the JSON output has this value then
	}
	return clusters, by
}

// exceeded describes each ceiling that a single cluster with the given totals would exceed.
func (c ceilings) exceeded(nodes, groups, frontends float64) (all []string) {
	check := func(needed float64, limit ceiling) {
		if needed > limit.most {
			all = append(all, fmt.Sprintf("%.0f %s instead of %.0f", needed, limit.unit, limit.most))
		}
	}
	check(nodes, c.nodes)
	check(groups, c.groups)
	check(frontends, c.frontends)
	return all
}

// frontends returns the cores and the number of the front-ends, if each has links to the given number of nodes.
func (l Load) frontends(f Figures, r Row, nodes float64) (cores, count float64) {
	clients, links := f.Cost(l.traffic(r, 1, 1), 0, 0).Front, nodes*f.FrontLinkMicros/1e6
	count = math.Ceil(max(
		math.Ceil(clients)/max(l.usableCores()-links, l.usableCores()*(1-overheadShare)),
		r.MemoryBytes/max(l.usableMemory(f)-nodes*f.FrontLinkBytes, l.usableMemory(f)*(1-overheadShare)),
		r.Connections/l.usableConnections(),
	))
	return math.Ceil(clients + count*links), count
}

// usableConnections returns how many connections one process should hold.
func (l Load) usableConnections() float64 {
	return float64(min(memlimit.Connections(int64(min(l.NodeMemoryBytes, 1<<40))), socketsPerProcess)) * l.UtilisationMax
}
