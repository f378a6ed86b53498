package main

import (
	"cmp"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/chatnode/chatnode/internal/config"
	"github.com/chatnode/chatnode/node"
)

const envPrefix = "CHATNODE"

// nodeFlags declares the flags of all settings, with the values of def as defaults.
func nodeFlags(fs *pflag.FlagSet, def node.Config) {
	frontendFlags(fs, def)
	config.Declare(fs, def, nodeOnly.MatchString)
	fs.Lookup("join-token-file").Usage += "; with --bootstrap, this token is used instead of a generated one"
}

// nodeOnly matches the keys of settings that do not apply to a front-end.
var nodeOnly = regexp.MustCompile(`^(storage|raft|search)\.|^cluster\.(groups|replicas|join_token)|^tls\.peer_(auto|life)$|\.peer$`)

// frontendFlags declares the flags that front-ends share with nodes.
func frontendFlags(fs *pflag.FlagSet, def node.Config) {
	config.Declare(fs, def, func(key string) bool { return !nodeOnly.MatchString(key) })
	fs.Lookup("origins").Usage += " or capacitor://localhost (* = any origin)"
	fs.String("config", "",
		"configuration file (default: the first that exists of ./chatnode.yaml, ~/.config/chatnode/chatnode.yaml, /etc/chatnode/chatnode.yaml)")
}

// aliasFlags makes fs accept flag names from earlier releases without listing them in the help. The map goes from the
// old name to the current one.
func aliasFlags(fs *pflag.FlagSet, renamed map[string]string) {
	fs.SetNormalizeFunc(func(_ *pflag.FlagSet, name string) pflag.NormalizedName {
		return pflag.NormalizedName(cmp.Or(renamed[name], name))
	})
}

// flagText returns the value of a flag, "" if the command has no such flag.
func flagText(cmd *cobra.Command, name string) string {
	if f := cmd.Flags().Lookup(name); f != nil {
		return f.Value.String()
	}
	return ""
}

// loadNode loads a node's configuration from flags, the environment and the configuration file.
func (a *app) loadNode(cmd *cobra.Command) (node.Config, config.Loaded, error) {
	cfg := node.Default()
	loaded, err := config.Load(cmd.Flags(), config.Source{
		EnvPrefix: envPrefix,
		Environ:   a.environ,
		File:      cmp.Or(flagText(cmd, "config"), a.env(envPrefix+"_CONFIG")),
		Search:    a.configFiles(),
		Others:    []string{envPrefix + "_CONFIG", envPrefix + "_ADDR", envPrefix + "_TOKEN", envPrefix + "_USER"},
	}, &cfg)
	cfg.OnThisHost()
	return cfg, loaded, err
}

func (a *app) configFiles() []string {
	files := []string{"chatnode.yaml"}
	if dir := a.configDir(); dir != "" {
		files = append(files, filepath.Join(dir, "chatnode.yaml"))
	}
	return append(files, "/etc/chatnode/chatnode.yaml")
}

// env returns the value of an environment variable, or "" if it is not set.
func (a *app) env(name string) string {
	for _, line := range slices.Backward(a.environ) {
		if k, v, ok := strings.Cut(line, "="); ok && k == name {
			return v
		}
	}
	return ""
}

// configDir returns the user's chatnode configuration directory, or "" if neither XDG_CONFIG_HOME nor HOME is set.
func (a *app) configDir() string {
	if dir := a.env("XDG_CONFIG_HOME"); dir != "" {
		return filepath.Join(dir, "chatnode")
	}
	if home := a.env("HOME"); home != "" {
		return filepath.Join(home, ".config", "chatnode")
	}
	return ""
}
