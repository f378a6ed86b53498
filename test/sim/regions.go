package sim

import (
	"net/netip"

	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/test/sim/simnet"
)

// Region returns the machine's region. It affects the network only with [Config.Regions]. Clients are near every machine.
func (m *Machine) Region() string { return launch.Region(m.Index) }

// regionOf inverts the choice of an address in [Cluster.AddMachine]. It returns "" for other hosts.
func regionOf(host netip.Addr) string {
	if !IsServer(host) {
		return ""
	}
	b := host.As4()
	return launch.Region(int(b[2])*250 + int(b[3]) - 1)
}

func (c *Cluster) separateRegions() {
	for _, link := range launch.RegionLinks() {
		c.Net.Impair(simnet.Rule{Distance: link.RoundTrip / 2, Match: func(from, to netip.Addr) bool { return link.Joins(regionOf(from), regionOf(to)) }})
	}
}

// CutRegion drops the packets between a region's machines and all others, until heal is called.
func (c *Cluster) CutRegion(region string) (heal func()) {
	return c.Net.Impair(simnet.Rule{Drop: true, Match: func(from, to netip.Addr) bool {
		return IsServer(from) && IsServer(to) && (regionOf(from) == region) != (regionOf(to) == region)
	}})
}
