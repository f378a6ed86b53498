package cli

import (
	"cmp"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/internal/ops/config"
	"github.com/chatnode/chatnode/internal/tuning/memlimit"
	"github.com/chatnode/chatnode/node"
)

const envPrefix = "CHATNODE"

// LoadConfig loads a node's configuration from flags, the environment and the configuration file.
func (a *App) LoadConfig(cmd *cobra.Command) (node.Config, config.Loaded, error) {
	cfg, search := node.Default(), a.configFiles()
	if cmd.Name() == "dev" { // a file that happens to be there may name a production cluster's directory, addresses or bucket
		search = nil
	}
	loaded, err := config.Load(cmd.Flags(), config.Source{
		EnvPrefix: envPrefix,
		Environ:   a.Environ,
		File:      cmp.Or(FlagText(cmd, "config"), a.Env(envPrefix+"_CONFIG")),
		Search:    search,
		Others:    []string{envPrefix + "_CONFIG", envPrefix + "_ADDR", envPrefix + "_TOKEN", envPrefix + "_USER", envPrefix + "_DEVICE_DIR"},
	}, &cfg)
	cfg.OnThisHost()
	if memlimit.Small() {
		fitDefaults(&cfg, loaded)
	}
	return cfg, loaded, err
}

// fitDefaults adapts the settings that the operator has not chosen to a small amount of memory.
func fitDefaults(cfg *node.Config, loaded config.Loaded) {
	if loaded.From("storage.cache_bytes") == "default" {
		cfg.Storage.CacheBytes = memlimit.Scale(cfg.Storage.CacheBytes)
	}
	if loaded.From("files.cache_bytes") == "default" {
		cfg.Files.CacheBytes = memlimit.Scale(cfg.Files.CacheBytes)
	}
	if loaded.From("memory.huge_pages") == "default" {
		cfg.Memory.HugePages = false
	}
}

func (a *App) configFiles() []string {
	files := []string{"chatnode.yaml"}
	if dir := a.ConfigDir(); dir != "" {
		files = append(files, filepath.Join(dir, "chatnode.yaml"))
	}
	return append(files, "/etc/chatnode/chatnode.yaml")
}
