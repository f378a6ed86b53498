package cli

import (
	"net"
	"strconv"
)

// IsLoopback reports whether addr is a HOST:PORT that only this machine can reach.
func IsLoopback(addr string) bool {
	host, _, err := net.SplitHostPort(addr)
	return err == nil && (host == "localhost" || net.ParseIP(host).IsLoopback())
}

// Nodes that share a machine take the client ports 7400, 7402 and so on. Each peer port is one higher.
const (
	firstClientPort = 7400
	portStep        = 2
	portPairsMax    = 100
)

// NextPorts returns the first addresses on host that are usable for a node, beginning with the default ports.
func NextPorts(host string, usable func(client, peer string) bool) (client, peer string, ok bool) {
	for i := range portPairsMax {
		port := firstClientPort + i*portStep
		client, peer = net.JoinHostPort(host, strconv.Itoa(port)), net.JoinHostPort(host, strconv.Itoa(port+1))
		if usable(client, peer) {
			return client, peer, true
		}
	}
	return "", "", false
}
