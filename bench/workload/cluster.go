package workload

import (
	"context"
	"io/fs"
	"net"

	"github.com/chatnode/chatnode/internal/testkit/launch"
)

// Cluster is what a harness provides. Its functions must be safe for concurrent use.
type Cluster struct {
	Dial     func(ctx context.Context, network, addr string) (net.Conn, error)
	Secret   []byte // signs tokens
	Replicas int    // of each Raft group in a healthy cluster

	// Nodes and Frontends return the same places in the same order on every call. Clients connect to the front-ends if there are any.
	Nodes     func() []Place
	Frontends func() []Place // may be nil

	// Deposed reports whether a former leader may still be serving reads. If it is nil, lists are strictly checked only after the faults.
	Deposed func() bool

	Acknowledged func(conv string, seq uint64) // is told of each acknowledgment; may be nil

	ListIndex bool // the cluster uses the list index, or may start to
}

// Place is a fixed client address, and the node or front-end that currently has it.
type Place struct {
	Node    string // changes when the node is replaced
	Client  string // HOST:PORT
	Running bool
	Data    fs.FS // the data directory; read only by FinalReads, for the features Erasure and Files
}

// Running returns the addresses of the places that are running.
func Running(places []Place) (res []launch.Address) {
	for _, p := range places {
		if p.Running {
			res = append(res, launch.Address{Node: p.Node, URL: "http://" + p.Client})
		}
	}
	return res
}

func (c *Cluster) frontends() []Place {
	if c.Frontends == nil {
		return nil
	}
	return c.Frontends()
}

// addresses returns the client addresses of the front-ends, or of the nodes if there are no front-ends.
func (c *Cluster) addresses() (res []string) {
	places := c.frontends()
	if len(places) == 0 {
		places = c.Nodes()
	}
	for _, p := range places {
		res = append(res, "http://"+p.Client)
	}
	return res
}

func (c *Cluster) running() []launch.Address { return Running(c.Nodes()) }

// serving returns the nodes and front-ends that can accept requests.
func (c *Cluster) serving() []launch.Address { return append(c.running(), Running(c.frontends())...) }
