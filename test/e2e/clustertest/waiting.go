package clustertest

import (
	"net"
	"slices"
	"strings"
	"testing"
)

// AddWaiting adds nodes that list each other as peers, and wait for chatnode init. They are not started yet.
func (c *Cluster) AddWaiting(tb testing.TB, count int) {
	tb.Helper()
	var peers []string
	for range count {
		peers = append(peers, c.Add(tb).Peer)
	}
	for _, n := range c.Nodes[len(c.Nodes)-count:] {
		flags := n.args[slices.Index(n.args, "--node-id"):]
		n.args = slices.Concat([]string{"start", "--peer", strings.Join(peers, ",")}, flags)
	}
}

// LaunchWaiting starts a node that has no cluster, and waits until it accepts connections on both ports.
func (n *Node) LaunchWaiting(tb testing.TB, extra ...string) {
	tb.Helper()
	n.Launch(tb, extra...)
	for _, address := range []string{n.Client, n.Peer} {
		Until(tb, n.ID+" listens", func() error {
			if !n.process.Running() {
				tb.Fatalf("%s has exited:\n%s", n.ID, n.Tail(20))
			}
			conn, err := new(net.Dialer).DialContext(tb.Context(), "tcp", address)
			if err != nil {
				return err
			}
			return conn.Close()
		})
	}
}

// SetDir gives the stopped node another data directory for its next starts.
func (n *Node) SetDir(dir string) {
	n.Dir = dir
	n.args = append(n.args, "--data-dir", dir) // the last one counts
}
