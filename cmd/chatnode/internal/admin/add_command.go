package admin

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/shard"
)

// newNode is what the operator has said about a node that is to be added.
type newNode struct {
	id   shard.NodeID
	host string // "" for this machine, in a cluster that uses loopback addresses
	zone string

	// These describe the running command, and so apply only to a node on this machine.
	program    string // as a shell command
	secretFile string // "" if the auth secret does not come from a file
	parentDir  string // of --data-dir
}

// joinCommand is a command line for chatnode join, and what it needs.
type joinCommand struct {
	host      string
	program   string
	flags     []string // each with its value, quoted for a shell
	tokenFile string
	needs     []string // the files that the operator must provide, each with an explanation
	warning   string
}

// peersMax is how many running nodes a command names. Any one of them is enough to join.
const peersMax = 3

// joinCommand builds the command that adds n to the members. model has the settings of one of them.
func (n *newNode) joinCommand(members []admin.NodeReport, model settings) (*joinCommand, error) {
	if err := n.fits(members); err != nil {
		return nil, err
	}
	c := &joinCommand{host: n.host, program: n.program, tokenFile: filepath.Join(n.parentDir, string(n.id)+".token")}
	dataDir, secretFile := filepath.Join(n.parentDir, string(n.id)), n.secretFile
	if n.host != "" {
		c.program, c.tokenFile = "chatnode", string(n.id)+".token"
		dataDir, secretFile = string(n.id), ""
		if theirs := model["data_dir"]; filepath.IsAbs(theirs) && !slices.ContainsFunc(members, n.sharesHost) {
			dataDir = theirs
		}
		c.need(c.tokenFile, "the join token")
	}
	if secretFile == "" {
		secretFile = "auth.secret"
		if theirs := model["auth.secret_file"]; filepath.IsAbs(theirs) {
			secretFile = theirs
		}
		c.need(secretFile, "the cluster's auth secret")
	}
	c.add("node-id", string(n.id))
	c.add("data-dir", dataDir)
	c.add("peer", strings.Join(peersOf(members), ","))
	c.add("auth-secret-file", secretFile)
	c.add("join-token-file", c.tokenFile)
	if n.zone != "" {
		c.add("zone", n.zone)
	}
	if n.host != "" {
		n.addAddresses(c, members, model)
	}
	c.addShared(model)
	if model["cluster.replicas"] == "1" {
		c.warning = "cluster.replicas is 1, so more nodes do not protect the data. To change that, restart the nodes with --replicas 3, and repeat this command."
	}
	return c, nil
}

// fits returns an error if n would not work among the members.
func (n *newNode) fits(members []admin.NodeReport) error {
	var zones []string
	local := true
	for _, m := range members {
		if m.Node == n.id {
			return fmt.Errorf("the cluster already has a node %s: choose another ID, because IDs cannot be reused", n.id)
		}
		zones = append(zones, m.Zone)
		local = local && (cli.IsLoopback(m.Peer) || !m.Reachable)
	}
	zones = slices.Compact(slices.Sorted(slices.Values(zones)))
	hostIsLocal := n.host == "" || cli.IsLoopback(net.JoinHostPort(n.host, "0"))
	switch {
	case len(peersOf(members)) == 0:
		return errors.New("no node of the cluster is reachable: check chatnode status")
	case local && !hostIsLocal:
		return fmt.Errorf("%s cannot reach the cluster at %s: restart each node with --listen-peer set to an address of its machine's network, "+
			"and repeat this command", n.host, peersOf(members)[0])
	case !local && hostIsLocal:
		return cli.UsageError("--host is required: specify the host name or IP address at which the other nodes can reach the new node")
	case n.zone == "" && !slices.Contains(zones, ""):
		return cli.UsageError("--zone is required, because the other nodes have zones: " + strings.Join(zones, ", "))
	}
	return nil
}

func (n *newNode) sharesHost(m admin.NodeReport) bool {
	host, _, _ := net.SplitHostPort(m.Peer) // the cluster has validated it
	return host == n.host
}

// peersOf returns the peer addresses of a few running members. It adds the loopback addresses of stopped ones, so that a new node on the
// same machine leaves their ports free.
func peersOf(members []admin.NodeReport) []string {
	var running, stopped []string
	for _, m := range members {
		switch {
		case m.Reachable && m.State != "leaving" && len(running) < peersMax:
			running = append(running, m.Peer)
		case !m.Reachable && cli.IsLoopback(m.Peer):
			stopped = append(stopped, m.Peer)
		}
	}
	if len(running) == 0 {
		return nil
	}
	return append(running, stopped...)
}

// addAddresses makes the new node listen as the model does. In particular, it exposes no port more widely.
func (n *newNode) addAddresses(c *joinCommand, members []admin.NodeReport, model settings) {
	client, peer, _ := cli.NextPorts(n.host, func(client, peer string) bool { // without a free pair, chatnode join asks for addresses
		return !slices.ContainsFunc(members, func(m admin.NodeReport) bool { return m.Client == client || m.Peer == peer })
	})
	for _, port := range []struct{ name, addr string }{{"peer", peer}, {"client", client}} {
		theirs := model["listen."+port.name]
		host, _, _ := net.SplitHostPort(theirs)
		_, number, _ := net.SplitHostPort(port.addr)
		wildcard := host == "" || net.ParseIP(host).IsUnspecified()
		private := port.name == "client" && cli.IsLoopback(theirs)
		if wildcard || private {
			c.add("listen-"+port.name, net.JoinHostPort(host, number))
		} else {
			c.add("listen-"+port.name, port.addr)
		}
		// A copy of the model's configuration file must not supply the model's address.
		if wildcard || model["advertise."+port.name] != "" {
			c.add("advertise-"+port.name, port.addr)
		}
	}
}

func (c *joinCommand) add(flag, value string) {
	c.flags = append(c.flags, "--"+flag+" "+cli.ShellQuote(value))
}

func (c *joinCommand) need(file, what string) { c.needs = append(c.needs, file+" ("+what+")") }

// instructions returns the text that precedes the command.
func (c *joinCommand) instructions() string {
	var text strings.Builder
	if c.warning != "" {
		fmt.Fprintf(&text, "Warning: %s\n", c.warning)
	}
	where := "in this directory, in a new terminal"
	if c.host != "" {
		where = "there"
	}
	if len(c.needs) > 0 {
		fmt.Fprintf(&text, "Provide these files on %s:\n", cmp.Or(c.host, "this machine"))
	}
	for _, need := range c.needs {
		fmt.Fprintf(&text, "  %s\n", cli.OneLine(need))
	}
	fmt.Fprintf(&text, "Run this command %s. It also restarts the node later.\n", where)
	return text.String()
}

// commandColumns is the width at which the command continues on the next line.
const commandColumns = 100

// String returns the command for a POSIX shell.
func (c *joinCommand) String() string {
	var text strings.Builder
	line := c.program + " join"
	for _, flag := range c.flags {
		if len(line)+len(flag) > commandColumns-len("  \\") {
			text.WriteString(line + " \\\n")
			line = "   "
		}
		line += " " + flag
	}
	return text.String() + line
}
