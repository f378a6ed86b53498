package server

import (
	"regexp"

	"github.com/spf13/pflag"

	"github.com/chatnode/chatnode/internal/ops/config"
	"github.com/chatnode/chatnode/node"
)

// nodeFlags declares the flags of all settings, with the values of def as defaults.
func nodeFlags(fs *pflag.FlagSet, def node.Config) {
	serverFlags(fs, def, func(string) bool { return true })
	fs.Lookup("join-token-file").Usage += "; with --bootstrap, this token is used instead of a generated one"
}

// nodeOnly matches the keys of settings that do not apply to a front-end.
var nodeOnly = regexp.MustCompile(`^(storage|raft|search)\.|^cluster\.(groups|replicas|join_token)|^tls\.peer_life$|\.peer$`)

// frontendFlags declares the flags that front-ends share with nodes.
func frontendFlags(fs *pflag.FlagSet, def node.Config) {
	serverFlags(fs, def, func(key string) bool { return !nodeOnly.MatchString(key) })
}

func serverFlags(fs *pflag.FlagSet, def node.Config, wanted func(key string) bool) {
	config.Declare(fs, def, wanted)
	fs.Lookup("origins").Usage += " or capacitor://localhost (* = any origin)"
	fs.String("config", "",
		"configuration file (default: the first that exists of ./chatnode.yaml, ~/.config/chatnode/chatnode.yaml, /etc/chatnode/chatnode.yaml)")
}
