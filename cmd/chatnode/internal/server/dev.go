package server

import (
	"fmt"
	"net"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/service/account"
)

func (a *app) devCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "dev",
		Short: "Run a single node for local development, with two sample users",
		Long: `Run a single-node cluster that needs no configuration, and print sign-in links for the sample
users ann and bob. Anyone who can reach the node can create an account, and calls and end-to-end
encrypted conversations are enabled. Do not use this command in production.

Without --data-dir, the data is stored in a temporary directory that is deleted when the node
stops. If you provide no auth secret, the node generates one and stores it in the data directory.
It refuses the data directory of any other node, and reads a configuration file only if --config
or CHATNODE_CONFIG names one.`,
		Example: `  # Run a temporary node at http://127.0.0.1:7400
  chatnode dev

  # Keep the data between runs
  chatnode dev --data-dir data/dev

  # Share the node on a trusted local network, where this machine is 192.168.1.20
  chatnode dev --listen-client 192.168.1.20:7400 --insecure`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.serveNode(cmd, func([]string) node.Options { return node.Options{Bootstrap: true, Dev: true} })
		},
	}
	def := node.Default()
	def.NodeID = "dev"
	def.Log.Level = "warn"
	def.Auth.Registration = account.Open
	def.Auth.Findable = "everyone"
	def.Private.Allow = "yes"
	def.Memory.HugePages = false // a dev node is mostly idle, and shares the machine's memory with other programs
	nodeFlags(cmd.Flags(), def)
	cmd.Flags().Lookup("peer").Hidden = true
	cmd.Flags().Lookup("config").Usage = "configuration file (default: none)"
	showCommonFlags(cmd, "data-dir", "listen-client", "listen-peer", "insecure", "origins", "auth-secret-file", "auth-registration",
		"tls-client-cert", "tls-client-key", "config", "log-level")
	return cmd
}

// devMediaAddress returns the address for the media of calls, which is as reachable as the client port. It has a free port, so that several
// dev nodes can run at once, and so that the media process starts only with the first call.
func devMediaAddress(client string) string {
	host, _, _ := net.SplitHostPort(client) // a malformed address is reported as listen.client
	return net.JoinHostPort(host, "0")
}

// announceDev prints the sign-in links and addresses of a dev node, and commands that can be pasted into another terminal.
func (a *app) announceDev(n *node.Node, links string) {
	at, dir := n.Addresses(), n.DataDir()
	name, secret := cli.Invocation(a.Name), ""
	if file := n.SecretFile(); file != "" { // otherwise the secret is in the environment, which the pasted commands read too
		secret = " --auth-secret-file " + cli.ShellQuote(file)
	}
	where := " --data-dir " + cli.ShellQuote(dir)
	if n.SecretFile() != filepath.Join(dir, node.DevSecretFile) {
		where += secret
	}
	fmt.Fprintf(a.Stdout, `chatnode dev: a single node for local development. Do not use it in production.
%s  data     %s
  HTTP     %s/v1
  socket   %s/v1/ws (subprotocol chatnode.v1.json)
  token    %s token ann%s
  chat     %s chat %s --user ann%s
`, links, dir, at.ClientURL(), at.SocketURL(), name, secret, name, devConv, where)
}
