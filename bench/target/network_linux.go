package target

import (
	"context"
	"fmt"
	"net"
	"os"

	"github.com/chatnode/chatnode/internal/testkit/fault"
	"github.com/chatnode/chatnode/internal/testkit/fault/netlab"
	"github.com/chatnode/chatnode/internal/testkit/launch"
)

// network is the hosts of a spawned cluster whose network is to be broken: one
// for each node and front-end, and the last for the load.
type network struct {
	lab   *netlab.Lab
	nodes []*netlab.Host
	load  *netlab.Host
}

func newNetwork(nodes int) (*network, error) {
	if lacks := fault.Need(fault.Network); lacks != "" {
		return nil, fmt.Errorf("network faults require %s", lacks)
	}
	lab, err := netlab.New(fmt.Sprintf("cb%d", os.Getpid()%100000), nodes+1)
	if err != nil {
		return nil, err
	}
	hosts := lab.Hosts()
	return &network{lab: lab, nodes: hosts[:nodes], load: hosts[nodes]}, nil
}

// address is where the node at a place can be reached.
func (n *network) address(place int) string { return n.nodes[place].Addr.String() }

// in runs fn where the node at a place lives.
func (n *network) in(place int, fn func() error) error { return n.nodes[place].Do(fn) }

// dial connects from the load's host.
func (n *network) dial(ctx context.Context, network, address string) (net.Conn, error) {
	return n.load.Dial(ctx, network, address)
}

// drop discards the packets from the server at one place to the server at another.
func (n *network) drop(from, to int) error { return n.lab.CutOneWay(n.nodes[to], n.nodes[from]) }

func (n *network) heal() error  { return n.lab.Heal() }
func (n *network) close() error { return n.lab.Close() }

// separateRegions delays the packets between the servers of different regions. The load's host is near all of them.
func (n *network) separateRegions() error {
	if lacks := fault.Need(fault.Delays); lacks != "" {
		return fmt.Errorf("regions require %s", lacks)
	}
	for place, host := range n.nodes {
		for _, link := range launch.RegionLinks() {
			var distant []*netlab.Host
			for other, from := range n.nodes {
				if link.Joins(launch.Region(place), launch.Region(other)) {
					distant = append(distant, from)
				}
			}
			if len(distant) == 0 {
				continue
			}
			if err := host.Distance(link.RoundTrip/2, distant...); err != nil {
				return err
			}
		}
	}
	return nil
}
