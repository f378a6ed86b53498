package node

import (
	"os"
	"strings"

	"github.com/chatnode/chatnode/shard"
)

// Placeholders that let all machines share one configuration.
const (
	AutoID          = "auto"   // as node_id: the host name plus a random suffix for each data directory
	hostPlaceholder = "{host}" // in an address: replaced with the host name
)

// hostName returns the name of this machine without its domain, or "node1" if that is not a valid node ID.
func hostName() string {
	full, _ := os.Hostname() // an error is handled like an invalid name
	if host, _, _ := strings.Cut(full, "."); shard.ValidNodeID(shard.NodeID(host)) {
		return host
	}
	return "node1"
}

// OnThisHost replaces {host} in the listen and advertise addresses with this machine's host name.
func (c *Config) OnThisHost() {
	for _, addr := range []*string{&c.Listen.Client, &c.Listen.Peer, &c.Advertise.Client, &c.Advertise.Peer, &c.Calls.Listen, &c.Calls.Advertise} {
		*addr = strings.ReplaceAll(*addr, hostPlaceholder, hostName())
	}
}
