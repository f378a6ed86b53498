package server

import (
	"context"
	"net"
	"path/filepath"
	"slices"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/internal/net/network"
	"github.com/chatnode/chatnode/internal/ops/config"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/shard"
)

// shareMachine replaces the default ports and the default ID of a node that joins a cluster on this machine, where another node may
// have them. It changes nothing that the operator has set. The node must listen through the result.
func shareMachine(ctx context.Context, cfg *node.Config, loaded config.Loaded) reservedPorts {
	ports := make(reservedPorts)
	isSet := func(key string) bool { return loaded.From(key) != "default" }
	addressKeys := []string{"listen.client", "listen.peer", "advertise.client", "advertise.peer"}
	if slices.ContainsFunc(addressKeys, isSet) || !slices.ContainsFunc(cfg.Cluster.Peers, cli.IsLoopback) {
		return ports
	}
	// A node that restarts keeps its ports, even if lower ones are free because their node is stopped.
	client, peer := keptAddresses(cfg.DataDir)
	found := cli.IsLoopback(client) && cli.IsLoopback(peer) && ports.reserve(ctx, client, peer)
	if !found {
		client, peer, found = cli.NextPorts("127.0.0.1", func(client, peer string) bool {
			return !slices.Contains(cfg.Cluster.Peers, peer) && ports.reserve(ctx, client, peer)
		})
	}
	if !found {
		return ports // the node reports that the default ports are busy
	}
	if peer != cfg.Listen.Peer && !isSet("node_id") {
		cfg.NodeID = node.AutoID
		if name := filepath.Base(cfg.DataDir); name != "." && shard.ValidNodeID(shard.NodeID(name)) {
			cfg.NodeID = name
		}
	}
	cfg.Listen.Client, cfg.Listen.Peer = client, peer
	return ports
}

// keptAddresses returns the addresses that the cluster last had for the node of a data directory, or "" if they are unknown.
func keptAddresses(dir string) (client, peer string) {
	m, _ := datadir.ReadMap(disk.OS, dir) // the start reports an unreadable directory
	if m == nil {
		return "", ""
	}
	own, ok := m.Node(shard.NodeID(datadir.KeptID(dir)))
	if !ok {
		return "", ""
	}
	return own.Client, own.Peer
}

// reservedPorts is the real network, with listeners that are already open, by address. If ports were only tested and then closed, two
// nodes that start together would choose the same ones.
type reservedPorts map[string]network.Listener

// reserve listens on all the addresses, or on none.
func (r reservedPorts) reserve(ctx context.Context, addrs ...string) bool {
	for _, addr := range addrs {
		l, err := network.OS.Listen(ctx, addr)
		if err != nil {
			r.release()
			return false
		}
		r[addr] = l
	}
	return true
}

// release closes the listeners that the node has not taken.
func (r reservedPorts) release() {
	for _, l := range r {
		_ = l.Close() // nothing was accepted
	}
	clear(r)
}

// Listen implements [network.Network].
func (r reservedPorts) Listen(ctx context.Context, addr string) (network.Listener, error) {
	if l, ok := r[addr]; ok {
		delete(r, addr)
		return l, nil
	}
	return network.OS.Listen(ctx, addr)
}

// DialContext implements [network.Network].
func (reservedPorts) DialContext(ctx context.Context, kind, addr string) (net.Conn, error) {
	return network.OS.DialContext(ctx, kind, addr)
}
